package io.coordkit.testkit.lock.fault;

import io.coordkit.testkit.lock.Sockets;
import io.coordkit.testkit.server.FakedClock;
import io.coordkit.testkit.server.TestServer;
import java.util.List;

/** The lock store for the test of one fault: its servers, and the data that locks have there. No other test uses it. */
public interface FaultStore extends AutoCloseable {

    /** The servers that store the locks. */
    List<? extends TestServer> servers();

    /**
     * The address with which a {@link Subject} opens the store.
     *
     * @param addresses for each server, the host and port at which the lock client reaches it, in the order of the
     *     servers
     */
    String address(List<String> addresses);

    /** The server that leads the others. A single server is its own leader. */
    default TestServer leader() {
        return servers().get(0);
    }

    /** The wall clocks of the servers, in the order of the servers; empty if the servers use the machine's clock. */
    default List<FakedClock> clocks() {
        return List.of();
    }

    /** Whether a holder can keep its lock after the servers have lost their data. */
    default boolean reclaimsLocks() {
        return false;
    }

    /** The data of locks that exists on the servers now: keys, leases or nodes, with unique names. */
    List<String> residue();

    /** The connections to the servers, without those between the servers themselves. */
    default List<String> connections() {
        return servers().stream()
                .flatMap(server -> Sockets.connectedTo(server.port()).stream())
                .toList();
    }

    @Override
    void close();
}
