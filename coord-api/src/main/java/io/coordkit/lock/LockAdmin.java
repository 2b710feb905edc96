package io.coordkit.lock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.internal.engine.LockArguments;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.observe.CoordEvent.LockForced;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tools for operators to inspect and list locks, and to release them by force. They work on the mutexes of all clients.
 * This includes the mutexes that semaphores consist of. {@link #readers} and {@link #writers} return the same tools
 * for read-write locks.
 *
 * <p>Each forced release logs a warning with its reason, and sends a {@code LockForced} event. After
 * {@code forceRelease}, the old holder runs its {@code onLost} actions before it releases the lock.
 *
 * <p>A lock with a {@linkplain Mutex#withLease lease} is never renewed. Its holder instead checks the lock after each
 * third of the TTL, so it notices a forced release just as soon. But a lease can also outlast its holder: the process
 * has died, or the job has ended before its minimum time. Only {@code forceReleaseImmediately} ends such a lease early.
 *
 * <p>Get an instance from {@link LockClient#admin}. Thread-safe. Each call to the store waits up to 10 seconds for the
 * answer, and then throws a {@link BackendUnreachableException}. Even then, a forced release may have taken effect, and
 * the lock may have a new holder. So inspect the lock before you retry the call, or you may take the lock from that
 * holder.
 */
public final class LockAdmin {
    /** The greatest number of names that {@link #list} returns. */
    public static final int MOST_NAMES = 10_000;

    private static final Logger log = LoggerFactory.getLogger(LockAdmin.class);
    private static final int MAX_REASON_LENGTH = 200;
    private static final int MAX_PAGE_SIZE = 1_000;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    private final String backendName;
    private final AdminBackend mutexes;
    private final AdminBackend backend;
    private final CoordObserver observer;
    private final LeaderLookup leaders;

    LockAdmin(String backendName, AdminBackend backend, CoordObserver observer, LeaderLookup leaders) {
        this(backendName, backend, backend, observer, leaders);
    }

    private LockAdmin(
            String backendName,
            AdminBackend mutexes,
            AdminBackend backend,
            CoordObserver observer,
            LeaderLookup leaders) {
        this.backendName = backendName;
        this.mutexes = mutexes;
        this.backend = backend;
        this.observer = observer;
        this.leaders = leaders;
    }

    /**
     * Returns these tools for the readers of read-write locks. A forced release takes the lock from all its readers.
     *
     * @throws ConfigurationException if the store has no read-write locks, or cannot administer them
     */
    public LockAdmin readers() {
        return side(Access.READ);
    }

    /**
     * Returns these tools for the writers of read-write locks.
     *
     * @throws ConfigurationException if the store has no read-write locks, or cannot administer them
     */
    public LockAdmin writers() {
        return side(Access.WRITE);
    }

    private LockAdmin side(Access access) {
        AdminBackend side = mutexes.side(access)
                .orElseThrow(() -> new ConfigurationException(
                        "Lock backend '" + backendName + "' does not support the administration of read-write locks"));
        return new LockAdmin(backendName, mutexes, side, observer, leaders);
    }

    /**
     * Returns the state of a lock, or empty if nobody holds it. If several readers hold it, returns the first.
     *
     * @throws IllegalArgumentException if the name is empty, too long or not encodable
     */
    public Optional<LockStatus> inspect(String name) throws InterruptedException {
        return answer(backend.inspect(LockArguments.check(name)), BackendUnreachableException::new);
    }

    /** See {@link LeaderElection#leaderOf}. It is here, so that wrappers of a lock client share the client's cache. */
    Optional<LeaderStatus> leaderOf(String name) throws InterruptedException {
        return leaders.find(this, name);
    }

    /**
     * Returns one state for each holder of a lock, in the order of their requests. Only the {@link #readers} of a
     * read-write lock can hold a lock together, so other locks have at most one entry.
     *
     * @throws IllegalArgumentException if the name is empty, too long or not encodable
     */
    public List<LockStatus> holders(String name) throws InterruptedException {
        return List.copyOf(answer(backend.holders(LockArguments.check(name)), BackendUnreachableException::new));
    }

    /**
     * Returns the names of locks that are held or waited for, sorted. The store may scan all its locks for this call.
     * Locks that are acquired or released during the scan may be missing. If there are many locks, use {@link #page}.
     *
     * @param prefix only names with this prefix are returned; empty for all names
     * @param limit the greatest number of names to return, from 1 to {@value #MOST_NAMES}
     * @throws IllegalArgumentException if the limit is out of range
     */
    public List<String> list(String prefix, int limit) throws InterruptedException {
        if (limit < 1 || limit > MOST_NAMES) {
            throw new IllegalArgumentException("limit must be from 1 to " + MOST_NAMES + ", was " + limit);
        }
        return answer(backend.list(prefix, limit), BackendUnreachableException::new).stream()
                .sorted()
                .toList();
    }

    /**
     * Returns some of the held locks with their state, and changes nothing in the store. Call this method until
     * {@link LockPage#next} is empty to get all locks, in an order that depends on the store. Locks that are acquired or
     * released meanwhile may be missing. On Redis, a lock may appear twice, and may be missing after a failover.
     *
     * @param prefix only locks whose names have this prefix are returned; empty for all locks
     * @param after {@link LockPage#next} of the previous page with this prefix; empty for the first page
     * @param limit about how many locks to return, from 1 to 1,000
     * @throws IllegalArgumentException if the limit is out of range, or {@code after} is malformed
     * @throws ConfigurationException if the application's ZooKeeper client cannot receive the names of so many locks
     */
    public LockPage page(String prefix, String after, int limit) throws InterruptedException {
        if (limit < 1 || limit > MAX_PAGE_SIZE) {
            throw new IllegalArgumentException("limit must be from 1 to " + MAX_PAGE_SIZE + ", was " + limit);
        }
        return answer(
                backend.page(prefix, after, limit),
                (message, failure) -> failure.getCause() instanceof ConfigurationException refusal
                        ? refusal
                        : new BackendUnreachableException(message, failure));
    }

    /**
     * Takes a lock from its holder, without the risk that two clients hold it at the same time. The store rejects the
     * holder's renewals from now on. The holder learns of the loss and the reason at its next renewal, at most a third
     * of the TTL from now. The next client gets the lock when the holder has released it, or when the TTL or the lease
     * has passed in the store. The old holder treats its lock as expired before that time.
     *
     * @param reason for the log and the holder, 1 to 200 characters
     * @return the state of the lock before this call; the lock is free after {@link LockStatus#left} at the latest.
     *     Empty if nobody held the lock, or if it was released in the meantime
     * @throws IllegalArgumentException if the name or the reason is malformed
     */
    public Optional<LockStatus> forceRelease(String name, String reason) throws InterruptedException {
        return force(name, any -> true, reason, false);
    }

    /**
     * As {@link #forceRelease(String, String)}, but only if the lock still has the holder that you saw with
     * {@link #inspect}.
     *
     * @param leastToken {@link LockStatus#leastToken} of the holder that is to lose the lock. Readers share a token, so
     *     those that have joined since lose the lock too
     * @return the state of the lock before this call; empty if the lock is free or has another token
     */
    public Optional<LockStatus> forceRelease(String name, long leastToken, String reason) throws InterruptedException {
        return force(name, holder -> holder.leastToken() == leastToken, reason, false);
    }

    /**
     * Takes a lock from its holder, and lets the next client have it at once. The old holder learns of the loss only at
     * its next renewal, at most a third of the TTL from now. Until then, two clients may work as if they held the lock.
     * Only the fencing token protects the data during that time, and only if the resource checks it.
     *
     * @param reason for the log, 1 to 200 characters
     * @return the state of the lock before this call; empty if nobody held the lock, or if it was released in the
     *     meantime
     * @throws IllegalArgumentException if the name or the reason is malformed
     */
    public Optional<LockStatus> forceReleaseImmediately(String name, String reason) throws InterruptedException {
        return force(name, any -> true, reason, true);
    }

    /**
     * As {@link #forceReleaseImmediately(String, String)}, but only if the lock still has the holder that you saw with
     * {@link #inspect}.
     *
     * @param leastToken {@link LockStatus#leastToken} of the holder that is to lose the lock. Readers share a token, so
     *     those that have joined since lose the lock too
     * @return the state of the lock before this call; empty if the lock is free or has another token
     */
    public Optional<LockStatus> forceReleaseImmediately(String name, long leastToken, String reason)
            throws InterruptedException {
        return force(name, holder -> holder.leastToken() == leastToken, reason, true);
    }

    private Optional<LockStatus> force(String name, Predicate<LockStatus> isMeant, String reason, boolean immediately)
            throws InterruptedException {
        if (reason.isBlank()
                || reason.length() > MAX_REASON_LENGTH
                || !LogText.escape(reason).equals(reason)) {
            throw new IllegalArgumentException("reason must have 1 to " + MAX_REASON_LENGTH
                    + " characters, without control characters and not only blanks, was '" + LogText.excerpt(reason)
                    + "'");
        }
        List<LockStatus> released = new ArrayList<>();
        for (LockStatus holder : holders(name).stream().filter(isMeant).toList()) {
            CompletionStage<Boolean> release = immediately ? backend.delete(holder) : backend.revoke(holder, reason);
            if (answer(release, BackendUnreachableException::outcomeUnknown)) {
                released.add(holder);
                report(name, holder, reason, immediately);
            }
        }
        return released.stream().max(Comparator.comparing(was -> was.left().orElse(Duration.ZERO)));
    }

    private void report(String name, LockStatus was, String reason, boolean immediately) {
        log.warn(
                "Lock '{}' was taken from {} (token {} or greater) by force. Reason: {}. {}",
                LockArguments.printable(name),
                was.holder(),
                was.leastToken(),
                reason,
                immediately
                        ? "The holder learns of this within a third of its TTL. Until then, only the token protects the"
                                + " data"
                        : "The holder learns of this within a third of its TTL");
        observer.on(new LockForced(name, was.holder(), was.leastToken(), reason, immediately));
    }

    private <T> T answer(CompletionStage<T> stage, BiFunction<String, Throwable, CoordException> failure)
            throws InterruptedException {
        try {
            return stage.toCompletableFuture().get(ANSWER_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw failure.apply(
                    "Lock store " + backendName + " did not answer an admin request within "
                            + LogText.duration(ANSWER_TIMEOUT),
                    e);
        } catch (ExecutionException e) {
            throw failure.apply(
                    "Lock store " + backendName + " could not carry out an admin request: "
                            + LogText.brief(Objects.requireNonNullElse(e.getCause(), e)),
                    e);
        }
    }
}
