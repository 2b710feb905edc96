package io.coordkit.lock.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.internal.concurrent.CallTimeouts;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.Causes;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.internal.backend.TryGate;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ClientNames;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.lock.zookeeper.ZooKeeperCalls.LeaderSync;
import io.coordkit.lock.zookeeper.ZooKeeperRequest.Rivals;
import io.coordkit.time.Scheduler;
import io.coordkit.time.SystemScheduler;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import io.coordkit.zookeeper.internal.ZooKeeperConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;

/**
 * Provides locks that are stored in ZooKeeper. All locks of a client belong to the session of its Curator client.
 * Thread-safe.
 */
final class ZooKeeperLockBackend implements LockBackend {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final LockGuarantees GUARANTEES = new LockGuarantees(
            "zookeeper",
            Map.of(
                    LockGuarantee.FENCED,
                    "while the ensemble keeps its data; tokens are its transaction ids",
                    LockGuarantee.SURVIVES_NODE_LOSS,
                    "on an ensemble of three servers or more, while a majority of them is up and has its data",
                    LockGuarantee.FAIR,
                    "in the order of ZooKeeper's sequence, among waiters whose process keeps its session",
                    LockGuarantee.WAKES_ONE,
                    "unless a client needs a new session, which wakes all its waiters",
                    LockGuarantee.READ_WRITE,
                    "among holders and waiters whose process keeps its session"));

    private final CuratorFramework curator;
    private final KeyPrefix prefix;
    private final Runnable onClose;
    private final boolean isInspected;
    private final Executor background = Threads.ofOpener().perTask("coordkit-zookeeper-list");
    private final ZooKeeperCalls calls;
    private final ZooKeeperSession session;
    private final ZooKeeperWakeups wakeups;
    private final Scheduler timer = new SystemScheduler("coordkit-zookeeper-timer");
    private final String client = ClientNames.next();
    private final CallTimeouts timeouts = new CallTimeouts(CALL_TIMEOUT);
    private final CallTimeouts renewalTimeouts;
    private final FreeQueues free = new FreeQueues();
    private final TryGate tries = new TryGate(timer::nanoTime);
    private final AtomicLong candidates = new AtomicLong();
    private final Set<QueueEntry> entries = ConcurrentHashMap.newKeySet();
    private final OverdueEntries overdue = new OverdueEntries(timer, entries);
    private final NodeRemovals removals;
    private volatile boolean closing;

    private ZooKeeperLockBackend(
            CuratorFramework curator, Duration ttl, KeyPrefix prefix, Runnable onClose, boolean isInspected) {
        // ZooKeeper answers in order, so a retried renewal cannot overtake a slow one. It only adds to the load.
        Duration quarter = ttl.dividedBy(4);
        this.renewalTimeouts = new CallTimeouts(quarter.compareTo(CALL_TIMEOUT) > 0 ? quarter : CALL_TIMEOUT);
        this.prefix = prefix;
        this.curator = curator;
        this.onClose = onClose;
        this.isInspected = isInspected;
        this.calls = new ZooKeeperCalls(curator);
        this.session = new ZooKeeperSession(curator);
        this.wakeups = new ZooKeeperWakeups(calls, session);
        this.removals = new NodeRemovals(timer, () -> curator.getState() == CuratorFrameworkState.STOPPED);
    }

    /** Returns a backend with a connection of its own, whose session timeout is the TTL. */
    static ZooKeeperLockBackend open(ZooKeeperAddress address, Duration ttl, Settings settings, boolean isInspected) {
        KeyPrefix prefix = KeyPrefix.of(settings, "");
        return ZooKeeperConnection.open(
                address,
                ttl,
                settings,
                "",
                isInspected,
                own -> isInspected ? inspecting(own, ttl, prefix) : over(own.curator(), ttl, prefix, own::close));
    }

    private static ZooKeeperLockBackend inspecting(ZooKeeperConnection own, Duration ttl, KeyPrefix prefix) {
        ZooKeeperCheck.requireAccess(own.curator(), prefix);
        return new ZooKeeperLockBackend(own.curator(), ttl, prefix, own::close, true);
    }

    /**
     * Checks whether the ensemble is suitable for locks with this TTL, then returns a backend that uses this client.
     *
     * @param onClose runs when the backend is closed, to close what was opened only for it
     */
    static ZooKeeperLockBackend over(CuratorFramework curator, Duration ttl, Runnable onClose) {
        return over(curator, ttl, KeyPrefix.NONE, onClose);
    }

    /** The same, with all nodes below a prefix. */
    static ZooKeeperLockBackend over(CuratorFramework curator, Duration ttl, KeyPrefix prefix, Runnable onClose) {
        ZooKeeperCheck.require(curator, ttl, prefix);
        ZooKeeperLockBackend backend = new ZooKeeperLockBackend(curator, ttl, prefix, onClose, false);
        curator.getConnectionStateListenable().addListener(backend.wakeups);
        return backend;
    }

