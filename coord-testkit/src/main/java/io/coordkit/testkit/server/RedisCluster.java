package io.coordkit.testkit.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Redis Cluster of three masters, each with a replica.
 *
 * <p>Thread-safe.
 */
public final class RedisCluster implements TestService {
    private static final int MASTERS = 3;
    private static final int SLOTS = 16_384;
    private static final List<Integer> FIRST_SLOTS =
            IntStream.range(0, MASTERS).map(RedisCluster::firstSlot).boxed().toList();
    private static final Pattern OWN_SLOTS = Pattern.compile("myself,master .* connected (\\d+)");
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final List<RedisServer> servers;
    private final List<Integer> firstSlots; // one for each master

    private RedisCluster(List<RedisServer> servers, List<Integer> firstSlots) {
        this.servers = List.copyOf(servers);
        this.firstSlots = List.copyOf(firstSlots);
    }

    /**
     * Connects to an external cluster, whose servers have the given addresses. Tests must not stop these servers. The
     * hash slots of each master must be contiguous.
     *
     * @param variable the environment variable that contains the addresses
     * @throws IllegalStateException if the servers are not a cluster with three masters
     */
    static RedisCluster given(String variable, List<String> addresses) {
        List<RedisServer> servers = HostedServer.forEach(addresses, address -> RedisServer.given(variable, address));
        try {
            Map<Integer, RedisServer> masters = new TreeMap<>();
            List<RedisServer> replicas = new ArrayList<>();
            for (RedisServer server : servers) {
                firstSlot(server).ifPresentOrElse(slot -> masters.put(slot, server), () -> replicas.add(server));
            }
            if (masters.size() != MASTERS) {
                throw new IllegalStateException(
                        variable + " must name " + MASTERS + " masters with slots, but names " + masters.size());
            }
            return new RedisCluster(
                    Stream.concat(masters.values().stream(), replicas.stream()).toList(),
                    List.copyOf(masters.keySet()));
        } catch (RuntimeException e) {
            servers.forEach(RedisServer::close);
            throw e;
        }
    }

    /** The first hash slot of the given server; empty if the server is a replica. */
    private static Optional<Integer> firstSlot(RedisServer server) {
        Matcher own = OWN_SLOTS.matcher(server.command("CLUSTER", "NODES"));
        return own.find() ? Optional.of(Integer.valueOf(own.group(1))) : Optional.empty();
    }

    /**
     * Starts six servers, and returns when the cluster is healthy and the replicas follow their masters.
     *
     * @param options additional command-line options for each server, for example
     *     {@code "--cluster-node-timeout", "60000"}. This option sets the time after which a silent master is replaced;
     *     the default is 15 s.
     * @throws IllegalStateException if the cluster does not become healthy
     */
    public static RedisCluster start(String... options) {
        return start(null, options);
    }

    /**
     * Starts a cluster like {@link #start}, whose servers and clients use TLS. See {@link RedisServer#startTls} for the
     * certificates.
     */
    public static RedisCluster startTls(TestCertificates certificates) {
        return start(certificates, "--tls-cluster", "yes", "--tls-replication", "yes");
    }

