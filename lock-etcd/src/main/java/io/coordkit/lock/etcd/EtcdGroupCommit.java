package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.etcd.EtcdTransactions.CreatedKey;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.kv.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the changes of mutex queues that belong to one lease. A change is that a candidate enters a queue or leaves it.
 * Several changes are sent as one transaction, so that etcd needs fewer calls and forced writes.
 *
 * <ul>
 *   <li>No caller waits for a release. So a release first waits a tenth of a millisecond for the next request of this
 *       client.
 *   <li>A request is sent at once. But if two transactions have no answer yet, it waits for the first answer, for at
 *       most one millisecond. Meanwhile, etcd would not write it to the disk either.
 * </ul>
 *
 * <p>etcd can carry out a transaction before an earlier one. The client could then wait for a lock that it has released
 * itself. To prevent this, a request also repeats a release of the same mutex that has no answer yet.
 *
 * <p>Two candidates for one mutex never enter in the same transaction, because their order comes from its revision. If
 * etcd rejects a transaction, each change is sent alone and without a baton, because only one of them may be at fault.
 * Thread-safe.
 */
final class EtcdGroupCommit {
    private static final Duration RELEASE_DELAY = Duration.ofNanos(100_000);
    private static final Duration MAX_DELAY = Duration.ofMillis(1);
    private static final int MAX_IN_FLIGHT = 2;

    private final EtcdTransactions etcd;
    private final Queue<Change> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicInteger inFlight = new AtomicInteger();
    /** The last release of each mutex that has no answer yet. */
    private final Map<ByteSequence, Change> releasing = new ConcurrentHashMap<>();

    EtcdGroupCommit(EtcdTransactions etcd) {
        this.etcd = etcd;
    }

    /**
     * @param enters true if the candidate enters the queue, false if it leaves it
     * @param revision the revision at which the key of a leaving candidate was created; 0 if unknown
     * @param baton what a leaving candidate passes to the next one
     */
    private record Change(
            EtcdKeys keys,
            long lease,
            boolean enters,
            long revision,
            Optional<EtcdBaton> baton,
            CompletableFuture<Optional<TxnResponse>> answer) {
        ByteSequence queue() {
            return keys.candidates();
        }

        CreatedKey created() {
            return new CreatedKey(keys.own(), revision, baton);
        }

        Change withoutBaton() {
            return new Change(keys, lease, enters, revision, Optional.empty(), answer);
        }
    }

    /** Adds a candidate to its queue. {@link EtcdTransactions#change} describes the answer. */
    CompletableFuture<TxnResponse> enter(EtcdKeys keys, long lease) {
        Change change = new Change(keys, lease, true, 0, Optional.empty(), new CompletableFuture<>());
        waiting.add(change);
        if (inFlight.get() < MAX_IN_FLIGHT) {
            sendAll();
        } else {
            sendWithin(MAX_DELAY);
        }
        return change.answer().thenApply(Optional::orElseThrow);
    }

    /**
     * Deletes the key of a candidate.
     *
     * @param revision the revision at which the key was created; 0 if unknown
     * @param baton what the candidate passes to the next one
     */
    CompletableFuture<Void> leave(EtcdKeys keys, long revision, long lease, Optional<EtcdBaton> baton) {
        Change change = new Change(keys, lease, false, revision, baton, new CompletableFuture<>());
        releasing.put(change.queue(), change);
        waiting.add(change);
        sendWithin(inFlight.get() < MAX_IN_FLIGHT ? RELEASE_DELAY : MAX_DELAY);
        return change.answer().thenAccept(reply -> {});
    }

    /**
     * Returns the release that the request must repeat. A release of the same key is only a needless repetition, and
     * etcd would reject a transaction that changes a key twice.
     */
    private Optional<Change> releaseBefore(Change request) {
        return Optional.ofNullable(releasing.get(request.queue()))
                .filter(release -> !release.keys().equals(request.keys()));
    }

    private void sendWithin(Duration delay) {
        if (scheduled.compareAndSet(false, true)) {
            SharedTimer.after(delay, () -> {
                scheduled.set(false);
                sendAll();
            });
        }
    }

    private void sendAll() {
        int mostAtOnce = Math.max(1, etcd.mostSteps() / 2); // a request can also repeat a release
        List<Change> group = new ArrayList<>();
        Set<ByteSequence> entered = new HashSet<>();
        for (Change next = waiting.poll(); next != null; next = waiting.poll()) {
            if (group.size() == mostAtOnce || (next.enters() && !entered.add(next.queue()))) {
                send(group);
                group = new ArrayList<>();
                entered = new HashSet<>(Set.of(next.queue()));
            }
            group.add(next);
        }
        if (!group.isEmpty()) {
            send(group);
        }
    }

    private void send(List<Change> group) {
        List<Change> entering = group.stream().filter(Change::enters).toList();
        Set<Change> leaving = new LinkedHashSet<>();
        group.stream().filter(change -> !change.enters()).forEach(leaving::add);
        entering.stream().map(this::releaseBefore).flatMap(Optional::stream).forEach(leaving::add);
        boolean hasBaton = leaving.stream().anyMatch(change -> change.baton().isPresent());
        inFlight.incrementAndGet();
        var _ = EtcdCalls.send(() -> etcd.change(
                        leaving.stream().map(Change::created).toList(),
                        entering.stream().map(Change::keys).toList(),
                        group.get(0).lease()))
                .whenComplete((replies, failure) -> {
                    inFlight.decrementAndGet();
                    leaving.forEach(change -> releasing.remove(change.queue(), change));
                    sendAll();
                    if (failure == null) {
                        for (int i = 0; i < entering.size(); i++) {
                            entering.get(i).answer().complete(Optional.of(replies.get(i)));
                        }
                        leaving.forEach(change -> change.answer().complete(Optional.empty()));
                    } else if ((group.size() > 1 || hasBaton) && EtcdFailures.isRefusal(failure)) {
                        etcd.learnFrom(failure, leaving.size() + entering.size());
                        group.forEach(change -> send(List.of(change.withoutBaton())));
                    } else {
                        group.forEach(change -> change.answer().completeExceptionally(failure));
                    }
                });
    }
}
