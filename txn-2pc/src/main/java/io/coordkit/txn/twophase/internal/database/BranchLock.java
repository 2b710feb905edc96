package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import javax.transaction.xa.XAException;

/**
 * Runs the XA calls of one branch one after the other. While the server has not answered a call, the next call waits for
 * 1 s and then fails. So a server that does not answer blocks only one thread. Thread-safe.
 */
final class BranchLock {
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final ReentrantLock lock = new ReentrantLock();

    /** The server has not answered an earlier call about the branch yet. */
    static final class BusyException extends XAException {
        private static final long serialVersionUID = 1L;

        BusyException() {
            super("it has not answered an earlier call about the branch yet");
            errorCode = XAException.XAER_RMFAIL;
        }
    }

    /** Turns all failures into an {@link XAException}. Some drivers report a lost connection by a runtime exception. */
    void run(XaSession.Calls calls) throws XAException {
        acquire();
        try {
            calls.run();
        } catch (SQLException | RuntimeException e) {
            throw XaErrors.failure(XAException.XAER_RMFAIL, String.valueOf(e), e);
        } finally {
            lock.unlock();
        }
    }

    private void acquire() throws BusyException {
        try {
            if (!lock.tryLock(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new BusyException();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BusyException();
        }
    }

    /** Whether an XA call is running. */
    boolean isBusy() {
        return lock.isLocked();
    }

    /** Waits for a running call. Returns false if that takes longer than 1 s. */
    boolean awaitFree() {
        try {
            acquire();
        } catch (BusyException e) {
            return false;
        }
        lock.unlock();
        return true;
    }
}
