package io.coordkit.jdbc.internal.xa;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.sql.DatabaseStartFailure;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements.Call;
import io.coordkit.jdbc.internal.pool.KnownPool;
import io.coordkit.jdbc.internal.source.UnsupportedSetups;
import io.coordkit.jdbc.internal.timeout.StatementWatchdog;
import io.coordkit.sql.JdbcUrl;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.function.Consumer;
import javax.sql.XADataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens XA connections to one database. The data source is only called on this connector's threads, so it never sees the
 * tenant of a caller. Create the connector on the thread that opens the coordinator or participant. Thread-safe.
 */
public final class XaConnector {
    private static final Logger log = LoggerFactory.getLogger(XaConnector.class);

    private final String database;
    private final XADataSource source;
    private final Duration answerLimit;
    private final Threads threads = Threads.ofOpener();
    private final StatementWatchdog watchdog = new StatementWatchdog(threads);
    private final SwitchoverWatch switchover;
    private volatile StatementSetting ownWrites = StatementSetting.NONE;

    /**
     * Does not connect yet.
     *
     * @param database the name of the database in messages
     * @param answerLimit the limit for opening a connection, and for an answer unless the data source sets one
     */
    public XaConnector(String database, XADataSource source, Duration answerLimit) {
        this.database = database;
        this.source = source;
        this.answerLimit = answerLimit;
        this.switchover = new SwitchoverWatch(database);
    }

    /** Work on one connection. */
    @FunctionalInterface
    public interface Work<T> {
        T run(XaSession session) throws SQLException;
    }

    /**
     * Checks the data source and the driver, and runs the work of the start on a connection of its own.
     *
     * @throws SQLException also if all this takes longer than the limit for one answer
     * @throws io.coordkit.ConfigurationException if the database is unsuitable
     */
    public <T> T start(Work<T> work) throws SQLException {
        return bounded(
                answerLimit,
                () -> {
                    try (XaSession session = openFirst()) {
                        check(session);
                        return work.run(forOwnStatements(session));
                    }
                },
                late -> {});
    }

    private XaSession openFirst() throws SQLException {
        try {
            return XaSession.open(source, answerLimit, watchdog);
        } catch (SQLException | RuntimeException | LinkageError e) {
            if (!DatabaseStartFailure.isUnsupported(e)) {
                throw e;
            }
            throw new ConfigurationException(
                    "Database '" + database + "' cannot be used: its data source "
                            + source.getClass().getName()
                            + " gives no XA connections: " + SqlFailureKind.reason(e) + ". Use the driver's own"
                            + " XADataSource, such as MysqlXADataSource. Coordkit pools its connections",
                    e);
        }
    }

    private void check(XaSession session) throws SQLException {
        String url = String.valueOf(session.connection().getMetaData().getURL());
        if (!session.sourceHasLimit()
                && FreshXaSource.poolOf(source).isEmpty()
                && session.dialect().timeoutUnit(url).isPresent()) {
            log.warn(
                    "The data source of database '{}' has no socketTimeout. If its server accepts connections but does"
                            + " not answer, threads that open a connection wait without limit. Set socketTimeout and"
                            + " connectTimeout",
                    database);
        }
        requireNoRowLimit(session);
        UnsupportedSetups.check(session, JdbcUrl.place(url));
        ownWrites = session.dialect().traits(session).ownWrites();
    }

    /** Connector/J lists the prepared branches with a statement of its own, whose limit Coordkit cannot lift. */
    private void requireNoRowLimit(XaSession session) throws SQLException {
        try (Statement statement = session.connection().createStatement()) {
            if (statement.getMaxRows() > 0) {
                throw new ConfigurationException("The data source of database '" + database + "' has maxRows="
                        + statement.getMaxRows() + ". Recovery would see only that many prepared branches of the"
                        + " server, so others could keep their rows locked. Remove maxRows");
            }
        }
    }

    /**
     * Opens a connection that runs only Coordkit's own statements.
     *
     * @throws SQLException if no connection can be opened within the limit
     */
    XaSession connect() throws SQLException {
        return bounded(answerLimit, () -> open(this::forOwnStatements), XaSession::close);
    }

    private XaSession forOwnStatements(XaSession session) throws SQLException {
        session.runsNoBranches();
        if (!ownWrites.equals(StatementSetting.NONE)) {
            session.execute(ownWrites.set());
        }
        return session;
    }

    /** Opens a connection and sets it up, within this time and within the limit for one answer. */
    <C extends XaPool.Member> C connect(Duration timeLeft, Work<C> setUp) throws SQLException {
        return bounded(
                timeLeft.compareTo(answerLimit) < 0 ? timeLeft : answerLimit,
                () -> open(setUp),
                late -> late.session().close());
    }

    private <T> T open(Work<T> setUp) throws SQLException {
        XaSession session = XaSession.open(source, answerLimit, watchdog);
        try {
            return setUp.run(session);
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    private <T> T bounded(Duration limit, Call<T> call, Consumer<T> late) throws SQLException {
        try {
            return BoundedCall.ask(task -> threads.start("coordkit-xa-connect-" + database, task), limit, call, late);
        } catch (SQLException e) {
            throw KnownPool.ifFull(source, e).orElse(e);
        }
    }

    SwitchoverWatch switchover() {
        return switchover;
    }

    String database() {
        return database;
    }
}
