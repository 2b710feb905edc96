package io.coordkit.lock.redlock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.RedisFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request for one lock, which collects the votes of the nodes (independent Redis servers).
 *
 * <p>The request proposes a value to all nodes at once. If a quorum votes for that value, the request gets the lock.
 * If a node has already voted for a higher value, the request immediately proposes an even higher one. If the votes are
 * divided among several requests, it withdraws its own votes and proposes again after a random time. Each proposal has
 * another value. So a late answer never counts for a later proposal, and a late withdrawal never removes a later vote.
 *
 * <p>Calls to the same node are sent one after the other. Otherwise a release could arrive before the vote that it
 * should remove, and the vote would remain. If a node hangs, it gets the release when it answers again, or its vote
 * expires. The lock client never calls the methods of a request at the same time.
 */
final class RedlockRequest implements Candidacy {
    private static final Backoff AFTER_SPLITS = Backoff.forContention(Duration.ofMillis(8), Duration.ofMillis(2048));
    private static final NodeAnswer LATE = new NodeAnswer.Absent("no answer in time");

    private final RedlockLockBackend backend;
    private final RedlockKeys keys;
    private final String id;
    private final Duration ttl;
    private final Runnable wake;
    /** For each node, the highest value of this request for which the node is known to have voted. */
    private final Map<Integer, Long> votes = new ConcurrentHashMap<>();

    private final RedlockLease lease;
    private final AtomicReferenceArray<CompletableFuture<?>> lastCalls;
    private final AtomicReferenceArray<@Nullable CompletableFuture<?>> releases;
    private volatile boolean asked;
    /** Whether the current call leaves a free lock to an earlier waiter of this client. */
    private volatile boolean yields;

    /** Whether the user's rights prevent a quorum. No quorum would then confirm the release either. */
    private volatile boolean forbidden;

    private volatile boolean abandoned;
    private volatile long granted;
    private volatile long grantedAt;
    private final AtomicInteger splits = new AtomicInteger();

    RedlockRequest(RedlockLockBackend backend, String name, String id, Duration ttl, Runnable wake) {
        this.backend = backend;
        this.keys = RedlockKeys.of(name);
        this.id = id;
        this.ttl = ttl;
        this.wake = wake;
        this.lease = new RedlockLease(backend);
        CompletableFuture<?>[] nothing =
                new CompletableFuture<?>[backend.nodes().size()];
        Arrays.fill(nothing, CompletableFuture.completedFuture(null));
        this.lastCalls = new AtomicReferenceArray<>(nothing);
        this.releases = new AtomicReferenceArray<>(nothing.length);
    }

    RedlockKeys keys() {
        return keys;
    }

    String id() {
        return id;
    }

    Duration ttl() {
        return ttl;
    }

    String ttlMillis() {
        return Long.toString(ttl.toMillis());
    }

    /** The value with which this request got the lock, or 0. */
    long granted() {
        return granted;
    }

    /** The text that a node stores as its vote for this request: the ID and the value. */
    String vote() {
        return id + " " + granted;
    }

    /** Whether the node with this number has voted for the value with which this request got the lock. */
    boolean hasVoteOf(int node) {
        return votes.getOrDefault(node, -1L) == granted;
    }

    void votedBy(int node, long value) {
        votes.merge(node, value, Math::max);
    }

    boolean isAbandoned() {
        return abandoned;
    }

    void wake() {
        wake.run();
    }

    // ---- proposals --------------------------------------------------------------------------------------------------

    @Override
    public CompletionStage<Answer> request() {
        return request(true);
    }

    @Override
    public CompletionStage<Answer> requestOnce() {
        return request(false);
    }

    private CompletionStage<Answer> request(boolean waits) {
        try {
            backend.options().requireTtl(ttl);
        } catch (ConfigurationException e) {
            return CompletableFuture.failedStage(e);
        }
        asked = true;
        yields =
                backend.wakeups().add(this, waits); // before the call, because the wake-up may arrive before the answer
        return propose(backend.now());
    }

    private CompletionStage<Answer> propose(long askedAt) {
        long sentAt = backend.now(); // read before the clock in proposal(), because the age of a value counts from here
        if (sentAt - grantedAt > ttl.toNanos()) {
            granted = 0;
        }
        long value = granted != 0 ? granted : backend.proposal();
        ProposalVotes ballot = vote(value, sentAt);
        return ballot.outcome().thenCompose(outcome -> {
            if (outcome instanceof ProposalOutcome.Won) {
                granted = value;
                grantedAt = sentAt;
                backend.wakeups().remove(this);
                return CompletableFuture.completedStage(new Answer.Granted(value, ttl));
            }
            granted = 0; // an earlier grant is lost: the next attempt proposes a new value
            if (outcome instanceof ProposalOutcome.Outbid outbid) {
                backend.sawValue(outbid.highWater());
                if (mayProposeAgain(askedAt)) {
                    return propose(askedAt);
                }
            }
            withdraw(ballot, value);
            if (outcome instanceof ProposalOutcome.NoQuorum noQuorum) {
                forbidden = noQuorum.forbidden();
                return CompletableFuture.failedStage(
                        forbidden
                                ? new ConfigurationException(noQuorum.why())
                                : new BackendUnreachableException(noQuorum.why(), null));
            }
            if (outcome instanceof ProposalOutcome.Held held) {
                return pending(held.left().plusMillis(1));
            }
            Duration pause = AFTER_SPLITS.after(splits.incrementAndGet());
            return mayProposeAgain(askedAt - pause.toNanos()) ? proposeAfter(pause, askedAt) : pending(pause);
        });
    }