    @Override
    public LockGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Candidacy stand(String name, Duration ttl, Runnable wake) {
        String queue = path(ZooKeeperPaths.queue(name));
        return new ZooKeeperRequest(this, ttl, new Rivals(queue, false), () -> {
            QueueNode node = new QueueNode(calls, free, queue, nextCandidate());
            return new QueueEntry(this, node, ttl, wake);
        });
    }

    @Override
    public Optional<ReadWriteBackend> readWrite() {
        return Optional.of((name, access, ttl, wake) -> {
            String queue = path(ZooKeeperPaths.sharedQueue(name));
            return new ZooKeeperRequest(this, ttl, new Rivals(queue, access == Access.READ), () -> {
                QueueNode node = new QueueNode(calls, free, queue, ZooKeeperPaths.shared(nextCandidate(), access));
                return new ReadWriteEntry(this, node, access, ttl, wake);
            });
        });
    }

    @Override
    public Optional<AdminBackend> admin() {
        return Optional.of(new ZooKeeperAdmin(this, null, isInspected));
    }

    /** ZooKeeper carries out the calls of a session in order. */
    @Override
    public boolean keepsOrder() {
        return true;
    }

    @Override
    public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        LeaderSync leader = calls.syncWithLeader(); // one for all, because they share the session
        List<CompletionStage<Renewal>> answers = new ArrayList<>();
        due.forEach(request -> answers.add(limited(((ZooKeeperRequest) request).renew(leader), renewalTimeouts)));
        return answers;
    }

    ZooKeeperCalls calls() {
        return calls;
    }

    /** Runs work that takes too long for ZooKeeper's own thread. */
    Executor background() {
        return background;
    }

    ZooKeeperSession session() {
        return session;
    }

    ZooKeeperWakeups wakeups() {
        return wakeups;
    }

    Scheduler timer() {
        return timer;
    }

    TryGate tries() {
        return tries;
    }

    NodeRemovals removals() {
        return removals;
    }

    /** Returns a path of {@link ZooKeeperPaths} with the key prefix. */
    String path(String path) {
        return prefix.path(path);
    }

    private String nextCandidate() {
        return client + "-" + candidates.incrementAndGet();
    }

    /** Whether a node in a queue belongs to a request of this client. */
    boolean isOwn(String node) {
        return node.startsWith(client + "-");
    }

    void add(QueueEntry entry) {
        entries.add(entry);
        overdue.checkAt(entry.keptUntil()); // not before, because a check only sees entries in this set
    }

    /** Checks at this time, by the clock of {@link #timer}, which entries were not renewed in time. */
    void checkEntriesAt(long time) {
        overdue.checkAt(time);
    }

    void remove(QueueEntry entry) {
        entries.remove(entry);
    }

    boolean isClosing() {
        return closing;
    }

    /** Returns a copy of the future that fails if there is no answer within the call timeout. */
    <T> CompletableFuture<T> withTimeout(CompletableFuture<T> answer) {
        return limited(answer, timeouts);
    }

    private static <T> CompletableFuture<T> limited(CompletableFuture<T> answer, CallTimeouts limit) {
        CompletableFuture<T> copy = new CompletableFuture<>();
        var _ = answer.whenComplete((value, failure) -> {
            if (failure == null) {
                copy.complete(value);
            } else {
                copy.completeExceptionally(Causes.unwrap(failure));
            }
        });
        return limit.limit(copy);
    }

    /**
     * Deletes the nodes of this backend, which ZooKeeper would keep if the caller's Curator client keeps the session open.
     * A lock that is still held must last for its TTL. So it gets a lease. Failing that, its node and the session stay
     * until then.
     */
    @Override
    public void close() {
        closing = true;
        curator.getConnectionStateListenable().removeListener(wakeups);
        removals.leaveTimer();
        timer.close();
        List<CompletableFuture<?>> leases = new ArrayList<>();
        for (QueueEntry entry : entries) {
            if (entry.heldFor().isZero()) {
                var _ = entry.withdraw();
            } else {
                leases.add(entry.outliveSession());
            }
        }
        var _ = withTimeout(CompletableFuture.allOf(leases.toArray(CompletableFuture<?>[]::new)))
                .exceptionally(failure -> null)
                .join();
        Duration held = entries.stream()
                .map(QueueEntry::heldFor)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        if (held.isZero()) {
            endSession();
        } else {
            SharedTimer.after(held, () -> background.execute(this::endSession));
        }
    }

    private void endSession() {
        for (QueueEntry entry : entries) {
            var _ = entry.withdraw();
        }
        onClose.run();
    }
}
