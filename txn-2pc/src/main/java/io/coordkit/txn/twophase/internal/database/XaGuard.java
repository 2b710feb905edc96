package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A participant's guard table. It has one row for each branch whose work is done, written in the same database
 * transaction as the work. So a duplicate call does not do the work again. Thread-safe.
 */
public class XaGuard {
    private static final String TABLE = "coordkit_xa_guard";
    private static final String QUALIFIER = "qualifier";

    private final OpenDatabase database;
    private final QualifiedTable table;
    private final TableState found;
    private final boolean hasQualifier;

    XaGuard(OpenDatabase database, TableState found) {
        this.database = database;
        this.table = found.table();
        this.found = found;
        this.hasQualifier = found.has(QUALIFIER);
    }

    /**
     * Creates the table if it does not exist, and adds the column that earlier releases lack. It also opens without that
     * column, because nobody can alter the table until a participant has ended its prepared branches.
     */
    public static XaGuard open(OpenDatabase database) throws SQLException {
        return database.server().guard(database, database.table(TABLE));
    }

    /** Says why no row tells its log and participant, and what to do. Empty if the table is complete. */
    public final Optional<String> lack() {
        return found.lack(QUALIFIER);
    }

    /**
     * Writes the branch's row in the same database transaction as the branch's work. If another transaction has written
     * the same row and is still prepared, waits until that transaction has ended.
     *
     * @return false if the branch has been committed before
     */
    public final boolean isNew(Statements sql, BranchXid xid, Payload payload) throws SQLException {
        BranchName name = BranchName.of(xid);
        List<String> values = new ArrayList<>(List.of(name.gid(), name.branch(), payload.sha256()));
        if (hasQualifier) {
            values.add(xid.qualifier());
        }
        try {
            sql.update(
                    "INSERT INTO " + table + " (gid, branch, payload_hash, " + (hasQualifier ? "qualifier, " : "")
                            + "done_ms) SELECT " + Statements.marks(values) + ", "
                            + sql.dialect().nowMillis() + " FROM " + oneRow(name, payload),
                    values);
            return true;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.DUPLICATE_KEY) {
                return false;
            }
            throw e;
        }
    }

    /** Returns a table with one row, for the SELECT that calculates the values to insert. */
    String oneRow(BranchName name, Payload payload) {
        return "DUAL";
    }

    /**
     * Whether the branch has been committed in this database. Returns false if the branch's row has already been
     * purged.
     *
     * @throws TxnException if the database does not answer
     */
    public final boolean isDone(BranchName name) {
        return ask(name, sql -> payloadHash(sql, name)).isPresent();
    }

    /**
     * Returns the ID under which a branch with this gid and number was committed; empty if none is stored.
     *
     * @throws TxnException if the database does not answer
     */
    public final Optional<BranchXid> committed(BranchName name) {
        if (!hasQualifier) {
            return Optional.empty();
        }
        String query = "SELECT qualifier FROM " + table + " WHERE gid = ? AND branch = ? AND qualifier IS NOT NULL";
        return ask(name, sql -> sql.first(row -> row.getString(1), query, name.gid(), name.branch()))
                .flatMap(qualifier -> BranchXid.parse(name.gid(), qualifier));
    }

    /** Looks for a prepared branch first, because it may be committed in between. */
    public final Optional<BranchXid> preparedOrCommitted(BranchName name) {
        return database.findPrepared(name).or(() -> committed(name));
    }

    /**
     * Whether an earlier call about this branch had another payload. The branch is prepared or committed in this
     * database.
     *
     * @throws TxnException if the database does not answer
     */
    public final boolean hadAnotherPayload(BranchName name, Payload payload) {
        return ask(name, sql -> hadAnotherPayload(sql, name, payload));
    }

    boolean hadAnotherPayload(Statements sql, BranchName name, Payload payload) throws SQLException {
        // The row of a prepared branch is not committed yet.
        Connection connection = sql.connection();
        int usual = connection.getTransactionIsolation();
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
        try {
            return payloadHash(sql, name)
                    .filter(known -> !known.equals(payload.sha256()))
                    .isPresent();
        } finally {
            connection.setTransactionIsolation(usual);
        }
    }

    private <T> T ask(BranchName name, OpenDatabase.Question<T> question) {
        try {
            return database.ask(question);
        } catch (SQLException e) {
            throw new TxnException(
                    "Database '" + database.name() + "' did not answer whether " + name + " is" + " committed", e);
        }
    }

    final Optional<String> payloadHash(Statements sql, BranchName name) throws SQLException {
        String query = "SELECT payload_hash FROM " + table + " WHERE gid = ? AND branch = ?";
        return sql.first(row -> row.getString(1), query, name.gid(), name.branch());
    }

    /** Deletes a batch of the rows that are older than the retention, and returns their number. */
    public final int purge(Duration retention) {
        return database.askUnchecked(sql -> {
            String old = "done_ms < " + sql.dialect().nowMillis() + " - ?";
            return new OldRows(table, List.of("gid", "branch"), old, List.of(retention.toMillis()))
                    .oldestFirst("done_ms")
                    .deleteSome(sql, Purge.BATCH);
        });
    }
}
