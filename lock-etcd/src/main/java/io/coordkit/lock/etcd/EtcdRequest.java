package io.coordkit.lock.etcd;

import io.coordkit.BackendUnreachableException;
import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.etcd.QueueProtocol.Position;
import io.coordkit.lock.etcd.QueueProtocol.Predecessor;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.etcd.jetcd.Watch;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request for a lock on etcd. The request has one {@link EtcdQueueEntry}, which belongs to the client's current
 * lease. If that lease has expired, the request creates a new entry under a new lease. The lock client never calls two
 * methods of a request at the same time.
 */
final class EtcdRequest implements Candidacy {
    private static final int LEASES_PER_REQUEST = 2;

    private final EtcdLockBackend backend;
    private final String name;
    private final Rivals rivals;
    private final Duration ttl;
    private final Runnable wake;
    private final EtcdWatch watch;
    private final Function<EtcdSession, QueueProtocol> protocol;
    private final AtomicReference<@Nullable EtcdQueueEntry> entry = new AtomicReference<>();
    private volatile boolean behindOthers;
    /** When the last call began that found a key ahead, by the backend's ticker. */
    private volatile long waitedAt;
    /** The end of the last lease that etcd has acknowledged, by the backend's ticker. */
    private volatile long keptUntil;

    /**
     * The keys that a new entry must wait for.
     *
     * @param exclusive false for a reader, whose key is not among them
     */
    record Rivals(String prefix, boolean exclusive) {}

    /** @param protocol creates the protocol of a new entry that belongs to a session's lease */
    EtcdRequest(
            EtcdLockBackend backend,
            String name,
            Rivals rivals,
            Duration ttl,
            Watch watches,
            Runnable wake,
            Function<EtcdSession, QueueProtocol> protocol) {
        this.backend = backend;
        this.name = name;
        this.rivals = rivals;
        this.ttl = ttl;
        this.wake = wake;
        this.watch = new EtcdWatch(watches, this::keyAheadIsGone);
        this.protocol = protocol;
        this.keptUntil = backend.now();
    }

    private void keyAheadIsGone() {
        Optional.ofNullable(entry.get()).ifPresentOrElse(own -> own.queue().keyAheadIsGone(wake), wake);
    }

    Duration ttl() {
        return ttl;
    }

    /** Returns the entry that holds the lock. Call this method only after the request has got the lock. */
    EtcdQueueEntry holder() {
        EtcdQueueEntry holder = entry.get();
        if (holder == null) {
            throw new IllegalStateException("Lock '" + LogText.excerpt(name) + "' was never requested");
        }
        return holder;
    }

    EtcdWatch watch() {
        return watch;
    }

    @Override
    public CompletionStage<Answer> request() {
        return ask(backend.now(), LEASES_PER_REQUEST);
    }

    @Override
    public CompletionStage<Answer> requestOnce() {
        return entry.get() == null
                ? backend.tries()
                        .requestOnce(
                                rivals,
                                rivals.exclusive(),
                                () -> backend.isRequested(this, rivals.prefix()),
                                () -> request().thenApply(this::checkHolderIfBusy))
                : request();
    }

    /** A caller that does not wait never sees the lease that the holder is about to take. */
    private Answer checkHolderIfBusy(Answer answer) {
        if (answer instanceof Answer.Pending && holder().queue() instanceof MutexProtocol) {
            backend.overdueKeys().checkSoon(rivals.prefix());
        }
        return answer;
    }

    /** The keys of this client need no check, because it releases them in time. */
    private CompletableFuture<Position> passOverdueKey(EtcdQueueEntry own, Position position) {
        return position.predecessor()
                .filter(ahead -> ahead.isChanged() && !backend.owns(EtcdLayout.leaseOf(ahead.key())))
                .map(ahead -> backend.overdueKeys().check(ahead.key()))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .thenCompose(gone -> gone ? own.request() : CompletableFuture.completedFuture(position));
    }

