package io.coordkit.lock.redlock;

import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.RedisResidue;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Independent Redis servers. Tests may stop them, except the {@link #shared} ones. Not thread-safe. */
final class TestNodes implements AutoCloseable {
    /** The keys of locks and queues. Markers and the keys with the highest values remain. */
    static final String LOCKS_AND_QUEUES = "ckr:*:[lq]:*";

    private final List<RedisServer> servers;
    private final Set<RedisServer> silent = new HashSet<>();
    private final RedlockOptions options;

    private TestNodes(List<RedisServer> servers, RedlockOptions options) {
        this.servers = List.copyOf(servers);
        this.options = options;
    }

    /** These servers. They do not vote before the max TTL has passed. */
    static TestNodes of(List<RedisServer> servers, RedlockOptions options) {
        return new TestNodes(servers, options);
    }

    /** New servers. They do not vote before the max TTL has passed. */
    static TestNodes start(int count, RedlockOptions options) {
        return of(RedisServer.startSeveral(count), options);
    }

    /** The servers that all tests share, ready to vote. Do not stop or close them. */
    static TestNodes shared(int count, RedlockOptions options) {
        return of(Servers.shared().redisNodes(count), options).declareReady();
    }

    /**
     * New servers that vote at once. This is safe because they have never voted and so cannot have forgotten a vote.
     */
    static TestNodes startReady(int count, RedlockOptions options) {
        return start(count, options).declareReady();
    }

    /** Writes the marker of all nodes as if they had waited. */
    TestNodes declareReady() {
        for (int i = 0; i < servers.size(); i++) {
            declareReady(i);
        }
        return this;
    }

    /** Writes the marker of this node as if it had waited. */
    void declareReady(int node) {
        RedisServer server = servers.get(node);
        server.command(
                "HSET",
                RedlockKeys.MARKER,
                "run",
                server.info("run_id"),
                "since",
                "0",
                "max-ttl",
                Long.toString(options.maxTtl().toMillis()),
                "nodes",
                Integer.toString(servers.size()));
    }

    /** The base line for a test class that uses these nodes. Skips nodes that are down or hang. */
    static BaseLine baseLine(Supplier<TestNodes> nodes) {
        return RedisResidue.baseLine(() -> nodes.get().answering(), LOCKS_AND_QUEUES);
    }

    /** The nodes that are neither killed nor paused. */
    List<RedisServer> answering() {
        return servers.stream().filter(server -> !silent.contains(server)).toList();
    }

    List<String> uris() {
        return servers.stream().map(RedisServer::uri).toList();
    }

    RedisServer server(int node) {
        return servers.get(node);
    }

    RedlockOptions options() {
        return options;
    }

    /** The URI for {@link io.coordkit.lock.Locks#open(String)}. */
    String uri() {
        return "redlock://" + servers.stream().map(RedisServer::address).collect(Collectors.joining(","));
    }

    RedlockLockBackend openBackend() {
        return RedlockConnection.open(
                uris().stream().map(RedlockConnection::node).toList(),
                options,
                TlsSettings.NONE,
                KeyPrefix.NONE,
                Optional.empty(),
                true);
    }

    /** As {@link #openBackend}, but retried for a minute, because all nodes may be late on a busy machine. */
    RedlockLockBackend openBackendWithRetries() {
        return Patiently.open(this::openBackend);
    }

    /** A client whose locks have the longest TTL. Opening is retried for a minute. */
    LockClient openClient() {
        return Patiently.open(() -> RedlockLocks.connect(
                uris(), options, LockOptions.DEFAULTS.withTtl(options.maxTtl()), CoordObserver.NONE));
    }

    /** Kills all nodes. */
    void stopAll() {
        servers.forEach(RedisServer::kill9);
    }

    /** Starts them again, empty unless their options keep data. */
    void startAll() {
        servers.forEach(RedisServer::restart);
    }

    /** Pauses all nodes (SIGSTOP). */
    void pauseAll() {
        servers.forEach(RedisServer::pause);
    }

    /** Resumes all nodes (SIGCONT). */
    void resumeAll() {
        servers.forEach(RedisServer::resume);
    }

    /** The candidate and value of the node's vote; null if the lock is free there. */
    @Nullable
    String voteOf(int node, String name) {
        String vote = servers.get(node).command("GET", RedlockKeys.of(name).lock());
        return vote.isEmpty() ? null : vote;
    }

    /** Kills the node without a later restart. */
    void kill(int node) {
        silent.add(servers.get(node));
        servers.get(node).kill9();
    }

    /** Pauses the node (SIGSTOP). Its connections stay open, but it does not answer. */
    void pause(int node) {
        silent.add(servers.get(node));
        servers.get(node).pause();
    }

    /** Resumes a paused node (SIGCONT). */
    void resume(int node) {
        servers.get(node).resume();
        silent.remove(servers.get(node));
    }

    /** Removes the lock from all nodes that answer. */
    void loseLock(String name) {
        answering().forEach(server -> server.command("DEL", RedlockKeys.of(name).lock()));
    }

    /** How long a new node waits before it votes with these options. */
    Duration delay() {
        return options.maxTtl().plus(options.maxTtl().dividedBy(100)).plusMillis(2);
    }

    @Override
    public void close() {
        servers.forEach(RedisServer::close);
    }
}
