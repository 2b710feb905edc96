package io.coordkit.txn;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The local work of a distributed transaction: the caller's writes to the database that contains the transaction log.
 * For example, a shop inserts its order row here. These writes commit in the same database transaction as the commit
 * decision. So the order exists only if the distributed transaction is committed.
 *
 * <p>The work runs on the caller's thread, with its tenant, user and trace. If a routing data source gives this thread a connection to another database than the log's,
 * the transaction is aborted.
 *
 * <p>If TCC {@linkplain Tcc.TccCall#run(Tcc.TccBody) joins the caller's transaction}, the work runs once, on that
 * transaction's connection, and the rest of this page does not apply. Otherwise it has a transaction of its own.
 *
 * <p>If you wrap your pool, the work gets only a connection that the wrapper has given to the caller's thread. If the pool
 * gives none until the transaction's deadline, the transaction is aborted, and {@code run} throws a {@link TxnException}.
 *
 * <p>With the setting {@code own-writes-as-caller=false}, the work runs on a thread of the coordinator instead, without
 * the caller's tenant and user.
 *
 * <p>A statement is cancelled if it takes one minute. If the log's data source has a timeout of its own, that timeout
 * applies instead. On MySQL, this is {@code socketTimeout} in the URL.
 *
 * <p>An interrupt of the caller's thread can abort the work while it waits for a connection. On a virtual thread, an
 * interrupt can also abort a statement.
 *
 * <h2>Timeouts and threads</h2>
 *
 * <p>The work may overrun the transaction's deadline by {@code coordkit.tcc.log-timeout}. If it then still waits for
 * the database, Coordkit aborts the connection, and the outcome is {@code Unknown}. Coordkit cannot interrupt other
 * waits, such as an HTTP call. An interrupt of the caller can also give {@code Unknown}. The work and the decision
 * still commit atomically.
 *
 * <p>The work also runs on a coordinator's thread if the log is your own {@code TransactionalLog}, or if a pool without a
 * wrapper leads to the files of an embedded H2, or takes part in JTA without {@code Jta.dataSource}.
 *
 * <h2>If a wrapper shares the caller's transaction</h2>
 *
 * <p>Coordkit can suspend only JTA transactions, those of Spring, and in Spring those of {@code @DSTransactional}. With
 * any other framework, write only through the connection that this function gets.
 *
 * <p>Some pool wrappers return the connection of the open transaction every time. The caller's rollback could then erase
 * the decision, so the work is rejected. Call {@code run} outside of that transaction.
 *
 * <p>If you wrap your pool, and use neither the Spring starter nor JTA, turn auto-commit on in the pool. Otherwise
 * Coordkit borrows a second connection each time, to learn whether the wrapper shares the first.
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
