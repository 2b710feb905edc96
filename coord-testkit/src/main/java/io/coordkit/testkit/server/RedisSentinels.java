package io.coordkit.testkit.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One Redis primary with two replicas, and three sentinels that watch them. The sentinels promote a replica when the
 * primary has not answered for five seconds.
 *
 * <p>Thread-safe.
 */
public final class RedisSentinels implements TestService {
    /** The name by which the sentinels know the primary. */
    public static final String MASTER_NAME = "coordkit";

    private static final int REPLICAS = 2;
    private static final int SENTINELS = 3;
    private static final int QUORUM = 2;
    private static final Duration DOWN_AFTER = Duration.ofSeconds(5);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern REPLICA = Pattern.compile("ip=([^,]+),port=(\\d+)");

    private final List<RedisServer> servers;
    private final List<RedisServer> sentinels;

    private RedisSentinels(List<RedisServer> servers, List<RedisServer> sentinels) {
        this.servers = List.copyOf(servers);
        this.sentinels = List.copyOf(sentinels);
    }

    /**
     * Starts six servers. Returns when the sentinels reach all of them and the replicas follow the primary.
     *
     * @throws IllegalStateException if that takes too long
     */
    public static RedisSentinels start() {
        return start(null);
    }

    /**
     * Starts servers like {@link #start}. The servers, the sentinels and their clients use TLS. See
     * {@link RedisServer#startTls} for the certificates.
     */
    public static RedisSentinels startTls(TestCertificates certificates) {
        return start(certificates);
    }

    /**
     * Connects to external sentinels at the given addresses. Tests must not stop them. The sentinels must know a
     * primary with the name {@link #MASTER_NAME}. The addresses of the replicas come from this primary.
     *
     * @param variable the environment variable that contains the addresses
     * @throws IllegalStateException if the sentinels know no primary with this name
     */
    static RedisSentinels given(String variable, List<String> addresses) {
        List<RedisServer> sentinels = HostedServer.forEach(addresses, address -> RedisServer.given(variable, address));
        List<RedisServer> servers = new ArrayList<>();
        try {
            RedisServer primary = RedisServer.given(variable, primaryBy(sentinels.get(0)));
            servers.add(primary);
            for (int i = 0; !primary.info("slave" + i).isEmpty(); i++) {
                Matcher replica = REPLICA.matcher(primary.info("slave" + i));
                if (replica.find()) {
                    servers.add(RedisServer.given(variable, replica.group(1) + ":" + replica.group(2)));
                }
            }
            return new RedisSentinels(servers, sentinels);
        } catch (RuntimeException e) {
            sentinels.forEach(RedisServer::close);
            servers.forEach(RedisServer::close);
            throw e;
        }
    }