    private static RedisCluster start(@Nullable TestCertificates certificates, String... options) {
        List<String> all = new ArrayList<>(List.of("--cluster-enabled", "yes", "--repl-diskless-sync-delay", "0"));
        all.addAll(List.of(options));
        RedisCluster cluster = new RedisCluster(
                RedisServer.startSeveral(2 * MASTERS, certificates, all.toArray(String[]::new)), FIRST_SLOTS);
        try {
            cluster.form();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void form() {
        RedisServer first = servers.get(0);
        for (int i = 0; i < servers.size(); i++) {
            servers.get(i).command("CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
            first.command(
                    "CLUSTER",
                    "MEET",
                    "127.0.0.1",
                    Integer.toString(servers.get(i).peerPort()));
        }
        for (int i = 0; i < MASTERS; i++) {
            addSlots(servers.get(i), firstSlot(i), firstSlot(i + 1) - 1);
        }
        Await.until(() -> all("cluster_known_nodes", "6"), START_TIMEOUT, this + " to join each other");
        for (int i = MASTERS; i < servers.size(); i++) {
            servers.get(i).command("CLUSTER", "REPLICATE", id(servers.get(i - MASTERS)));
        }
        Await.until(this::isHealthy, START_TIMEOUT, this + " to be healthy");
    }

    private static int firstSlot(int master) {
        return master * SLOTS / MASTERS;
    }

    private static String id(RedisServer server) {
        return server.command("CLUSTER", "MYID");
    }

    private boolean all(String field, String value) {
        return servers.stream()
                .allMatch(server -> RedisServer.field(server.command("CLUSTER", "INFO"), field)
                        .equals(value));
    }

    private boolean isHealthy() {
        return all("cluster_state", "ok")
                && servers.stream().skip(MASTERS).allMatch(RedisCluster::isFollowing)
                && servers.stream().allMatch(this::knowsTheReplicas);
    }

    private static boolean isFollowing(RedisServer replica) {
        return replica.info("master_link_status").equals("up");
    }

    private boolean knowsTheReplicas(RedisServer server) {
        long known = server.command("CLUSTER", "NODES")
                .lines()
                .filter(line -> line.contains("slave "))
                .count();
        return known == servers.size() - MASTERS;
    }

    /** The URI with all servers, for example {@code redis+cluster://127.0.0.1:12001,127.0.0.1:12002}. */
    public String uri() {
        return (servers.get(0).hasTls() ? "rediss+cluster://" : "redis+cluster://")
                + servers.stream().map(RedisServer::peerAddress).collect(Collectors.joining(","));
    }

    /** All six servers. */
    public List<RedisServer> servers() {
        return servers;
    }

    /** The three servers that were masters at the start. */
    public List<RedisServer> masters() {
        return servers.subList(0, MASTERS);
    }

    /** The master that had the hash slot of the given key when the cluster started. It is one of {@link #masters}. */
    public RedisServer masterOf(String key) {
        int slot = Integer.parseInt(servers.get(0).command("CLUSTER", "KEYSLOT", key));
        int master = 0;
        while (master + 1 < MASTERS && firstSlots.get(master + 1) <= slot) {
            master++;
        }
        return servers.get(master);
    }

    /**
     * Runs {@code CLUSTER FAILOVER} on the replica of a current master, and returns this replica when it is the master.
     * No write is lost. Redis lets a server take over only once a minute, so a test can switch only there and back.
     */
    public RedisServer failOver(RedisServer master) {
        RedisServer replica = servers.get((servers.indexOf(master) + MASTERS) % servers.size());
        Await.until(this::isSettled, START_TIMEOUT, this + " to have three masters with replicas");
        replica.command("CLUSTER", "FAILOVER");
        Await.until(() -> master.info("role").equals("slave"), START_TIMEOUT, replica + " to replace " + master);
        return replica;
    }

    private boolean isSettled() {
        return servers.stream().filter(RedisCluster::isFollowing).count() == MASTERS
                && servers.stream().allMatch(this::knowsTheReplicas);
    }

    @Override
    public void kill9() {
        servers.parallelStream().forEach(RedisServer::kill9);
    }

    @Override
    public void pause() {
        servers.forEach(RedisServer::pause);
    }

    @Override
    public void resume() {
        servers.forEach(RedisServer::resume);
    }

    /** Restarts all servers as the same cluster. All keys are lost. */
    @Override
    public void restart() {
        servers.forEach(RedisServer::restart);
        Await.until(() -> all("cluster_state", "ok"), START_TIMEOUT, this + " to be healthy again");
    }

    @Override
    public void close() {
        servers.forEach(RedisServer::close);
    }

    @Override
    public String toString() {
        return uri();
    }

    /** Names each slot, because Redis 6.2 has no ADDSLOTSRANGE. */
    static void addSlots(RedisServer server, int first, int last) {
        Stream<String> slots = IntStream.rangeClosed(first, last).mapToObj(Integer::toString);
        server.command(Stream.concat(Stream.of("CLUSTER", "ADDSLOTS"), slots).toArray(String[]::new));
    }
}
