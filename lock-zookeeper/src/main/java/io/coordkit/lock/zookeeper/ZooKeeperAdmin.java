package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperCalls.code;
import static io.coordkit.lock.zookeeper.ZooKeeperCalls.requireOk;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.internal.LockPages;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Shows and releases mutexes, or one side of the read-write locks, for operators. The remaining time is reported only
 * for leases, because ZooKeeper does not report when a session will expire. Thread-safe.
 */
final class ZooKeeperAdmin implements AdminBackend {
    private static final int ATTEMPTS = 5;

    private final ZooKeeperLockBackend backend;
    private final ZooKeeperCalls calls;
    private final @Nullable Access side;
    private final boolean readsOnly;
    private final QueueNames names;

    /**
     * @param side null for mutexes
     * @param readsOnly whether {@link #holders} leaves a lease in place that is over, as {@link #page} always does
     */
    ZooKeeperAdmin(ZooKeeperLockBackend backend, @Nullable Access side, boolean readsOnly) {
        this.backend = backend;
        this.calls = backend.calls();
        this.side = side;
        this.readsOnly = readsOnly;
        this.names = new QueueNames(calls, top(), backend.background());
    }

    /**
     * The entries of a queue in their order.
     *
     * @param left the rest of the first entry's lease, if it has one
     */
    private record Queue(List<String> entries, Optional<Duration> left) {}

    @Override
    public Optional<AdminBackend> side(Access access) {
        return Optional.of(new ZooKeeperAdmin(backend, access, readsOnly));
    }

    @Override
    public CompletionStage<Optional<LockStatus>> inspect(String name) {
        return holders(name).thenApply(holders -> holders.stream().findFirst());
    }

    @Override
    public CompletionStage<List<LockStatus>> holders(String name) {
        return backend.withTimeout(holders(name, readsOnly, ATTEMPTS));
    }

    private CompletableFuture<List<LockStatus>> holders(String name, boolean changesNothing, int attempts) {
        String path = path(name);
        return calls.listCurrentOrEmpty(path)
                .thenCompose(entries ->
                        changesNothing ? completedFuture(asItIs(entries)) : withoutOverdueLease(path, entries))
                .thenCompose(queue -> {
                    List<String> holders = holders(queue.entries());
                    int waiters = queue.entries().size() - holders.size();
                    return present(holders.stream()
                                    .map(holder -> status(name, holder, queue.left(), waiters))
                                    .toList())
                            .thenCompose(found -> found.isEmpty() && !holders.isEmpty() && attempts > 1
                                    ? holders(
                                            name, changesNothing, attempts - 1) // the lock has changed hands meanwhile
                                    : completedFuture(found));
                });
    }

    private List<String> holders(List<String> entries) {
        return entries.stream()
                .limit(side == Access.READ ? entries.size() : 1)
                .takeWhile(this::isOfThisSide)
                .toList();
    }

    private boolean isOfThisSide(String entry) {
        return side == null || ZooKeeperPaths.isWriter(entry) == (side == Access.WRITE);
    }

    /** Only a write tells ZooKeeper's time. So the rest of a lease is calculated with the clock of this process. */
    private static Queue asItIs(List<String> listed) {
        List<String> entries = ZooKeeperPaths.inOrder(listed);
        long now = InstantSource.system().millis();
        return new Queue(
                entries,
                entries.stream()
                        .findFirst()
                        .flatMap(LeaseNames::end)
                        .map(end -> Duration.ofMillis(Math.max(0, end - now))));
    }

