package io.coordkit.txn.internal;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.TxnStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@link TxnService#runOnce} for one service. For each gid, one caller at a time reads the log and runs its
 * work. The others wait for it. They get only its outcome, and never its exceptions. Thread-safe.
 */
public final class SingleRuns {
    private static final Duration MAX_WAIT = Duration.ofDays(1);
    private static final Backoff POLLS = Backoff.forFailures(Duration.ofMillis(20), Duration.ofSeconds(1));

    private final Function<String, Optional<TxnStatus>> outcomes;
    private final Predicate<String> isPending;
    private final LongSupplier nanos;
    private final ConcurrentMap<String, Turn> turns = new ConcurrentHashMap<>();

    /** The turn of one caller to read the log and to run its work. */
    private static final class Turn {
        final Thread runner = Thread.currentThread();
        final CountDownLatch ended = new CountDownLatch(1);
        /** Null if the runner has failed without an outcome. */
        volatile @Nullable Outcome<?> outcome;

        /** Whether the work has ended, and its commit waits for the runner's transaction. Only for the runner. */
        boolean isPending;
    }

    /**
     * Creates the runs of one service.
     *
     * @param outcomes reads a decision, like {@link TxnService#outcome}. It may throw an {@link OtherWorkException}
     * @param nanos a monotonic clock
     */
    public SingleRuns(Function<String, Optional<TxnStatus>> outcomes, LongSupplier nanos) {
        this(outcomes, _ -> false, nanos);
    }

    /** @param isPending whether the commit of a gid waits for the end of this thread's transaction */
    public SingleRuns(Function<String, Optional<TxnStatus>> outcomes, Predicate<String> isPending, LongSupplier nanos) {
        this.isPending = isPending;
        this.outcomes = outcomes;
        this.nanos = nanos;
    }

    /** Returns the exception for a call inside the body of the transaction {@code outer}. */
    public static IllegalStateException insideBody(String gid, String outer) {
        return new IllegalStateException("runOnce('" + gid + "') was called inside transaction '" + outer
                + "', which is decided later. Call it outside, or use run to join that transaction");
    }

    /** See {@link TxnService#runOnce}. */
    public Outcome<Void> run(String gid, Duration wait, TxnService.Run work) throws InterruptedException {
        TxnNames.gid(gid);
        if (wait.isNegative() || wait.compareTo(MAX_WAIT) > 0) {
            throw new IllegalArgumentException("wait must be between zero and " + MAX_WAIT + ", was " + wait);
        }
        return runOrShare(gid, nanos.getAsLong() + wait.toNanos(), work);
    }

    private Outcome<Void> runOrShare(String gid, long end, TxnService.Run work) throws InterruptedException {
        Turn mine = new Turn();
        while (true) {
            Turn other = turns.putIfAbsent(gid, mine);
            if (other == null || (other.runner.equals(mine.runner) && other.isPending)) {
                return take(mine, gid, end - nanos.getAsLong(), work);
            }
            if (other.runner.equals(mine.runner)) {
                throw insideBody(gid, gid);
            }
            await(other, gid, end);
            Outcome<?> shared = other.outcome;
            if (shared != null) {
                return shared instanceof Outcome.Committed ? committed(gid, true) : decided(shared, end);
            }
        }
    }

    /** @param left the nanoseconds that the caller may still wait; its own work does not count */
    private Outcome<Void> take(Turn turn, String gid, long left, TxnService.Run work) throws InterruptedException {
        try {
            Optional<TxnStatus> earlier = outcomes.apply(gid);
            Outcome<?> outcome = earlier.isPresent() ? outcomeOf(earlier.get()) : checked(gid, run(gid, work));
            turn.outcome = outcome;
            Outcome<Void> decided = decided(outcome, nanos.getAsLong() + left);
            turn.outcome = decided;
            return decided;
        } finally {
            end(turn, gid);
        }
    }

    /** A commit that waits for the runner's transaction may still be rolled back. The others then read the log. */
    private void end(Turn turn, String gid) {
        Runnable end = () -> {
            turns.remove(gid, turn);
            turn.ended.countDown();
        };
        turn.isPending = isPending.test(gid);
        if (turn.isPending) {
            turn.outcome = null;
            ThreadTransaction.current().ifPresentOrElse(caller -> caller.afterEnd(end), end);
        } else {
            end.run();
        }
    }

    /** Another process may commit the gid first, with its own time or ID in its requests and in its value. */
    private static Outcome<?> run(String gid, TxnService.Run work) throws InterruptedException {
        try {
            return work.run();
        } catch (AlreadyCommittedException e) {
            if (!e.gid().equals(gid)) {
                throw e;
            }
        } catch (ReusedGidException e) {
            if (!e.gid().equals(gid) || e instanceof OtherWorkException) {
                throw e;
            }
        }
        return committed(gid, true);
    }

    private static Outcome<?> checked(String gid, Outcome<?> outcome) {
        if (outcome instanceof Outcome.Joined) {
            throw insideBody(gid, outcome.gid());
        }
        if (!outcome.gid().equals(gid)) {
            throw new IllegalStateException("The work of runOnce('" + gid + "') has run transaction '" + outcome.gid()
                    + "' instead. Give runOnce and begin the same gid");
        }
        return outcome;
    }

    private void await(Turn other, String gid, long end) {
        try {
            if (!other.ended.await(end - nanos.getAsLong(), TimeUnit.NANOSECONDS)) {
                throw new OutcomeUnknownException(
                        gid, new TxnException("Another caller still runs transaction '" + gid + "'", null));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException(gid, e);
        }
    }

    private Outcome<Void> decided(Outcome<?> outcome, long end) {
        if (outcome instanceof Outcome.Unknown<?> unknown) {
            return outcomeOf(awaitDecision(unknown, end));
        }
        return outcome instanceof Outcome.Aborted<?> aborted
                ? new Outcome.Aborted<>(aborted.gid(), aborted.reason())
                : committed(outcome.gid(), ((Outcome.Committed<?>) outcome).isDuplicate());
    }

    /** Only reads. The coordinator that got no answer retries its request by itself. */
    private TxnStatus awaitDecision(Outcome.Unknown<?> unknown, long end) {
        Throwable cause = unknown.cause();
        for (int polls = 1; !Thread.currentThread().isInterrupted(); polls++) {
            try {
                Optional<TxnStatus> status = outcomes.apply(unknown.gid());
                if (status.isPresent()) {
                    return status.get();
                }
            } catch (OtherWorkException e) {
                throw e;
            } catch (TxnException e) {
                cause = e;
            } catch (IllegalStateException closed) {
                throw new OutcomeUnknownException(unknown.gid(), closed);
            }
            long left = end - nanos.getAsLong();
            if (left <= 0) {
                break;
            }
            LockSupport.parkNanos(this, Math.min(left, POLLS.after(polls).toNanos()));
        }
        throw new OutcomeUnknownException(unknown.gid(), cause);
    }

    private static Outcome<Void> outcomeOf(TxnStatus status) {
        return status.state().isCommit()
                ? committed(status.gid(), true)
                : new Outcome.Aborted<>(status.gid(), status.reason());
    }

    @SuppressWarnings("NullAway") // null is the only value of Void
    private static Outcome<Void> committed(String gid, boolean isDuplicate) {
        return new Outcome.Committed<>(gid, null, isDuplicate);
    }
}
