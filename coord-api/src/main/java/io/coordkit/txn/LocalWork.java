package io.coordkit.txn;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The caller's own writes in the database that contains the coordinator's log. These writes and the decision about the
 * transaction are committed together, or the writes are rolled back.
 *
 * <p>The work runs on the caller's thread, with its tenant, user and trace, but in a transaction of its own. It is refused
 * if the data source leads the caller to another database than the log's. It runs on a thread of the coordinator if the log
 * is in files of embedded H2, or if {@code own-writes-as-caller} is false. See {@code docs/reference/your-code.md}.
 *
 * <p>A statement is cancelled if it takes one minute. If the log's data source has a time limit of its own,
 * that limit applies instead. On MySQL, this is {@code socketTimeout} in the URL.
 *
 * @param <T> what the transaction's body returned
 */
@FunctionalInterface
public interface LocalWork<T> {
    /**
     * Does the work on a connection with an open database transaction. The coordinator commits this transaction or
     * rolls it back, and closes the connection. Do not run statements that commit by themselves, such as DDL on MySQL.
     * Do not use the connection after this method has returned.
     *
     * @param value what the transaction's body returned
     */
    void run(Connection connection, T value) throws SQLException;
}
