package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.core.internal.LogLocation;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import java.time.Duration;

/** A log in a database, into which a branch could insert a decision. Thread-safe. */
public final class LocatedLog {
    private final LogLocation location;
    private final SqlLogAccess tables;
    private final CoordinatorRuntime runtime;

    LocatedLog(LogLocation location, SqlLogAccess tables, CoordinatorRuntime runtime) {
        this.location = location;
        this.tables = tables;
        this.runtime = runtime;
    }

    /** Where the log was a few seconds ago. */
    public LogLocation location() {
        return location;
    }

    /** The length of this coordinator's lease on the log. */
    public Duration lease() {
        return runtime.membership().leaseLength();
    }

    /**
     * Whether a session on the log's MySQL server holds this named lock.
     *
     * @throws io.coordkit.txn.TxnException if the log has not answered in time
     */
    public boolean seesNamedLock(String name, Duration maxWait) {
        return runtime.threads().askLog(() -> tables.seesNamedLock(name), maxWait);
    }

    SqlLogAccess tables() {
        return tables;
    }
}
