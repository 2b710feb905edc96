package io.coordkit.txn.outbox;

import io.coordkit.CoordException;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.runner.CallerTransactions;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transactions of {@link Outbox#inTransaction} and of inboxes, and retries them after a conflict. Thread-safe.
 */
record OutboxTransactions(UserCodeRunner runner, CallerTransactions callers, WorkGate gate) {
    private static final SqlRetryPolicy REPEATS =
            new SqlRetryPolicy(Duration.ofSeconds(2), 5, OutboxTransactions::isConflict);

    OutboxTransactions(UserCodeRunner runner, Dialect dialect) {
        this(runner, new CallerTransactions(runner, dialect), WorkGate.forCallers("The outbox"));
    }

    <T extends @Nullable Object> T run(String name, UserCodeRunner.Work<T> work) throws SQLException {
        return gate.enter().run(() -> REPEATS.run(attempt -> attempt(name, work)));
    }

    private <T extends @Nullable Object> T attempt(String name, UserCodeRunner.Work<T> work) throws SQLException {
        Optional<Connection> ended = callers.takeEnded();
        if (ended.isPresent()) { // if each listener waited for a second connection, they could deadlock the pool
            return runner.on(ended.get()).run(name, work);
        }
        return runner.runForCaller(name, work);
    }

    /** Without a connection as its argument, {@code send} wraps the conflict. Other exceptions of Coordkit are final. */
    private static boolean isConflict(Exception failure) {
        boolean isFinal = failure instanceof CoordException
                && !(failure.getClass() == TxnException.class && failure.getCause() instanceof SQLException);
        return !isFinal && SqlFailureKind.of(failure) == SqlFailureKind.CONFLICT;
    }
}
