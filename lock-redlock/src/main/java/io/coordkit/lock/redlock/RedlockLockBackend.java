package io.coordkit.lock.redlock;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ClientNames;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.RedisFailure;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides locks on several independent Redis servers, called nodes. A client holds a lock if a majority of the nodes
 * has voted for it. Thread-safe.
 */
final class RedlockLockBackend implements LockBackend {
    private static final Logger log = LoggerFactory.getLogger(RedlockLockBackend.class);
    private static final int RENEWALS_PER_CALL = 500;
    private static final long LIMIT = 1L << 53;
    private static final LockGuarantees GUARANTEES = new LockGuarantees(
            "redlock",
            Map.of(
                    LockGuarantee.FENCED,
                    "while nodes keep their data. Otherwise see FENCED_AFTER_DATA_LOSS",
                    LockGuarantee.FENCED_AFTER_DATA_LOSS,
                    "if the clients' clocks differ by less than the max TTL minus the node timeout",
                    LockGuarantee.SURVIVES_NODE_LOSS,
                    "if no server's clock is set, and all clocks run equally fast within 1 %. Of 2k + 1 nodes, k may be"
                            + " lost. A node that comes back does not vote until the max TTL has passed"));

    private final RedlockNodes nodes;
    private final RedlockOptions options;
    private final InstantSource clock;
    private final LongSupplier ticker;
    private final String client = ClientNames.next();
    private final AtomicLong candidates = new AtomicLong();
    private final AtomicLong highest = new AtomicLong();
    private final RedlockWakeups wakeups;
    private final Map<Long, CompletableFuture<?>> releases = new ConcurrentHashMap<>();
    private final AtomicLong releaseCount = new AtomicLong();
    private volatile boolean closed;

    /**
     * @param nodes the servers; their connections are closed with this backend
     * @param clock the clock from which proposed values are made
     */
    RedlockLockBackend(RedlockNodes nodes, RedlockOptions options, InstantSource clock, LongSupplier ticker) {
        this.nodes = nodes;
        this.options = options;
        this.clock = clock;
        this.ticker = ticker;
        this.wakeups = new RedlockWakeups(nodes.all(), client);
    }

    @Override
    public LockGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Candidacy stand(String name, Duration ttl, Runnable wake) {
        return new RedlockRequest(this, name, client + ":" + candidates.incrementAndGet(), ttl, wake);
    }

    List<RedlockNode> nodes() {
        return nodes.all();
    }

    RedlockOptions options() {
        return options;
    }

    RedlockWakeups wakeups() {
        return wakeups;
    }

    long now() {
        return ticker.getAsLong();
    }

    /** Whether the node timeout has passed since {@code sentAt}. An answer that arrives later does not count. */
    boolean isLate(long sentAt) {
        return now() - sentAt > options.nodeTimeout().toNanos();
    }

    /** Returns a copy of the call that fails after the node timeout. The call itself continues. */
    <T> CompletableFuture<T> withTimeout(CompletableFuture<T> call) {
        return SharedTimer.failAfter(options.nodeTimeout(), call.copy());
    }

    /**
     * Returns a value that this client has not proposed before. The value is the clock in microseconds. If a higher
     * value is already known, the result is that value plus one.
     */
    long proposal() {
        Instant now = clock.instant();
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, now);
        long value = highest.updateAndGet(known -> Math.max(known + 1, micros));
        if (value >= LIMIT) {
            throw new IllegalStateException("The next fencing value would exceed 2^53, because a client's clock was"
                    + " centuries ahead. Delete the keys ckr:*:h on all nodes");
        }
        return value;
    }

    /** Records a value for which a node has voted. Later proposals of this client are higher. */
    void sawValue(long highWater) {
        highest.accumulateAndGet(highWater, Math::max);
    }

    @Override
    public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        List<RedlockRequest> all = due.stream().map(RedlockRequest.class::cast).toList();
        List<CompletionStage<Renewal>> answers = new ArrayList<>();
        for (int from = 0; from < all.size(); from += RENEWALS_PER_CALL) {
            int to = Math.min(all.size(), from + RENEWALS_PER_CALL);
            answers.addAll(new RedlockRenewals(this, all.subList(from, to)).send());
        }
        return answers;
    }

    @Override
    public Optional<AdminBackend> admin() {
        return Optional.of(new RedlockAdmin(this));
    }

    /**
     * Completes when a quorum of the nodes has carried out its call. Fails if it remains unknown whether a quorum
     * has.
     */
    CompletionStage<Void> majority(List<CompletableFuture<?>> calls) {
        QuorumCount quorumCount = new QuorumCount(nodes().size());
        for (int i = 0; i < calls.size(); i++) {
            RedlockNode node = nodes().get(i);
            var _ = withTimeout(calls.get(i)).whenComplete((reply, failure) -> {
                if (failure == null) {
                    quorumCount.done();
                } else {
                    quorumCount.unknown(node, RedisFailure.reason(failure));
                }
            });
        }
        return quorumCount.verdict().thenAccept(refusal -> {});
    }

    /**
     * Registers the release of a vote, so that {@link #close} waits for it. This is necessary because a release is
     * reported as complete when a quorum has answered, and other nodes may be slower.
     */
    <T> CompletableFuture<T> releasing(CompletableFuture<T> call) {
        long number = releaseCount.incrementAndGet();
        releases.put(number, call);
        var _ = call.whenComplete((answer, failure) -> releases.remove(number));
        return call;
    }

    /**
     * Waits until all releases are complete, but at most for the node timeout. If a node does not answer, its votes
     * expire after their TTL.
     */
    private void awaitReleases() {
        try {
            CompletableFuture.allOf(releases.values().toArray(CompletableFuture<?>[]::new))
                    .get(options.nodeTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException someHaveNotAnswered) {
            log.debug("{} votes were not released in time and expire by their TTL", releases.size());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        awaitReleases();
        if (!nodes.areOwned()) { // closing a connection also ends its subscriptions
            wakeups.close();
        }
        nodes.close();
    }
}
