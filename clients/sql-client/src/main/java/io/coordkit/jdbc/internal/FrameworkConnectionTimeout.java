package io.coordkit.jdbc.internal;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.jdbc.internal.timeout.LimitedStatements;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the statement timeout on a connection that Spring or JTA has borrowed. Some statements bypass Coordkit
 * there. For those, the driver's network timeout ends the wait, and the driver closes the connection. Not thread-safe.
 */
public final class FrameworkConnectionTimeout extends LimitedStatements {
    private static final Logger log = LoggerFactory.getLogger(FrameworkConnectionTimeout.class);

    private final Duration limitBefore;
    private final SqlExecutor executor;
    private volatile Optional<Dialect.LateCancel> cancel = Optional.empty();
    private StatementSetting freshReads = StatementSetting.NONE;

    /** A cancel must not reach a connection that is back in its pool. The code may have lost another one. */
    private boolean isLost;

    private FrameworkConnectionTimeout(Connection connection, Dialect dialect, int millisBefore, SqlExecutor executor) {
        super(connection, dialect, Duration.ofMillis(executor.limits().millis(millisBefore)));
        this.limitBefore = Duration.ofMillis(millisBefore);
        this.executor = executor;
    }

    static FrameworkConnectionTimeout of(
            Connection connection, Dialect dialect, StatementSetting freshReads, SqlExecutor executor)
            throws SQLException {
        FrameworkConnectionTimeout adopted =
                new FrameworkConnectionTimeout(connection, dialect, connection.getNetworkTimeout(), executor);
        adopted.cancel = dialect.cancelAfterLoss(connection);
        adopted.waitForAnswers(adopted.answerLimit());
        if (!freshReads.equals(StatementSetting.NONE)) {
            adopted.execute(freshReads.set());
            adopted.freshReads = freshReads;
        }
        executor.connections().watchdog().watch(adopted);
        return adopted;
    }

    @Override
    protected boolean isSetBySource() {
        return !limitBefore.isZero();
    }

    /** Call this before the framework commits. */
    public void beforeCommit() {
        if (!dialect().mayCancelCommit()) {
            beginCommit();
            cancel = Optional.empty();
        }
    }

    /**
     * If the driver has stopped waiting for a statement, ends that statement on the server where possible.
     *
     * @throws SQLTimeoutException in that case. It names the limit
     */
    public void explainTimeout(Exception failure) throws SQLTimeoutException {
        boolean isTimeout = SqlFailureKind.of(failure) == SqlFailureKind.LOST_CONNECTION
                && Causes.chain(failure).anyMatch(SocketTimeoutException.class::isInstance);
        if (isTimeout && isLost) {
            try {
                cancelAfterLoss(answerLimit());
            } catch (SQLException e) {
                failure.addSuppressed(e);
            }
            throw new SQLTimeoutException(
                    "no answer within " + answerLimit().toMillis()
                            + " ms, so the connection was closed. Look for locked rows. For more time, raise"
                            + " the socketTimeout of the pool",
                    "08006",
                    failure);
        }
    }

    private void cancelAfterLoss(Duration age) throws SQLException {
        Optional<Dialect.LateCancel> allowed = cancel;
        if (allowed.isPresent()) {
            executor.once(other -> {
                allowed.get().run(other, age);
                return true;
            });
        }
    }

    @Override
    protected void cancelAndClose(Threads threads) {
        super.cancelAndClose(threads);
        threads.start("coordkit-sql-cancel", () -> {
            try {
                cancelAfterLoss(Duration.ZERO);
            } catch (SQLException e) {
                log.debug("The statement of an aborted connection could not be ended on the server", e);
            }
        });
    }

    /** Restores the connection's own limit and settings. */
    public void restore() {
        reset(freshReads);
        executor.connections().watchdog().forget(this);
        try {
            waitForAnswers(limitBefore);
        } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
            isLost = true;
            log.debug("The time limit of a connection could not be restored", e);
        }
    }
}
