package io.coordkit.testkit.txn;

import io.coordkit.txn.spi.TxnLog;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a test open a transaction log several times, although only one process may open that log. The contract tests do
 * this to imitate several processes. Each opening gets a view of the same log, which is closed when its last view is
 * closed. Thread-safe.
 */
public final class OneProcessLog {
    private final Supplier<TxnLog> opening;
    private @Nullable TxnLog open;
    private int users;

    /**
     * Creates an object that shares one log.
     *
     * @param opening opens the log. Each call must use the same store
     */
    public OneProcessLog(Supplier<TxnLog> opening) {
        this.opening = opening;
    }

    /** Returns the shared log for one more user, who must close it. */
    public synchronized TxnLog share() {
        users++;
        current();
        AtomicBoolean closed = new AtomicBoolean();
        return new DelegatingTxnLog(this::current) {
            @Override
            public void close() {
                if (!closed.getAndSet(true)) {
                    removeUser();
                }
            }
        };
    }

    private synchronized TxnLog current() {
        if (open == null) {
            open = opening.get();
        }
        return open;
    }

    private synchronized void removeUser() {
        users--;
        if (users == 0) {
            close();
        }
    }

    /** Closes the log and opens it again on the same store, for all its users. */
    public synchronized void restart() {
        close();
        current();
    }

    private void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
