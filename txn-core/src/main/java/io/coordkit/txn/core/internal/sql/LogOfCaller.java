package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.runner.CallerTransactions;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** The log's table, as the connection of a caller's transaction sees it. Only for the caller's thread. */
public final class LogOfCaller {
    private final CallerTransactions transactions;
    private final LogTable table;
    private final Connection connection;

    private LogOfCaller(SqlLogAccess log, Connection connection) {
        this.transactions =
                new CallerTransactions(log.database().runner(), log.table().dialect());
        this.table = log.table();
        this.connection = connection;
    }

    /** Returns the transaction to join. Of those of several managers, that is the one on the log's data source. */
    public static ThreadTransaction choose(ThreadTransaction innermost, SqlLogAccess log) {
        return innermost instanceof OwnTransaction
                ? innermost
                : ThreadTransaction.on(log.database().client().source())
                        .filter(open -> !open.isReadOnly() && !(open instanceof OwnTransaction))
                        .orElse(innermost);
    }

    /** Empty if the transaction is in another database. It may use another pool than the log does. */
    public static Optional<LogOfCaller> in(ThreadTransaction caller, SqlLogAccess log) {
        SqlClient client = log.database().client();
        Connection connection = caller.onlyConnection()
                .or(() -> caller.connection(client.source()))
                .orElse(null);
        try {
            return connection != null && client.sameDatabase().isReachedBy(connection)
                    ? Optional.of(new LogOfCaller(log, connection))
                    : Optional.empty();
        } catch (SQLException e) {
            throw new TxnException(
                    "The connection of the caller's transaction has failed: " + SqlFailureKind.reason(e)
                            + ". No participant was called, so run the caller's transaction again when the database answers",
                    e);
        }
    }

    /** Returns false after the deadline, or if the gid is decided. Waits for another transaction that is deciding it. */
    public boolean insert(TxnRecord commit, TxnFacts facts) throws SQLException {
        return transactions.store(
                connection, "Transaction '" + commit.gid() + "'", sql -> table.insertForCaller(sql, commit, facts));
    }

    /** Reads an entry without starting the caller's snapshot. */
    public Optional<TxnRecord> lock(String gid) throws SQLException {
        return transactions.store(connection, "Transaction '" + gid + "'", sql -> table.lock(sql, gid));
    }

    /** Runs local work, which cannot end the caller's transaction. */
    public void run(String gid, TransactionalLog.Work work) throws SQLException {
        var _ = transactions.join(
                connection,
                gid,
                local -> local.lend(lent -> {
                    work.run(lent);
                    return true;
                }));
    }
}
