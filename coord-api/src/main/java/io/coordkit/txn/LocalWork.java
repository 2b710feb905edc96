package io.coordkit.txn;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The local work of a distributed transaction: the caller's writes to the database that contains the transaction log.
 * For example, a shop inserts its order row here. These writes commit in the same database transaction as the commit
 * decision. So the order exists only if the distributed transaction is committed.
 *
 * <p>The work runs on the caller's thread, with its tenant, user and trace. It does not join a database transaction
 * that the caller has open. If a routing data source gives this thread a connection to another database than the log's,
 * the transaction is aborted.
 *
 * <p>In some cases, the work runs on a thread of the coordinator instead, without the caller's tenant and user.
 * Examples are a log in the files of an embedded H2, and the setting {@code own-writes-as-caller=false}. See
 * {@code docs/reference/your-code.md}.
 *
 * <p>A statement is cancelled if it takes one minute. If the log's data source has a timeout of its own, that timeout
 * applies instead. On MySQL, this is {@code socketTimeout} in the URL.
 *
 * <p>An interrupt of the caller's thread can abort the work while it waits for a connection. On a virtual thread, an
 * interrupt can also abort a statement.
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