    /** Deletes the first entry of a queue if it has a lease that is over. No process holds the lock then. */
    private CompletableFuture<Queue> withoutOverdueLease(String path, List<String> listed) {
        List<String> entries = ZooKeeperPaths.inOrder(listed);
        Optional<Long> end = entries.stream().findFirst().flatMap(LeaseNames::end);
        if (end.isEmpty()) {
            return completedFuture(new Queue(entries, Optional.empty()));
        }
        return calls.touch(path).thenCompose(touched -> {
            if (code(touched) != Code.OK) { // the queue is gone, or this user may only read
                return completedFuture(new Queue(entries, Optional.empty()));
            }
            Duration left = Duration.ofMillis(end.get() - ZooKeeperCalls.timeOf(touched, path));
            return left.isNegative()
                    ? calls.deleteIfPresent(path + "/" + entries.get(0))
                            .thenCompose(deleted -> calls.listCurrentOrEmpty(path))
                            .thenCompose(again -> withoutOverdueLease(path, again))
                    : completedFuture(new Queue(entries, Optional.of(left)));
        });
    }

    /** Returns the state of one holder, or empty if it has left the queue. */
    private CompletableFuture<Optional<LockStatus>> status(
            String name, String holder, Optional<Duration> left, int waiters) {
        String path = path(name);
        CompletableFuture<CuratorEvent> queue = side == null ? null : calls.read(path);
        return new HolderNode(calls, path, holder).call(calls::read).thenCompose(found -> {
            if (found.isEmpty()) {
                return completedFuture(Optional.empty());
            }
            CuratorEvent entry = found.get().answer();
            Stat stat = entry.getStat();
            String node = found.get().name();
            CompletableFuture<Long> grant = queue == null
                    ? completedFuture(LeaseNames.grant(node, stat))
                    : queue.thenApply(read -> requireOk(read, path).getStat().getMzxid());
            return grant.thenApply(number -> Optional.of(new LockStatus(
                    name,
                    LeaseNames.original(node),
                    number,
                    Optional.of(LeaseNames.requestedAt(node, stat)),
                    left.filter(rest -> node.equals(holder)),
                    waiters,
                    ZooKeeperPaths.revocation(entry).isPresent())));
        });
    }

    /** Lists only locks whose queue has entries. The servers delete empty queues only after some time. */
    @Override
    public CompletionStage<List<String>> list(String prefix, int limit) {
        return calls.listCurrentOrEmpty(top())
                .thenCompose(queues -> present(queues.stream()
                        .map(ZooKeeperPaths::nameOf)
                        .filter(name -> name.startsWith(prefix))
                        .map(this::ifUsed)
                        .toList()))
                .thenApply(names -> names.stream().limit(limit).toList());
    }

    private CompletableFuture<Optional<String>> ifUsed(String name) {
        String path = path(name);
        Predicate<Queue> used = queue -> queue.entries().stream().anyMatch(this::isOfThisSide);
        return calls.list(path)
                .thenCompose(listing ->
                        withoutOverdueLease(path, code(listing) == Code.OK ? listing.getChildren() : List.of()))
                .thenApply(queue -> used.test(queue) ? Optional.of(name) : Optional.empty());
    }

    @Override
    public CompletionStage<LockPage> page(String prefix, String after, int limit) {
        return names.sorted(prefix, after.isEmpty())
                .thenCompose(all -> LockPages.cut(all, after, limit, name -> holders(name, true, ATTEMPTS)))
                .thenApply(page -> {
                    if (page.next().isEmpty()) {
                        names.forget();
                    }
                    return page;
                });
    }

    @Override
    public CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        byte[] mark = reason.getBytes(StandardCharsets.UTF_8);
        return backend.withTimeout(
                node(holder).call(path -> calls.write(path, mark)).thenApply(Optional::isPresent));
    }

    @Override
    public CompletionStage<Boolean> delete(LockStatus holder) {
        return backend.withTimeout(node(holder).delete());
    }

    private HolderNode node(LockStatus holder) {
        return new HolderNode(calls, path(holder.name()), holder.holder());
    }

    private String top() {
        return backend.path(side == null ? ZooKeeperPaths.TOP : ZooKeeperPaths.SHARED_TOP);
    }

    private String path(String name) {
        return backend.path(side == null ? ZooKeeperPaths.queue(name) : ZooKeeperPaths.sharedQueue(name));
    }

    private static <T> CompletableFuture<List<T>> present(List<CompletableFuture<Optional<T>>> answers) {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        answers.stream().flatMap(each -> each.join().stream()).toList());
    }
}
