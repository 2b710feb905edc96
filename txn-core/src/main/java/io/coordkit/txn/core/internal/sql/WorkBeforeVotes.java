package io.coordkit.txn.core.internal.sql;

import io.coordkit.txn.spi.TransactionalLog;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Local work after which branches vote. {@link LocalWorkAttempt} runs the two parts separately, so that the votes also
 * follow the framework's delayed writes. Any other log calls {@link #run}.
 */
public record WorkBeforeVotes(TransactionalLog.Work work, LastVotes votes) implements TransactionalLog.Work {
    @Override
    public void run(Connection connection) throws SQLException {
        work.run(connection);
        votes.collect();
    }
}