    private CompletableFuture<Answer> ask(long calledAt, int leasesLeft) {
        EtcdQueueEntry last = entry.get();
        if (last != null && last.hasOwnLease()) {
            return askAfterLease(last, calledAt, leasesLeft);
        }
        EtcdQueueEntry current = last;
        if (current == null || current.session().isGone()) {
            Optional.ofNullable(last).ifPresent(gone -> gone.queue().endWaiting());
            current = new EtcdQueueEntry(protocol.apply(backend.sessionFor(this)));
            entry.set(current);
        }
        EtcdQueueEntry own = current;
        EtcdSession session = own.session();
        // A message that this entry holds the lock may have been delayed. So the lock's validity then counts from the
        // last call that found it busy, and that call must be recent.
        boolean holds = own.queue()
                .holdsWithoutQuery(calledAt - waitedAt < pollInterval().toNanos());
        long askedAt = holds ? waitedAt : calledAt;
        CompletableFuture<Position> position = holds
                ? CompletableFuture.completedFuture(new Position(own.revision(), Optional.empty(), own.revision()))
                : own.request().thenCompose(found -> passOverdueKey(own, found));
        CompletableFuture<Void> alive = session.refresh().exceptionally(failure -> null);
        return position.thenCombine(alive, (found, checked) -> answer(own, found, askedAt, calledAt))
                .exceptionallyCompose(failure -> {
                    if (EtcdFailures.isLeaseGone(failure)) {
                        session.markGone();
                        if (leasesLeft > 1) {
                            return ask(calledAt, leasesLeft - 1);
                        }
                    }
                    return CompletableFuture.failedFuture(failure);
                });
    }

    /**
     * After a failed {@link #keepFor}, the key may belong to either lease, so its end is unknown. This method moves it
     * to a new lease, which lasts one TTL, or as long as etcd has acknowledged if that is longer. If the key is gone, a
     * new entry joins the queue.
     */
    private CompletableFuture<Answer> askAfterLease(EtcdQueueEntry last, long calledAt, int leasesLeft) {
        Duration time = Duration.ofNanos(Math.max(ttl.toNanos(), keptUntil - calledAt));
        return last.keepFor(time, null).thenCompose(renewal -> {
            if (renewal instanceof Renewal.Extended) {
                return CompletableFuture.<Answer>completedFuture(new Answer.Granted(last.revision(), ttl));
            }
            return last.remove().thenCompose(removed -> {
                entry.set(null);
                keptUntil = calledAt;
                return ask(calledAt, leasesLeft);
            });
        });
    }

    /** @param askedAt a time at or after which the entry had this position */
    private Answer answer(EtcdQueueEntry own, Position position, long askedAt, long calledAt) {
        EtcdSession session = own.session();
        if (session.isGone()) {
            throw new EtcdFailures.LeaseGone(null);
        }
        if (position.predecessor().isPresent()) {
            Predecessor ahead = position.predecessor().get();
            // A key that has moved to a lease of its own can be from a session that this client has forgotten.
            behindOthers = !ahead.isChanged() && !backend.owns(EtcdLayout.leaseOf(ahead.key()));
            waitedAt = calledAt;
            own.queue().beginWaiting(session.lease().join(), own.revision(), wake);
            watch.follow(ahead.key(), position.readAt(), () -> own.stillExists(ahead));
            return new Answer.Pending(pollInterval()); // the next request also keeps the lease alive
        }
        Duration validFor = withinTtl(session.validFor(askedAt)).minusNanos(calledAt - askedAt);
        if (validFor.isNegative() || validFor.isZero()) {
            throw new BackendUnreachableException("etcd did not confirm the lease within the TTL", null);
        }
        Duration later = own.queue().endWaiting();
        if (later.isZero()) {
            watch.stop();
        } else {
            watch.stopAfter(later);
        }
        return new Answer.Granted(position.grant(), validFor);
    }

    /** The session's TTL may be longer than this request's. */
    private Duration withinTtl(Duration validFor) {
        return validFor.compareTo(ttl) < 0 ? validFor : ttl;
    }

    Renewal withinTtl(Renewal renewal) {
        return renewal instanceof Renewal.Extended extended
                ? new Renewal.Extended(withinTtl(extended.validFor()))
                : renewal;
    }

    private Duration pollInterval() {
        return ttl.dividedBy(3);
    }

    /** Only the key of a request of this client can be one that is being released. */
    @Override
    public boolean isBehindOthers() {
        return behindOthers;
    }

    @Override
    public CompletionStage<Renewal> keepFor(Duration time) {
        return keepFor(time, null);
    }

    @Override
    public CompletionStage<Renewal> keepAfterRelease(Duration time) {
        return keepFor(time, backend.wallClock().instant().plus(time));
    }

    private CompletionStage<Renewal> keepFor(Duration time, @Nullable Instant minimumEnd) {
        long end = backend.now() + time.toNanos();
        return holder().keepFor(time, minimumEnd).thenApply(renewal -> {
            keptUntil = end;
            return renewal;
        });
    }

    @Override
    public CompletionStage<Optional<String>> poll() {
        return holder().poll();
    }

    @Override
    public CompletionStage<Void> abandon() {
        watch.stop();
        backend.remove(this);
        EtcdQueueEntry last = entry.get();
        if (last == null) {
            return CompletableFuture.completedFuture(null);
        }
        return last.remove().whenComplete((removed, failure) -> {
            if (failure != null && last.hasOwnLease()) {
                backend.overdueKeys().releaseLater(last);
            }
        });
    }
}
