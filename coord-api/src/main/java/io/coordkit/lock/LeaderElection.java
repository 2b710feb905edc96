package io.coordkit.lock;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.lock.internal.engine.LockArguments;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One candidate in a leader election. Among all candidates with the same election name, in all processes, only one is
 * the leader at a time, within the backend's {@link LockGuarantees}. The elected candidate runs {@link Leader#lead} on
 * a daemon thread of its own. When that method returns, the candidate queues again, behind the other waiting
 * candidates.
 *
 * <p>The leader holds the lock that has the name of the election. A former leader whose process was paused may believe
 * that it still leads, until it calls {@link Hold#check}. Only the fencing token of the lock protects writes at all
 * times, and only if the resource checks it.
 *
 * <p>Thread-safe. A candidate joins the election with {@link #stand} and leaves it with {@link #close}.
 */
public final class LeaderElection implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderElection.class);
    private static final Duration MAX_WAIT = Duration.ofDays(1);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
    private static final Backoff PAUSE = Backoff.between(Duration.ofMillis(500), Duration.ofMillis(1_500));

    private final Mutex mutex;
    private final Leader leader;
    private final Thread thread;
    private volatile @Nullable Hold leadership;
    private volatile boolean closed;

    private LeaderElection(Mutex mutex, Leader leader) {
        this.mutex = mutex;
        this.leader = leader;
        this.thread = Threads.ofOpener()
                .create("coordkit-election-" + LockArguments.printable(mutex.name()), this::runUntilClosed);
    }

    /**
     * Creates a candidate, which joins the election at once.
     *
     * @param locks the lock client; the caller closes it after the election
     * @param name the name of the election, and of the lock that the leader holds
     * @param leader the work of the leader
     */
    public static LeaderElection stand(LockClient locks, String name, Leader leader) {
        LeaderElection election = new LeaderElection(locks.mutex(name), leader);
        election.thread.start();
        return election;
    }

    /** Returns whether this candidate is the leader now, without a call to the store. */
    public boolean isLeader() {
        Hold now = leadership;
        return now != null && now.isHeld();
    }

    /**
     * Returns the leader's fencing token if this candidate is the leader now, and empty otherwise. This method does not
     * call the store.
     */
    public OptionalLong token() {
        Hold now = leadership;
        return now != null && now.isHeld() ? OptionalLong.of(now.token()) : OptionalLong.empty();
    }

    private void runUntilClosed() {
        while (!closed) {
            try {
                mutex.<Long, LeaderFailed>call(MAX_WAIT, this::lead);
            } catch (LockTimeoutException stillWaiting) {
                log.debug("Election '{}': still waiting to lead", label());
            } catch (InterruptedException e) {
                log.debug("Interrupted; {}", closed ? "the election is closed" : "waiting again");
            } catch (LockLostException lost) {
                log.warn(
                        "Election '{}': this candidate is no longer leader ({}). It waits to lead again",
                        label(),
                        lost.getMessage());
            } catch (LockUnreachableException e) {
                log.warn("Election '{}': the lock store does not answer ({}). Trying again", label(), e.getMessage());
                pause();
            } catch (IllegalStateException clientClosed) {
                log.warn(
                        "Election '{}': this candidate has left the election, because the lock client is closed ({})",
                        label(),
                        clientClosed.getMessage());
                return;
            } catch (LeaderFailed e) {
                log.error(
                        "Election '{}': the leader's code failed. Another candidate may lead now, and this one waits to lead"
                                + " again. {}",
                        label(),
                        Runbook.APPLICATION_CODE.see(),
                        e.getCause());
                pause();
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

    /** Runs the leader's code once, and returns the token of the lock. */
    private long lead(Hold hold) throws InterruptedException, LeaderFailed {
        log.info("Election '{}': this candidate is leader now, with token {}", label(), hold.token());
        Hold term = hold.reenter(); // a second hold keeps the lock if the leader's code closes this one
        leadership = hold;
        try (term) {
            leader.lead(term);
            return hold.token();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception | Error e) {
            throw new LeaderFailed(e);
        } finally {
            leadership = null;
        }
    }

    /**
     * Pauses after a failure. So this candidate does not retry in a tight loop, and does not become the leader again at
     * once.
     */
    private void pause() {
        try {
            TimeUnit.NANOSECONDS.sleep(PAUSE.after(1).toNanos());
        } catch (InterruptedException e) {
            log.debug("Interrupted; {}", closed ? "the election is closed" : "waiting again");
        }
    }

    private String label() {
        return LockArguments.printable(mutex.name());
    }

    /**
     * Leaves the election. If this candidate is the leader, the thread of {@link Leader#lead} is interrupted. The
     * candidate stays the leader until that method returns. This method waits up to 5 seconds for that. Idempotent.
     */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        if (Thread.currentThread() == thread) {
            return;
        }
        try {
            thread.join(CLOSE_WAIT.toMillis());
            if (thread.isAlive()) {
                log.warn(
                        "Election '{}': the leader's code was interrupted {} ago and still runs. This candidate stays"
                                + " the leader until that code returns",
                        label(),
                        LogText.duration(CLOSE_WAIT));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
