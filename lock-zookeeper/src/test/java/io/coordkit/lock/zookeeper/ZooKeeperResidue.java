package io.coordkit.lock.zookeeper;

import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.Sockets;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;

/**
 * The nodes, sessions and connections that locks leave behind, and the number of packets that a server has received.
 */
final class ZooKeeperResidue {
    private static final String LOCKS = "/coordkit/lock-v1";
    private static final Pattern LEASE_END = Pattern.compile("-u(\\d+)_\\d+$");
    private static final Pattern RECEIVED = Pattern.compile("(?m)^zk_packets_received\\s+([0-9]+)$");
    private static final Pattern SESSION = Pattern.compile("sid=(0x[0-9a-f]+)");

    private ZooKeeperResidue() {}

    /** The base line for a test class that uses these servers. It reads the nodes through {@code admin}. */
    static BaseLine baseLine(Supplier<List<ZooKeeperServer>> servers, Supplier<CuratorFramework> admin) {
        return BaseLine.ofThreads()
                .andConnections(() -> ofEach(servers.get(), server -> Sockets.connectedTo(server.port())))
                .andStore("sessions", () -> ofEach(servers.get(), ZooKeeperResidue::sessions))
                .andStore("nodes", () -> withoutEndedLeases(nodes(admin.get())));
    }

    /** A lock that a closed client has kept has a lease. Its node and its parent stay until the next request. */
    private static List<String> withoutEndedLeases(List<String> nodes) {
        List<String> ended =
                nodes.stream().filter(ZooKeeperResidue::hasEndedLease).toList();
        return nodes.stream()
                .filter(node -> ended.stream().noneMatch(each -> each.equals(node) || each.startsWith(node + "/")))
                .toList();
    }

    private static boolean hasEndedLease(String node) {
        Matcher lease = LEASE_END.matcher(node);
        return lease.find()
                && Instant.ofEpochMilli(Long.parseLong(lease.group(1))).isBefore(Instant.now());
    }

    /** The number of packets that the server has received. */
    static long commands(ZooKeeperServer server) {
        Matcher received = RECEIVED.matcher(server.command("mntr"));
        if (!received.find()) {
            throw new IllegalStateException(server + " does not report how many packets it has received");
        }
        return Long.parseLong(received.group(1));
    }

    private static List<String> ofEach(List<ZooKeeperServer> servers, Function<ZooKeeperServer, List<String>> present) {
        return servers.stream()
                .flatMap(server -> present.apply(server).stream())
                .toList();
    }

    private static List<String> sessions(ZooKeeperServer server) {
        return SESSION.matcher(server.command("cons"))
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    /** The queues and their entries. The servers delete empty queues a moment later. */
    static List<String> nodes(CuratorFramework admin) {
        List<String> nodes = new ArrayList<>();
        for (String queue : Nodes.children(admin, LOCKS)) {
            nodes.add(queue);
            Nodes.children(admin, LOCKS + "/" + queue).forEach(entry -> nodes.add(queue + "/" + entry));
        }
        return nodes;
    }
}
