package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.WatchedConnection;
import io.coordkit.jdbc.internal.SameDatabase;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * A connection that the application's code uses beside its transaction. If both are in one database, its writes only
 * seem to be a part of that transaction. So a check runs before them. Not thread-safe.
 */
final class OtherConnection {
    private final Statements own;
    private final Connection other;
    private final Runnable beforeWrite;

    /** Is asked at the first write, because a lazy router chooses its database late. */
    private boolean isElsewhere;

    private OtherConnection(Statements own, Connection other, Runnable beforeWrite) {
        this.own = own;
        this.other = other;
        this.beforeWrite = beforeWrite;
    }

    static Connection watched(Statements own, Connection other, Runnable beforeWrite) {
        return WatchedConnection.of(other, new OtherConnection(own, other, beforeWrite)::check);
    }

    private void check(String sql) throws SQLException {
        // A transaction-aware data source returns the transaction's own connection.
        if (!isElsewhere
                && UserSql.mayWrite(sql, own.connection())
                && LocalTransaction.of(other).isEmpty()) {
            isElsewhere = !SameDatabase.isSharedBy(own, other);
            if (!isElsewhere) {
                beforeWrite.run();
            }
        }
    }
}
