package io.coordkit.txn.twophase;

import io.coordkit.internal.OldRows;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlErrors;
import io.coordkit.sql.SqlSchema;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * A participant's guard table. It has one row for each branch whose work is done, written in the same database
 * transaction as the work. So a repeated call does not do the work again. Thread-safe.
 */
class XaGuard {
    private static final String TABLE = "coordkit_xa_guard";

    private final OpenDatabase database;
    private final DatabaseKind dialect;

    XaGuard(OpenDatabase database, DatabaseKind dialect) {
        this.database = database;
        this.dialect = dialect;
    }

    /** Creates the table if it does not exist. */
    static XaGuard open(OpenDatabase database) throws SQLException {
        DatabaseKind dialect = database.ask(connection -> {
            SqlSchema.ensure(connection, TABLE, XaGuard.class);
            return DatabaseKind.of(connection);
        });
        return dialect == DatabaseKind.POSTGRESQL ? new PostgresXaGuard(database) : new XaGuard(database, dialect);
    }

    /**
     * Writes the branch's row in the same database transaction as the branch's work. If another transaction has written
     * the same row and is still prepared, waits until that transaction has ended.
     *
     * @return false if the branch has been committed before
     */
    final boolean isNew(Connection connection, BranchName name, Payload payload) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + TABLE
                + " (gid, branch, payload_hash, done_ms) SELECT ?, ?, ?, " + dialect.nowMillis() + " FROM "
                + oneRow(name, payload))) {
            insert.setString(1, name.gid());
            insert.setString(2, name.branch());
            insert.setString(3, payload.sha256());
            insert.executeUpdate();
            return true;
        } catch (SQLException e) {
            if (SqlErrors.isDuplicateKey(e)) {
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
    final boolean isDone(BranchName name) {
        return ask(name, connection -> payloadHash(connection, name)).isPresent();
    }

    /**
     * Whether an earlier call about this branch had another payload. The branch is prepared or committed in this
     * database.
     *
     * @throws TxnException if the database does not answer
     */
    final boolean hadAnotherPayload(BranchName name, Payload payload) {
        return ask(name, connection -> hadAnotherPayload(connection, name, payload));
    }

    boolean hadAnotherPayload(Connection connection, BranchName name, Payload payload) throws SQLException {
        // The row of a prepared branch is not committed yet.
        int usual = connection.getTransactionIsolation();
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
        try {
            return payloadHash(connection, name)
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

    static Optional<String> payloadHash(Connection connection, BranchName name) throws SQLException {
        try (PreparedStatement query =
                connection.prepareStatement("SELECT payload_hash FROM " + TABLE + " WHERE gid = ? AND branch = ?")) {
            query.setString(1, name.gid());
            query.setString(2, name.branch());
            try (ResultSet rows = query.executeQuery()) {
                return rows.next() ? Optional.of(rows.getString(1)) : Optional.empty();
            }
        }
    }

    /**
     * Deletes the rows of branches that were committed longer ago than the retention. Returns the number of deleted
     * rows.
     */
    final int purge(Duration retention) throws SQLException {
        OldRows rows = new OldRows(dialect, TABLE, "gid", "branch");
        return database.ask(connection ->
                rows.deleteAll(connection, "done_ms < " + dialect.nowMillis() + " - ?", retention.toMillis()));
    }
}
