package io.coordkit.lock;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.lock.internal.engine.HoldMarks;
import io.coordkit.lock.internal.engine.LockArguments;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread behind a {@link LeaderElection}. It serves one {@link LeaderTerm} after the other. Thread-safe. */
final class Candidate {
    private static final Logger log = LoggerFactory.getLogger(LeaderElection.class);
    private static final Duration MAX_WAIT = Duration.ofDays(1);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
    private static final Backoff PAUSE = Backoff.between(Duration.ofMillis(500), Duration.ofMillis(1_500));
    /** Twice the time after which a waiter polls a database, so that another candidate comes first on every store. */
    private static final Duration RESIGNED_PAUSE = Duration.ofSeconds(3);

    private final Mutex mutex;
    private final LeaderTerm.Work work;
    private final Thread thread;
    private final ReentrantLock guard = new ReentrantLock();
    private final Condition changed = guard.newCondition();
    private volatile @Nullable LeaderTerm term;
    private volatile boolean closed;
    /** Whether the last term has ended by resignation. Only the candidate's thread uses it. */
    private boolean resigned;

    Candidate(Mutex mutex, LeaderTerm.Work work) {
        this.mutex = mutex;
        this.work = work;
        this.thread = Threads.ofOpener().create("coordkit-election-" + label(), this::runUntilClosed);
    }

    void start() {
        thread.start();
    }

    OptionalLong token() {
        LeaderTerm now = term;
        return now != null && now.isLeading() ? OptionalLong.of(now.hold().token()) : OptionalLong.empty();
    }

    boolean await(Duration timeout) throws InterruptedException {
        awaitUntil(() -> closed || token().isPresent(), timeout);
        return token().isPresent();
    }

    void resign() {
        LeaderTerm now = term;
        if (now != null) {
            now.resign();
            awaitLeadersCode(() -> awaitUntil(() -> term != now, CLOSE_WAIT));
        }
    }

    private void runUntilClosed() {
        while (!closed) {
            try {
                if (resigned) {
                    resigned = false;
                    pause(RESIGNED_PAUSE);
                } else {
                    serveTerm();
                }
            } catch (LockTimeoutException stillWaiting) {
                log.debug("Election '{}': still waiting to lead", label());
            } catch (InterruptedException e) {
                log.debug("Interrupted; {}", closed ? "the election is closed" : "waiting again");
            } catch (LockLostException lost) {
                log.warn(
                        "Election '{}': this candidate is no longer leader ({}){}",
                        label(),
                        lost.getMessage(),
                        closed ? "" : ". It waits to lead again");
            } catch (LockUnreachableException e) {
                log.warn("Election '{}': the lock store does not answer ({}). Trying again", label(), e.getMessage());
                pause(PAUSE.after(1));
            } catch (IllegalStateException clientClosed) {
                log.warn(
                        "Election '{}': this candidate has left the election, because the lock client is closed ({})",
                        label(),
                        clientClosed.getMessage());
                change(() -> closed = true);
            } catch (LeaderFailed e) {
                log.error(
                        "Election '{}': the leader's code failed. Another candidate may lead now, and this one waits to lead"
                                + " again. {}",
                        label(),
                        Runbook.APPLICATION_CODE.see(),
                        e.getCause());
                pause(PAUSE.after(1));
            }
        }
    }

    /** Wraps an exception of the leader's code, to distinguish it from an exception of the lock. */
    private static final class LeaderFailed extends Exception {
        private static final long serialVersionUID = 1L;

        LeaderFailed(Throwable cause) {
            super(cause);
        }
    }

    /** Waits for the lock, and runs the leader's code once. */
    private void serveTerm() throws InterruptedException, LeaderFailed {
        try (Hold hold = mutex.acquire(MAX_WAIT)) {
            HoldMarks.markAsLeadership(hold);
            LeaderTerm next = new LeaderTerm(hold, () -> announce(hold));
            change(() -> term = next);
            if (!closed) {
                lead(next);
            }
        } finally {
            change(() -> term = null);
        }
    }

    private void lead(LeaderTerm next) throws LeaderFailed {
        try {
            next.hold().onLost(next::stop);
            work.run(next);
        } catch (InterruptedException e) {
            log.debug("Election '{}': the leader's code was interrupted", label());
        } catch (Exception | Error e) {
            throw new LeaderFailed(e);
        } finally {
            next.end();
            resigned = next.hasResigned();
            next.hold().check(); // a loss is the likely cause of a failure, and so is reported in its place
        }
    }

    private void announce(Hold hold) {
        log.info("Election '{}': this candidate is leader now, with token {}", label(), hold.token());
        change(() -> {});
    }

    /** Keeps this candidate from retrying in a tight loop, and from becoming the leader again at once. */
    private void pause(Duration time) {
        try {
            awaitUntil(() -> closed, time);
        } catch (InterruptedException e) {
            log.debug("Interrupted; {}", closed ? "the election is closed" : "waiting again");
        }
    }

    private void change(Runnable change) {
        guard.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            guard.unlock();
        }
    }

    /** Returns false after the timeout. */
    private boolean awaitUntil(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long left = TimeUnit.NANOSECONDS.convert(timeout);
        guard.lockInterruptibly();
        try {
            while (!condition.getAsBoolean()) {
                if (left <= 0) {
                    return false;
                }
                left = changed.awaitNanos(left);
            }
            return true;
        } finally {
            guard.unlock();
        }
    }

    private String label() {
        return LockArguments.printable(mutex.name());
    }

    void close() {
        change(() -> {
            closed = true;
            if (term == null) {
                thread.interrupt();
            } else {
                term.stop();
            }
        });
        awaitLeadersCode(() -> {
            thread.join(CLOSE_WAIT.toMillis());
            return !thread.isAlive();
        });
    }

    @FunctionalInterface
    private interface Wait {
        boolean hasEnded() throws InterruptedException;
    }

    private void awaitLeadersCode(Wait wait) {
        try {
            if (Thread.currentThread() != thread && !wait.hasEnded()) {
                log.warn(
                        "Election '{}': the leader's code was told to stop {} ago and still runs. This candidate keeps"
                                + " the lock until that code returns, or for at most one TTL after its lock client is closed",
                        label(),
                        LogText.duration(CLOSE_WAIT));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