    /** Sends a proposal to all nodes. */
    private ProposalVotes vote(long value, long sentAt) {
        ProposalVotes ballot = new ProposalVotes(backend.nodes());
        for (int i = 0; i < backend.nodes().size(); i++) {
            int node = i;
            CompletableFuture<List<Object>> vote = backend.nodes().get(i).vote(keys, id, value, ttlMillis(), yields);
            alsoAwait(i, vote);
            var _ = backend.withTimeout(vote)
                    .thenApply(reply -> backend.isLate(sentAt) ? LATE : NodeAnswer.of(reply))
                    .exceptionally(failure -> new NodeAnswer.Absent(RedisFailure.reason(failure)))
                    .thenAccept(answer -> {
                        if (answer instanceof NodeAnswer.Voted) {
                            votedBy(node, value);
                        }
                        ballot.count(node, answer);
                    });
        }
        return ballot;
    }

    /**
     * Whether another proposal is allowed. All proposals together may take at most one node timeout, because the lock's
     * validity counts from the first one.
     */
    private boolean mayProposeAgain(long askedAt) {
        return !abandoned && !backend.isLate(askedAt);
    }

    private CompletionStage<Answer> proposeAfter(Duration pause, long askedAt) {
        return CompletableFuture.supplyAsync(() -> propose(askedAt), task -> SharedTimer.after(pause, task))
                .thenCompose(answer -> answer);
    }

    private CompletionStage<Answer> pending(Duration retryAfter) {
        // Wake-ups can be lost. So try again when the holder's votes expire, and often enough to stay queued.
        Duration often = backend.wakeups().subscribe(ttl.dividedBy(3));
        return CompletableFuture.completedStage(
                new Answer.Pending(retryAfter.compareTo(often) > 0 ? often : retryAfter));
    }

    @Override
    public boolean keepAsGranted() {
        return true;
    }

    @Override
    public CompletionStage<Renewal> keepFor(Duration time) {
        try {
            backend.options().requireLease(time);
        } catch (ConfigurationException e) {
            return CompletableFuture.failedStage(e);
        }
        return lease.keepFor(this, time);
    }

    @Override
    public CompletionStage<Optional<String>> poll() {
        return lease.poll(this);
    }

    // ---- releases ---------------------------------------------------------------------------------------------------

    private void withdraw(ProposalVotes ballot, long value) {
        for (int i = 0; i < backend.nodes().size(); i++) {
            if (ballot.mayHaveVoted(i)) {
                RedlockNode node = backend.nodes().get(i);
                var _ = backend.releasing(afterEarlierCalls(i, () -> node.withdraw(keys, id + " " + value)));
            }
        }
    }

    @Override
    public CompletionStage<Void> abandon() {
        abandoned = true;
        backend.wakeups().remove(this);
        if (!asked) {
            return CompletableFuture.completedStage(null);
        }
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < backend.nodes().size(); i++) {
            RedlockNode node = backend.nodes().get(i);
            CompletableFuture<?> release = releases.get(i);
            if (release == null || release.isCompletedExceptionally()) {
                boolean first = release == null;
                release = backend.releasing(afterEarlierCalls(i, () -> node.abandon(keys, id)));
                if (first) {
                    lease.ensureRelease(this, i, release);
                }
                releases.set(i, release);
            }
            calls.add(release);
        }
        return forbidden ? CompletableFuture.completedStage(null) : backend.majority(calls);
    }

    // ---- order of calls ---------------------------------------------------------------------------------------------

    /** Calls a node after all earlier calls to it have succeeded or failed. */
    private CompletableFuture<List<Object>> afterEarlierCalls(
            int node, Supplier<CompletableFuture<List<Object>>> call) {
        CompletableFuture<List<Object>> next = settled(lastCalls.get(node)).thenCompose(before -> call.get());
        lastCalls.set(node, next);
        return next;
    }

    /** Makes later calls to this node wait until the given call has succeeded or failed. */
    private void alsoAwait(int node, CompletableFuture<?> call) {
        lastCalls.set(node, settled(lastCalls.get(node)).thenCombine(settled(call), (before, now) -> now));
    }

    private static CompletableFuture<Boolean> settled(CompletableFuture<?> call) {
        return call.handle((answer, failure) -> failure == null);
    }
}
