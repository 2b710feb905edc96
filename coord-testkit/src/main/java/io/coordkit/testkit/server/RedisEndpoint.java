package io.coordkit.testkit.server;

import java.time.Duration;
import java.util.List;

/**
 * Redis servers behind one address, as a managed service provides them. Clients reach the servers through a
 * {@link TcpProxy}.
 *
 * <p>Thread-safe.
 */
public final class RedisEndpoint implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String scheme;
    private final List<RedisServer> servers;
    private final TcpProxy network;
    private volatile RedisServer primary;

    private RedisEndpoint(String scheme, List<RedisServer> servers) {
        this.scheme = scheme;
        this.servers = servers;
        this.primary = servers.get(0);
        this.network = TcpProxy.to(primary.port());
    }

    /** Starts a primary and a replica. The address leads to the primary. */
    public static RedisEndpoint start() {
        RedisEndpoint redis =
                new RedisEndpoint("redis", RedisServer.startSeveral(2, "--repl-diskless-sync-delay", "0"));
        return redis.prepared(() -> follow(redis.servers.get(1), redis.primary));
    }

    /** Starts a cluster of one node, which tells its clients the address of the proxy as its own. */
    public static RedisEndpoint startCluster() {
        RedisEndpoint redis =
                new RedisEndpoint("redis+cluster", List.of(RedisServer.start("--cluster-enabled", "yes")));
        RedisServer node = redis.primary;
        return redis.prepared(() -> {
            node.command("CONFIG", "SET", "cluster-announce-ip", "127.0.0.1");
            node.command("CONFIG", "SET", "cluster-announce-port", Integer.toString(redis.network.port()));
            RedisCluster.addSlots(node, 0, 16383);
            Await.until(() -> node.command("CLUSTER", "INFO").contains("state:ok"), TIMEOUT, node + " to be healthy");
        });
    }

    private RedisEndpoint prepared(Runnable preparation) {
        try {
            preparation.run();
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static void follow(RedisServer replica, RedisServer primary) {
        replica.command("REPLICAOF", "127.0.0.1", Integer.toString(primary.peerPort()));
    }

    /** The URI for clients, for example {@code redis://127.0.0.1:12001}. */
    public String uri() {
        return scheme + "://" + network.address();
    }

    /** The proxy between the clients and the servers. */
    public TcpProxy network() {
        return network;
    }

    /** The server to which the address leads. */
    public RedisServer primary() {
        return primary;
    }

    /**
     * Lets the two servers exchange their roles, without a loss of writes. The old primary keeps its connections. Only
     * new connections reach the new primary.
     *
     * @return the new primary
     * @throws IllegalStateException if there is no replica
     */
    public synchronized RedisServer failOver() {
        RedisServer old = primary;
        RedisServer next = followingReplica();
        old.command("FAILOVER");
        Await.until(
                () -> next.info("role").equals("master")
                        && old.info("master_failover_state").equals("no-failover"),
                TIMEOUT,
                next + " to be the primary");
        network.redirect(next.port());
        primary = next;
        return next;
    }

    /** Promotes the replica, but leaves the address with the old primary. So a failover loses all later writes. */
    public synchronized void promoteReplica() {
        RedisServer replica = followingReplica();
        long written = Long.parseLong(primary.info("master_repl_offset"));
        Await.until(
                () -> Long.parseLong(replica.info("master_repl_offset")) >= written, TIMEOUT, replica + " to catch up");
        replica.command("REPLICAOF", "NO", "ONE");
    }

    /**
     * Leads new connections to the server that {@link #promoteReplica} has promoted.
     *
     * @return the old primary, which keeps its connections until the test kills or pauses it
     */
    public synchronized RedisServer leadToReplica() {
        RedisServer old = primary;
        primary = replica();
        network.redirect(primary.port());
        return old;
    }

    private RedisServer replica() {
        return servers.stream()
                .filter(server -> server != primary)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(uri() + " has no replica"));
    }

    private RedisServer followingReplica() {
        RedisServer replica = replica();
        Await.until(() -> primary.info("slave0").contains("state=online"), TIMEOUT, replica + " to follow " + primary);
        return replica;
    }

    @Override
    public void close() {
        network.close();
        servers.forEach(RedisServer::close);
    }
}
