package io.coordkit.testkit.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides real servers to tests. A server starts when a test first needs it, and is used again after that.
 * {@link #shared} provides the same servers to all tests of a run, so no test may stop them. {@link #own} provides
 * servers for one test.
 *
 * <p>Shared servers can be external servers. These environment variables name them:
 *
 * <ul>
 *   <li>{@code COORDKIT_REDIS}, {@code COORDKIT_ETCD}, {@code COORDKIT_ZOOKEEPER}: {@code host:port} of a single server
 *   <li>{@code COORDKIT_MYSQL}, {@code COORDKIT_MARIADB}, {@code COORDKIT_POSTGRESQL}: {@code user:password@host:port}
 *   <li>{@code COORDKIT_REDIS_NODES}: independent servers, separated by commas as in all following variables
 *   <li>{@code COORDKIT_REDIS_SENTINELS}: sentinels that know their primary by the name {@code coordkit}
 *   <li>{@code COORDKIT_REDIS_CLUSTER}: all six servers of a cluster
 *   <li>{@code COORDKIT_ETCD_CLUSTER}, {@code COORDKIT_ZOOKEEPER_ENSEMBLE}: the members
 * </ul>
 *
 * <p>All other servers run in containers, if {@code org.testcontainers:testcontainers} is on the class path and Docker
 * answers. Otherwise they run as processes of this machine, if their programs are installed. The system property
 * {@code coordkit.servers} can change this order, or allow only some of {@code environment}, {@code containers} and
 * {@code processes}. The version and the source of each server are printed once.
 *
 * <p>To start a server with special options, call the {@code start} method of its class.
 *
 * <p>Thread-safe. Shared servers end with the JVM. Servers from {@link #own} end in {@link #close}.
 */
public final class Servers implements AutoCloseable {
    /** The servers that all tests share. Each of them starts only once in a run, because a start takes seconds. */
    private static final Servers SHARED = new Servers(true, ServerSources::here);

    private final boolean mayBeGiven;
    private final Supplier<ServerSources> sources;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final Lazy<RedisServer> redis = one(ServerKind.REDIS, RedisServer::given, RedisServer::start);
    private final Lazy<RedisSentinels> redisSentinels = new Lazy<>(
            () -> several(ServerKind.REDIS, "SENTINELS", 3, RedisSentinels::given, RedisSentinels::start),
            RedisSentinels::close);
    private final Lazy<RedisCluster> redisCluster = new Lazy<>(
            () -> several(ServerKind.REDIS, "CLUSTER", 6, RedisCluster::given, RedisCluster::start),
            RedisCluster::close);
    private final Map<Integer, Lazy<List<RedisServer>>> redisNodes = new ConcurrentHashMap<>();
    private final Lazy<EtcdServer> etcd = one(ServerKind.ETCD, EtcdServer::given, EtcdServer::start);
    private final Lazy<List<EtcdServer>> etcdCluster =
            group(ServerKind.ETCD, "CLUSTER", 3, EtcdServer::given, EtcdServer::startCluster);
    private final Lazy<ZooKeeperServer> zooKeeper =
            one(ServerKind.ZOOKEEPER, ZooKeeperServer::given, ZooKeeperServer::start);
    private final Lazy<List<ZooKeeperServer>> zooKeeperEnsemble =
            group(ServerKind.ZOOKEEPER, "ENSEMBLE", 3, ZooKeeperServer::given, ZooKeeperServer::startSteadyEnsemble);
    private final Lazy<MariaDbServer> mariaDb = one(ServerKind.MARIADB, MariaDbServer::given, MariaDbServer::start);
    private final Lazy<MySqlServer> mySql = one(ServerKind.MYSQL, MySqlServer::given, MySqlServer::start);
    private final Lazy<PostgreSqlServer> postgreSql =
            one(ServerKind.POSTGRESQL, PostgreSqlServer::given, PostgreSqlServer::start);
    private final Lazy<PgBouncer> pgBouncer = new Lazy<>(() -> PgBouncer.start(postgreSql()), PgBouncer::close);
    private final Lazy<H2Databases> h2 = new Lazy<>(H2Databases::start, H2Databases::close);
    private final Lazy<TestCertificates> certificates = new Lazy<>(TestCertificates::create, TestCertificates::close);

    /** Takes servers from the given sources, for the tests of this class. */
    Servers(ServerSources sources) {
        this(true, () -> sources);
    }

    private Servers(boolean mayBeGiven, Supplier<ServerSources> sources) {
        this.mayBeGiven = mayBeGiven;
        this.sources = sources;
    }

    /** The servers that all tests of this JVM share. */
    public static Servers shared() {
        return SHARED;
    }

    /** New servers, which the caller may stop and must close. */
    public static Servers own() {
        return new Servers(false, ServerSources::here);
    }

    /** A Redis server without persistence. */
    public RedisServer redis() {
        return redis.get();
    }

    /** A Redis primary with two replicas, and three sentinels. */
    public RedisSentinels redisSentinels() {
        return redisSentinels.get();
    }

    /** A Redis Cluster of three masters with a replica each. */
    public RedisCluster redisCluster() {
        return redisCluster.get();
    }

    /** Independent Redis servers. Calls with the same count return the same servers. */
    public List<RedisServer> redisNodes(int count) {
        return redisNodes
                .computeIfAbsent(
                        count,
                        size -> group(ServerKind.REDIS, "NODES", size, RedisServer::given, RedisServer::startSeveral))
                .get();
    }

    /** A single etcd server. */
    public EtcdServer etcd() {
        return etcd.get();
    }

    /** An etcd cluster of three servers. */
    public List<EtcdServer> etcdCluster() {
        return etcdCluster.get();
    }

    /** A single ZooKeeper server. */
    public ZooKeeperServer zooKeeper() {
        return zooKeeper.get();
    }

    /** A ZooKeeper ensemble of three servers. */
    public List<ZooKeeperServer> zooKeeperEnsemble() {
        return zooKeeperEnsemble.get();
    }

    /** A MariaDB server. */
    public MariaDbServer mariaDb() {
        return mariaDb.get();
    }

    /** A MySQL server. */
    public MySqlServer mySql() {
        return mySql.get();
    }

    /** A PostgreSQL server. */
    public PostgreSqlServer postgreSql() {
        return postgreSql.get();
    }

    /** A PgBouncer in front of {@link #postgreSql}. If the program is not installed, the calling test is skipped. */
    public PgBouncer pgBouncer() {
        return pgBouncer.get();
    }

    /** H2 databases in the memory of this JVM. */
    public H2Databases h2() {
        return h2.get();
    }

    /** Certificates for servers with TLS. */
    public TestCertificates certificates() {
        return certificates.get();
    }

    /** Ends all started servers, the latest first. Does nothing for servers from {@link #shared}. Idempotent. */
    @Override
    public synchronized void close() {
        while (this != SHARED && !closers.isEmpty()) {
            closers.pop().run();
        }
    }

    private synchronized void endWith(Runnable ending) {
        closers.push(ending);
    }

    private <S extends TestServer> Lazy<S> one(ServerKind kind, Function<String, S> given, Supplier<S> start) {
        return new Lazy<>(
                () -> givenOrStarted(kind, kind.variable(), here -> here.given(kind), given, start), TestServer::close);
    }

    private <S extends TestServer> Lazy<List<S>> group(
            ServerKind kind,
            String name,
            int size,
            BiFunction<String, String, S> given,
            Function<Integer, List<S>> start) {
        return new Lazy<>(
                () -> several(
                        kind,
                        name,
                        size,
                        (variable, addresses) ->
                                HostedServer.forEach(addresses, address -> given.apply(variable, address)),
                        () -> start.apply(size)),
                members -> members.forEach(TestServer::close));
    }

    /** Returns external servers if the environment variable for this group names them. Otherwise starts new servers. */
    private <T> T several(
            ServerKind kind, String name, int size, BiFunction<String, List<String>, T> given, Supplier<T> start) {
        String variable = kind.variable(name);
        return givenOrStarted(
                kind,
                variable,
                here -> here.givenGroup(kind, name, size),
                addresses -> given.apply(variable, addresses),
                start);
    }

    /**
     * Returns an external server if the environment variable names one and this object may use it. Otherwise starts a
     * server.
     */
    private <A, T> T givenOrStarted(
            ServerKind kind,
            String variable,
            Function<ServerSources, Optional<A>> address,
            Function<A, T> given,
            Supplier<T> start) {
        if (mayBeGiven) {
            ServerSources here = sources.get();
            Optional<A> external = address.apply(here);
            if (external.isPresent()) {
                return given.apply(external.get());
            }
            here.requireStartable(kind, variable);
        }
        return start.get();
    }

    /** A server or a group of servers that starts when it is first needed. */
    private final class Lazy<T> {
        private final Supplier<T> start;
        private final Consumer<T> end;
        private @Nullable T started;

        Lazy(Supplier<T> start, Consumer<T> end) {
            this.start = start;
            this.end = end;
        }

        synchronized T get() {
            T ready = started;
            if (ready == null) {
                T fresh = start.get();
                endWith(() -> end.accept(fresh));
                started = fresh;
                ready = fresh;
            }
            return ready;
        }
    }
}
