package io.coordkit.testkit.server;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The ports, the network and the certificates for Redis servers that must reach each other. Not thread-safe.
 *
 * @param ports one port for each server. The port that the server needs for its cluster bus is also free
 * @param network the network of the containers; null if the servers run as processes
 * @param certificates the certificates for TLS; null without TLS. Servers with TLS always run as processes
 */
record RedisAddresses(
        Queue<Integer> ports,
        @Nullable SharedNetwork network,
        @Nullable TestCertificates certificates) {
    /**
     * @param options the command-line options of the servers. Some options require a process; see
     *     {@link ServerSources#inContainer}
     */
    static RedisAddresses find(int count, @Nullable TestCertificates certificates, String... options) {
        List<Integer> ports =
                IntStream.range(0, count).mapToObj(i -> FreePort.findWithBus()).toList();
        boolean contained = certificates == null && ServerSources.here().inContainer(ServerKind.REDIS, options);
        return new RedisAddresses(new ArrayDeque<>(ports), contained ? SharedNetwork.of(ports) : null, certificates);
    }

    /** Removes and returns the port for the next server. */
    int nextPort() {
        return ports.remove();
    }
}
