package io.coordkit.txn.core.internal.sql;

import io.coordkit.txn.spi.TransactionalLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Local work that the coordinator passes to the log on the caller's thread.
 *
 * @param limit how long the caller may wait for the log's database
 */
public record CallerWork(TransactionalLog.Work work, Duration limit) implements TransactionalLog.Work {
    @Override
    public void run(Connection connection) throws SQLException {
        work.run(connection);
    }
}