    private static String primaryBy(RedisServer sentinel) {
        List<String> hostAndPort = sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER_NAME)
                .lines()
                .toList();
        if (hostAndPort.isEmpty()) {
            throw new IllegalStateException(sentinel + " knows no primary called '" + MASTER_NAME + "'");
        }
        return String.join(":", hostAndPort);
    }

    private static RedisSentinels start(@Nullable TestCertificates certificates) {
        String byTls = certificates == null ? "no" : "yes";
        String[] common = {"--repl-diskless-sync-delay", "0", "--tls-replication", byTls};
        RedisAddresses addresses = RedisAddresses.find(REPLICAS + 1 + SENTINELS, certificates, common);
        RedisServer primary = RedisServer.begin(addresses, common);
        List<RedisServer> servers = new ArrayList<>(List.of(primary));
        HostedServer.awaitAll(servers);
        int port = primary.peerPort();
        for (int i = 0; i < REPLICAS; i++) {
            servers.add(RedisServer.begin(
                    addresses,
                    Stream.concat(Stream.of("--replicaof", "127.0.0.1", Integer.toString(port)), Stream.of(common))
                            .toArray(String[]::new)));
        }
        List<String> watch = List.of(
                "tls-replication " + byTls,
                "sentinel monitor " + MASTER_NAME + " 127.0.0.1 " + port + " " + QUORUM,
                "sentinel down-after-milliseconds " + MASTER_NAME + " " + DOWN_AFTER.toMillis(),
                "sentinel failover-timeout " + MASTER_NAME + " 4000",
                "sentinel parallel-syncs " + MASTER_NAME + " 2");
        List<RedisServer> sentinels = IntStream.range(0, SENTINELS)
                .mapToObj(i -> RedisServer.beginSentinel(addresses, watch))
                .toList();
        RedisSentinels all = new RedisSentinels(servers, sentinels);
        HostedServer.awaitAll(
                Stream.concat(servers.stream(), sentinels.stream()).toList());
        try {
            Await.until(all::isComplete, START_TIMEOUT, all + " to know each other");
            return all;
        } catch (RuntimeException e) {
            all.close();
            throw e;
        }
    }

    private boolean isComplete() {
        boolean followed = servers.stream()
                .skip(1)
                .allMatch(replica -> replica.info("master_link_status").equals("up"));
        return followed && sentinels.stream().allMatch(RedisSentinels::reachesAll);
    }

    /** A sentinel counts a peer before it has connected to it. Until then, clients such as Redisson ignore that peer. */
    private static boolean reachesAll(RedisServer sentinel) {
        return sentinel.info("master0").endsWith("slaves=2,sentinels=3")
                && Stream.of("SENTINELS", "REPLICAS")
                        .map(peers -> sentinel.command("SENTINEL", peers, MASTER_NAME))
                        .noneMatch(peers -> peers.contains("disconnected") || peers.contains("s_down"));
    }

    /** The URI, for example {@code redis+sentinel://127.0.0.1:12001,127.0.0.1:12002,127.0.0.1:12003/coordkit}. */
    public String uri() {
        return (sentinels.get(0).hasTls() ? "rediss+sentinel://" : "redis+sentinel://")
                + sentinels.stream().map(RedisServer::peerAddress).collect(Collectors.joining(",")) + "/"
                + MASTER_NAME;
    }

    /** The current primary according to the first sentinel. */
    public RedisServer primary() {
        String address = primaryBy(sentinels.get(0));
        return servers.stream()
                .filter(server -> server.knownAs().equals(address))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The primary is an unknown server at " + address));
    }

    /**
     * Runs {@code SENTINEL FAILOVER}, and returns the new primary when all sentinels name it. The old primary then
     * still accepts writes, until the sentinels make it a replica about ten seconds later.
     */
    public RedisServer failOver() {
        RedisServer old = primary();
        Await.until(this::beginsFailover, START_TIMEOUT, this + " to begin a failover");
        Await.until(
                () -> sentinels.stream().map(RedisSentinels::primaryBy).noneMatch(old.knownAs()::equals),
                START_TIMEOUT,
                this + " to name another primary");
        return primary();
    }

    private boolean beginsFailover() {
        try {
            return sentinels.get(0).command("SENTINEL", "FAILOVER", MASTER_NAME).equals("OK");
        } catch (IllegalStateException notYet) { // the last failover has not ended, or no replica is ready
            return false;
        }
    }

    /** All servers except the {@link #primary}, including dead ones. */
    public List<RedisServer> replicas() {
        RedisServer primary = primary();
        return servers.stream().filter(server -> server != primary).toList();
    }

    /** The sentinels. */
    public List<RedisServer> sentinels() {
        return sentinels;
    }

    @Override
    public void kill9() {
        sentinels.forEach(RedisServer::kill9);
        servers.forEach(RedisServer::kill9);
    }

    @Override
    public void pause() {
        sentinels.forEach(RedisServer::pause);
        servers.forEach(RedisServer::pause);
    }

    @Override
    public void resume() {
        servers.forEach(RedisServer::resume);
        sentinels.forEach(RedisServer::resume);
    }

    /** Restarts all servers. All keys are lost. */
    @Override
    public void restart() {
        servers.forEach(RedisServer::restart);
        sentinels.forEach(RedisServer::restart);
        Await.until(this::isComplete, START_TIMEOUT, this + " to know each other again");
    }

    @Override
    public void close() {
        sentinels.forEach(RedisServer::close);
        servers.forEach(RedisServer::close);
    }

    @Override
    public String toString() {
        return uri();
    }
}
