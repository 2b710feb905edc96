package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The two databases, the log and the coordinators for the rules of {@link TwoPhaseContract}. */
public abstract class TwoPhaseFixture {
    static final Duration SECOND = Duration.ofSeconds(1);
    static final Duration MAX_WAIT = SECOND.multipliedBy(20);

    /**
     * Coordinators keep this lease although the machine pauses. Otherwise their own scans would abort transactions that
     * are being decided. They look for the transactions of others after each third of it.
     */
    static final Duration LEASE = SECOND.multipliedBy(15);

    private static final int LOOKS = 6;

    final String gid = "gid-" + UUID.randomUUID();
    final List<AutoCloseable> opened = new ArrayList<>();
    private final JdbcConnectionPool embedded = JdbcConnectionPool.create(
            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "sa", "");
    /** How often coordinators have asked for a connection to the orders. Each scan for branches in doubt does so. */
    private final AtomicInteger looks = new AtomicInteger();

    XaDatabase orders = XaDatabase.of("orders", new JdbcDataSource());
    XaDatabase stock = orders;
    DataSource logDatabase = embedded;

    @SuppressWarnings("NullAway.Init") // it may need the orders
    TxnLog log;

    /** A new, empty database. */
    abstract XADataSource database();

    /** Is called after the two databases are created. */
    DataSource databaseOfLog() {
        return embedded;
    }

    /** True if branches that keep their locks prepare only after the participants have voted. */
    boolean preparesAfterParticipants() {
        return false;
    }

    /** False if the branch in the orders commits with the decision. */
    boolean preparesOrders() {
        return true;
    }

    /** Whether the database rejects writes of a read-only transaction. */
    abstract boolean refusesWrites();

    /** A statement that takes seconds; longer than all timeouts if the server can end it. */
    abstract String sleep(XADataSource database) throws SQLException;

    /** The end of a query that locks rows in a read-only transaction; empty if the database rejects that. */
    String readersLock() {
        return refusesWrites() ? " LOCK IN SHARE MODE" : " FOR UPDATE";
    }

    /** The database as coordinators see it. */
    XADataSource asSeen(XADataSource database) {
        return database;
    }

    XaDatabase asSeen(XaDatabase database) {
        XADataSource seen = asSeen(database.source());
        XADataSource source = database.name().equals("orders") ? WatchedSource.of(seen, looks::incrementAndGet) : seen;
        return XaDatabase.of(database.name(), source)
                .withMaxConnections(database.maxConnections())
                .withPatience(database.patience());
    }

    /** Waits until the coordinators have scanned the orders often enough to react. */
    void awaitLooks() {
        int before = looks.get();
        await("the orders are looked through", () -> looks.get() >= before + LOOKS);
    }

    @BeforeEach
    void prepare() throws SQLException {
        orders = XaDatabase.of("orders", database());
        stock = XaDatabase.of("stock", database());
        for (XaDatabase each : List.of(orders, stock)) {
            withConnection(each, connection -> execute(connection, "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)"));
        }
        logDatabase = databaseOfLog();
        log = SqlTxnLog.using(logDatabase);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        embedded.dispose();
    }

    /** A question to a connection. */
    @FunctionalInterface
    interface Question {
        void ask(Connection connection) throws SQLException;
    }

    static void withConnection(XaDatabase database, Question question) throws SQLException {
        XAConnection physical = database.source().getXAConnection();
        try {
            question.ask(physical.getConnection());
        } finally {
            physical.close();
        }
    }

