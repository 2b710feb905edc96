package io.coordkit.txn.saga;

import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.runner.CallerTransactions;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets a start, a signal or a cancellation join the transaction of its thread, and knows the sagas that such a
 * transaction has yet to commit. Thread-safe.
 */
final class JoinedCalls {
    private final SqlClient client;
    private final CallerTransactions transactions;

    /** Each saga as its transaction has last seen it. */
    private final Map<Key, SagaRow> uncommitted = new ConcurrentHashMap<>();

    /** Spring's transactions on two threads can be equal, if their manager is no bean. */
    private record Key(Thread thread, ThreadTransaction transaction, String id) {}

    /** Statements in the caller's transaction. */
    @FunctionalInterface
    interface Call<T> {
        T in(Connection transaction) throws SQLException;
    }

    JoinedCalls(SqlClient client, CallerTransactions transactions) {
        this.client = client;
        this.transactions = transactions;
    }

    /**
     * Runs the call in this thread's writing transaction, or else alone.
     *
     * @param what names the call at the beginning of messages
     */
    <T> T joinOr(String what, Call<T> call, Supplier<T> alone) {
        try {
            Optional<Connection> own = transactions.writing();
            Optional<Connection> joined = own.isPresent() ? own : ofOtherSource(what);
            return joined.isPresent() ? call.in(joined.get()) : alone.get();
        } catch (SQLException e) {
            throw failed(what, e);
        }
    }

    /**
     * A transaction of another pool may be in the same database. Otherwise the call would outlast a rollback. That is
     * right only in code that runs again after its rollback, such as a step, or a listener of Kafka in its transaction.
     */
    private Optional<Connection> ofOtherSource(String what) throws SQLException {
        Optional<ThreadTransaction> open = ThreadTransaction.writing();
        Optional<Connection> connection = open.flatMap(ThreadTransaction::onlyConnection);
        if (connection.isPresent() && client.sameDatabase().isReachedBy(connection.get())) {
            return connection;
        }
        boolean isOfSql = connection.isPresent() || open.orElse(null) instanceof OwnTransaction;
        if (isOfSql && !TransactionScope.isRetried()) {
            throw new IllegalStateException(what + " is rejected, because the data source of the sagas takes no part in"
                    + " this thread's transaction, so a rollback would not undo the call. Keep the sagas in that"
                    + " transaction's database and pass its connection, or make this call after the commit");
        }
        return Optional.empty();
    }

    /** Runs the call in this thread's transaction, and fails without one. */
    <T> T demand(String what, Call<T> call) {
        try {
            return call.in(transactions
                    .current()
                    .orElseThrow(() -> new IllegalStateException(what
                            + " is rejected, because this thread has no transaction on the data source of the sagas."
                            + " Begin one, or pass a connection. With JTA, give Coordkit"
                            + " Jta.dataSource(pool, transactionManager)")));
        } catch (SQLException e) {
            throw failed(what, e);
        }
    }

    private static TxnException failed(String what, SQLException failure) {
        return new TxnException(
                what + " could not be stored: " + SqlFailureKind.reason(failure) + ". Roll the transaction back",
                failure);
    }

    /** Call this when the connection has stored something for which the saga may wait. */
    void stored(Connection connection, SagaRow saga) {
        ofThread().filter(open -> open.owns(connection)).findFirst().ifPresent(open -> {
            Key key = new Key(Thread.currentThread(), open, saga.id());
            if (uncommitted.put(key, saga) == null) {
                open.afterEnd(() -> uncommitted.remove(key));
            }
        });
    }

    /** Returns the saga, if this thread's open transaction has started, signalled or cancelled it. */
    Optional<SagaRow> uncommitted(String id) {
        return uncommitted.isEmpty()
                ? Optional.empty()
                : ofThread()
                        .map(open -> uncommitted.get(new Key(Thread.currentThread(), open, id)))
                        .filter(Objects::nonNull)
                        .findFirst();
    }

    private Stream<ThreadTransaction> ofThread() {
        return Stream.concat(ThreadTransaction.current().stream(), ThreadTransaction.on(client.source()).stream());
    }
}
