package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.internal.database.ResourceName;
import io.coordkit.txn.twophase.internal.database.XaDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;

/** A new database with the table {@code item}, and a transaction log. Closes what a test has opened on them. */
public final class TestShop implements AutoCloseable {
    public static final Duration MAX_WAIT = Duration.ofSeconds(20);

    public enum Kind {
        H2,
        MARIADB,
        POSTGRESQL
    }

    private final String name = "shop_" + UUID.randomUUID().toString().replace("-", "");
    private final String url;
    private final JdbcConnectionPool logDatabase =
            JdbcConnectionPool.create("jdbc:h2:mem:log_" + name + ";WRITE_DELAY=0", "sa", "");
    private final TxnLog log = SqlTxnLog.using(logDatabase);
    private final Deque<Runnable> closing = new ArrayDeque<>(List.of(logDatabase::dispose));

    public TestShop(Kind kind) {
        this(database -> switch (kind) {
            case H2 -> Servers.shared().h2().createDatabase(database);
            case MARIADB -> Servers.shared().mariaDb().createDatabase(database);
            case POSTGRESQL -> Servers.shared().postgreSql().createDatabase(database);
        });
    }

    /** @param createDatabase creates the database of that name, and returns its URL */
    public TestShop(UnaryOperator<String> createDatabase) {
        url = createDatabase.apply(name);
        execute("CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
    }

    /** The name of the database. No other test uses names that begin with it. */
    public String name() {
        return name;
    }

    public String url() {
        return url;
    }

    public XADataSource source() {
        return XaSources.of(url);
    }

    public TxnLog log() {
        return log;
    }

    public void execute(String... statements) {
        Jdbi.create(url).useHandle(db -> List.of(statements).forEach(db::execute));
    }

    public List<String> query(String sql) {
        return Jdbi.create(url)
                .withHandle(db -> db.select(sql).mapTo(String.class).list());
    }

    /** The query that lists the prepared branches of a server. */
    String listPrepared() {
        return url.startsWith("jdbc:postgresql:") ? "SELECT gid FROM pg_prepared_xacts" : "XA RECOVER";
    }

    public List<String> items() {
        return query("SELECT id FROM item ORDER BY id");
    }

    /** A coordinator that knows the database as "shop". */
    public TwoPhaseCoordinator.Builder builder(XaDatabase database, boolean onePhase) {
        TwoPhaseCoordinator.Builder builder =
                TwoPhaseCoordinator.builder().log(log).lease(MAX_WAIT).database(database);
        return onePhase ? builder.onePhase() : builder;
    }

    public TwoPhase coordinator(XADataSource source, boolean onePhase) {
        return open(builder(XaDatabase.of("shop", source), onePhase));
    }

    public TwoPhase open(TwoPhaseCoordinator.Builder builder) {
        TwoPhase coordinator = builder.open();
        closing.push(coordinator::close);
        return coordinator;
    }

    /** A participant whose log never decides. */
    public static XaParticipant.Builder<byte[]> participant(XaDatabase database, XaParticipant.Work<byte[]> work) {
        return XaParticipant.on(database, work, bytes -> bytes)
                .asks("home", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()));
    }

    public XaParticipant<byte[]> open(XaParticipant.Builder<byte[]> builder) {
        XaParticipant<byte[]> participant = builder.open();
        closing.push(participant::close);
        return participant;
    }

    public static <T> Outcome<T> run(TwoPhase coordinator, String gid, TwoPhaseBody<T> body)
            throws InterruptedException {
        return coordinator.begin(gid).timeout(MAX_WAIT).awaitPhase2(MAX_WAIT).run(body);
    }

    /**
     * Asserts that a transaction with these statements is aborted. On a stalled machine, a short timeout may pass
     * in the body. The transaction is then rolled back too, but its run throws the body's failure.
     */
    public static void assertAborted(TwoPhase coordinator, Duration timeout, String... statements)
            throws InterruptedException {
        AtomicBoolean hasWritten = new AtomicBoolean();
        long began = System.nanoTime();
        try {
            Outcome<String> outcome = coordinator.begin("one").timeout(timeout).run(tx -> {
                write(tx, statements);
                hasWritten.set(true);
                return "done";
            });
            assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        } catch (TxnException e) {
            if (hasWritten.get() || System.nanoTime() - began < timeout.toNanos()) {
                throw e;
            }
        }
    }

    /** Runs statements in the transaction, and returns "done". */
    public static String write(TwoPhaseTransaction tx, String... statements) throws SQLException {
        try (Statement statement = tx.connection("shop").createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
        return "done";
    }

    /** Returns the ID that marks the branches of a log's coordinators in the connection's database. */
    public static String owner(Connection connection, String logIdentity) throws SQLException {
        Statements sql = Statements.on(connection);
        QualifiedTable table = TableCatalog.of(sql, Optional.empty()).ensure(sql, ResourceName.TABLE, XaDatabase.class);
        XaDialect server = XaDialect.of(sql, XaDatabase.of("unused", new JdbcDataSource()));
        return ResourceName.in(sql, server, table, logIdentity).owner(sql);
    }

    public static String insert(String id) {
        return "INSERT INTO item VALUES ('" + id + "')";
    }

    public static BranchReply call(BranchEndpoint participant, String gid, Operation operation) {
        return call(participant, gid, operation, Instant.now().plus(MAX_WAIT));
    }

    public static BranchReply call(BranchEndpoint participant, String gid, Operation operation, Instant deadline) {
        return participant
                .call(callOf(gid, operation, 1, deadline))
                .toCompletableFuture()
                .join();
    }

    public static BranchCall callOf(String gid, Operation operation, int attempt, Instant deadline) {
        TxnOrigin origin = new TxnOrigin("home", "dead/1", 1, deadline);
        return new BranchCall(gid, "1", "shop", operation, attempt, origin, Payload.of(new byte[1]), "");
    }

    @Override
    public void close() {
        closing.forEach(Runnable::run);
    }
}