    public static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static List<String> items(XaDatabase database) {
        List<String> items = new ArrayList<>();
        try {
            withConnection(database, connection -> {
                try (Statement statement = connection.createStatement();
                        var rows = statement.executeQuery("SELECT id FROM item ORDER BY id")) {
                    while (rows.next()) {
                        items.add(rows.getString(1));
                    }
                }
            });
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return items;
    }

    TwoPhaseCoordinator.Builder builder(String name) {
        return TwoPhaseCoordinator.builder()
                .log(log)
                .name(name)
                .lease(LEASE)
                .scanEvery(Duration.ofMillis(100))
                .database(asSeen(orders))
                .database(asSeen(stock));
    }

    TwoPhaseCoordinator open(TwoPhaseCoordinator.Builder builder) {
        TwoPhaseCoordinator coordinator = builder.open();
        opened.add(0, coordinator);
        return coordinator;
    }

    TwoPhase coordinator() {
        return open(builder("first"));
    }

    /** The log's identity, as databases store it. */
    String identity() {
        return StoredLogId.of(log, "test/1");
    }

    static void insert(TwoPhaseTransaction tx, String resource, String id) throws SQLException {
        execute(tx.connection(resource), "INSERT INTO item VALUES ('" + id + "')");
    }

    static String both(TwoPhaseTransaction tx) throws SQLException {
        insert(tx, "orders", "a");
        insert(tx, "stock", "b");
        insert(tx, "orders", "c");
        return "done";
    }

    static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, MAX_WAIT, condition);
    }

    boolean isFinished(TwoPhase coordinator) {
        return coordinator
                .outcome(gid)
                .filter(status -> status.state().isFinished())
                .isPresent();
    }

    /** Only this test's branches: others may share the server. */
    List<Xid> prepared(XaDatabase database) {
        try {
            XAConnection physical = database.source().getXAConnection();
            try {
                return Stream.of(physical.getXAResource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                        .filter(xid ->
                                new String(xid.getGlobalTransactionId(), StandardCharsets.US_ASCII).startsWith(gid))
                        .toList();
            } finally {
                physical.close();
            }
        } catch (SQLException | XAException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Opens a connection to the orders in advance, because that can take longer than a short timeout. */
    static void connect(TwoPhase coordinator) throws InterruptedException {
        assertThat(coordinator
                        .begin("connect")
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            execute(tx.connection("orders"), "SELECT 1");
                            return "connected";
                        }))
                .isInstanceOf(Outcome.Committed.class);
    }

    XaBranch begin(OpenDatabase database, String item) throws SQLException {
        XaBranch branch = database.begin(
                connection -> BranchXid.of(gid, "1", log.now(), connection, item.length(), "default", "first/1"),
                false);
        execute(branch.lent(), "INSERT INTO item VALUES ('" + item + "')");
        return branch;
    }

    /** Leaves a branch prepared, like a coordinator that dies. Its connection can stay open. */
    BranchXid leavePrepared(XaDatabase database, String coordinator, Instant deadline, boolean open) throws Exception {
        return leavePrepared(database, coordinator, deadline, open, "INSERT INTO item VALUES ('left')");
    }

    BranchXid leavePrepared(XaDatabase database, String coordinator, Instant deadline, boolean open, String work)
            throws Exception {
        OpenDatabase zombie = OpenDatabase.open(database, identity());
        opened.add(zombie); // otherwise its connection might be closed when it is garbage-collected
        XaBranch branch = zombie.begin(
                connection -> BranchXid.of(gid, "1", deadline, connection, 1, "default", coordinator), false);
        execute(branch.lent(), work);
        branch.end();
        branch.prepare();
        if (!open) {
            zombie.close();
        }
        return branch.xid();
    }

    public static long number(Connection connection) throws SQLException {
        String query = switch (Dialect.of(connection).kind()) {
            case H2 -> "SELECT SESSION_ID()";
            case MYSQL -> "SELECT CONNECTION_ID()";
            case POSTGRESQL -> "SELECT pg_backend_pid()";
        };
        try (Statement statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    /** May cut connections when a branch is committed. */
    TwoPhase inOnePhase(FragileProcess process) {
        XaDatabase fragile = XaDatabase.of("orders", process.around(orders.source(), () -> {}));
        return open(TwoPhaseCoordinator.builder()
                .log(log)
                .name("one-phase")
                .lease(LEASE)
                .scanEvery(Duration.ofMillis(100))
                .database(fragile)
                .database(stock)
                .onePhase());
    }

    static XADataSource downWhile(AtomicBoolean down, XADataSource source) {
        return WatchedSource.of(source, () -> {
            if (down.get()) {
                throw new SQLException("nobody listens there");
            }
        });
    }
}
