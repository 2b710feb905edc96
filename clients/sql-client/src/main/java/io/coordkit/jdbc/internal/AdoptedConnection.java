package io.coordkit.jdbc.internal;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time limit on a connection that a framework has borrowed. Some statements bypass Coordkit there. The driver stops
 * waiting for those at the limit, and closes the connection. Not thread-safe.
 */
public final class AdoptedConnection extends LimitedStatements {
    private static final Logger log = LoggerFactory.getLogger(AdoptedConnection.class);

    private final Duration limitBefore;
    private final StatementWatchdog watchdog;
    private Optional<Dialect.LateCancel> cancel = Optional.empty();
    private StatementSetting freshReads = StatementSetting.NONE;

    /** A cancel must not reach a connection that is back in its pool. The code may have lost another one. */
    private boolean isLost;

    private AdoptedConnection(
            Connection connection,
            Dialect dialect,
            StatementTimeouts limits,
            int millisBefore,
            StatementWatchdog watchdog) {
        super(connection, dialect, Duration.ofMillis(limits.millis(millisBefore)));
        this.limitBefore = Duration.ofMillis(millisBefore);
        this.watchdog = watchdog;
    }

    static AdoptedConnection of(
            Connection connection,
            Dialect dialect,
            StatementSetting freshReads,
            StatementTimeouts limits,
            StatementWatchdog watchdog)
            throws SQLException {
        AdoptedConnection adopted =
                new AdoptedConnection(connection, dialect, limits, connection.getNetworkTimeout(), watchdog);
        adopted.cancel = dialect.cancelAfterLoss(connection);
        adopted.waitForAnswers(adopted.answerLimit());
        if (!freshReads.equals(StatementSetting.NONE)) {
            adopted.execute(freshReads.set());
            adopted.freshReads = freshReads;
        }
        watchdog.watch(adopted);
        return adopted;
    }

    @Override
    boolean isSetBySource() {
        return !limitBefore.isZero();
    }

    /**
     * If the driver has stopped waiting for a statement, ends that statement on the server where possible.
     *
     * @throws SQLTimeoutException in that case. It names the limit
     */
    public void explainTimeout(Exception failure, SqlExecutor executor) throws SQLTimeoutException {
        boolean isTimeout = SqlFailureKind.of(failure) == SqlFailureKind.LOST_CONNECTION
                && Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(SocketTimeoutException.class::isInstance);
        if (isTimeout && isLost) {
            try {
                cancelAfterLoss(executor, answerLimit());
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

    private void cancelAfterLoss(SqlExecutor executor, Duration age) throws SQLException {
        if (cancel.isPresent()) {
            executor.once(other -> {
                cancel.get().run(other, age);
                return true;
            });
        }
    }

    @Override
    void abort(Threads threads, SqlExecutor executor) {
        super.abort(threads, executor);
        threads.start("coordkit-sql-cancel", () -> {
            try {
                cancelAfterLoss(executor, Duration.ZERO);
            } catch (SQLException e) {
                log.debug("The statement of an aborted connection could not be ended on the server", e);
            }
        });
    }

    /** Restores the connection's own limit and settings. */
    public void restore() {
        reset(freshReads);
        watchdog.forget(this);
        try {
            waitForAnswers(limitBefore);
        } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
            isLost = true;
            log.debug("The time limit of a connection could not be restored", e);
        }
    }
}
