package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.LogLocation;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the {@link LogLocation} of a log in a database. A restart or a failover changes it, so it is read again in the
 * background while transactions use it. No transaction waits for that, and an idle coordinator sends nothing.
 * Thread-safe.
 */
final class LogLocator {
    private static final Logger log = LoggerFactory.getLogger(LogLocator.class);
    private static final Duration READ_EVERY = Duration.ofSeconds(5);

    private final SqlLogAccess tables;
    private final CoordinatorRuntime runtime;
    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile Optional<LocatedLog> known = Optional.empty();
    private volatile long lastRead;

    LogLocator(SqlLogAccess tables, CoordinatorRuntime runtime) {
        this.tables = tables;
        this.runtime = runtime;
        this.lastRead = runtime.nanoTime();
    }

    /** Empty if the log's database has not answered, or cannot commit a branch together with a decision. */
    Optional<LocatedLog> located() {
        if (runtime.since(lastRead).compareTo(READ_EVERY) > 0 && isReading.compareAndSet(false, true)) {
            runtime.threads().onLogThread(this::read);
        }
        return known;
    }

    /** Asks the database, and waits for its answer as long as for any answer of the log. */
    void readNow() {
        try {
            var _ = runtime.threads().askLog(this::read);
        } catch (TxnException e) {
            log.debug("The log has not said yet where it is", e);
        }
    }

    private Optional<LocatedLog> read() {
        try {
            known = tables.location().map(location -> new LocatedLog(location, tables, runtime));
        } catch (TxnException e) {
            log.debug("The log has not said where it is, so all branches are prepared for now", e);
            known = Optional.empty();
        } finally {
            lastRead = runtime.nanoTime();
            isReading.set(false);
        }
        return known;
    }
}
