package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.logging.Throttle;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a branch keep its row locks until the decision. At the prepare, MySQL drops the locks of a branch that has
 * changed nothing. The client cannot recognize such a branch, because an update to the same values counts a row too. So
 * the branch inserts a row with a random key, and deletes it again. Thread-safe.
 */
final class MarkerRow {
    private static final Logger log = LoggerFactory.getLogger(MarkerRow.class);

    private final String database;
    private final QualifiedTable table;
    private final Throttle warnings = new Throttle(Duration.ofHours(1), System::nanoTime);

    /** Whether the latest branch could delete its row. An account that may only insert would leave rows behind. */
    private volatile boolean mayDelete;

    MarkerRow(String database, QualifiedTable table) {
        this.database = database;
        this.table = table;
    }

    /** The message quotes nothing from the database, so it may be sent to callers. */
    static final class DeniedException extends XAException {
        private static final long serialVersionUID = 1L;

        private DeniedException(SQLException cause) {
            super("its account may not write the marker row that keeps its locks. Grant SELECT, INSERT and DELETE on "
                    + ResourceName.TABLE + ". If the branch needs no locks, call readOnly(...) on the transaction");
            errorCode = XA_RBROLLBACK;
            initCause(cause);
        }
    }

    /**
     * Writes nothing in a read-only server or schema, where the application cannot change the locked rows either. After
     * an exception, the branch must not commit.
     */
    void write(Statements branch) throws SQLException, DeniedException {
        String key = "lock " + UUID.randomUUID();
        try {
            if (!mayDelete) {
                branch.update(
                        "DELETE FROM " + table + " WHERE 1 = 0 AND home = ?", key); // sql_safe_updates needs a key
            }
            branch.update("INSERT INTO " + table + " (home, name) VALUES (?, '')", key);
        } catch (SQLException e) {
            switch (SqlFailureKind.of(e)) {
                case READ_ONLY -> warn(e);
                case NO_RIGHT -> throw new DeniedException(e);
                default -> throw e;
            }
            return;
        }
        boolean isDeleted = false;
        try {
            isDeleted = branch.update("DELETE FROM " + table + " WHERE home = ?", key) == 1;
        } finally {
            mayDelete = isDeleted;
        }
    }

    private void warn(SQLException refusal) {
        if (warnings.tryPass()) {
            log.warn(
                    "Database '{}': if a branch only locks rows, MySQL frees them before the local work and the"
                            + " participants have run. Coordkit cannot prevent that, because table {} is read-only: {}."
                            + " Use a database that accepts writes. If the branch needs no locks, call readOnly(...) on"
                            + " the transaction",
                    database,
                    table.shown(),
                    SqlFailureKind.reason(refusal));
        }
    }
}
