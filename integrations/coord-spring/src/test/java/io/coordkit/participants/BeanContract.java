package io.coordkit.participants;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.spring.ParticipantAutoConfiguration;
import io.coordkit.spring.Participants;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.StepContext;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataAccessException;

/** The participant contract for a bean. All tests of a class share the pool and the manager. */
@SuppressWarnings("NullAway.Init") // start, before all tests
abstract class BeanContract extends ParticipantContract {
    private final Database database;
    private AnnotationConfigApplicationContext application;
    private volatile Consumer<BranchCall> beforeTry = call -> {};

    BeanContract(Database database) {
        this.database = database;
    }

    /** The beans below the participant. */
    record Database(GenericApplicationContext beans, HikariDataSource pool, Library.Writes writes) {
        static Database onPostgreSql(Library library) throws Exception {
            return open(
                    library,
                    Servers.shared().postgreSql().createDatabase(name(library)) + "&options=-c%20deadlock_timeout=20ms",
                    "COLLATE \"C\"",
                    "CREATE PROCEDURE commit_early() LANGUAGE plpgsql AS 'BEGIN COMMIT; END'");
        }

        static Database onMariaDb(Library library) throws Exception {
            return open(
                    library,
                    Servers.shared().mariaDb().createDatabase(name(library)),
                    "COLLATE utf8mb4_bin",
                    "CREATE PROCEDURE commit_early() COMMIT");
        }

        private static String name(Library library) {
            return "beans_" + library.name().toLowerCase(Locale.ROOT);
        }

        private static Database open(Library library, String url, String binary, String procedure) throws Exception {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(12);
            Tables tables = new Tables(pool);
            tables.create(binary);
            tables.database().execute(procedure);
            GenericApplicationContext beans = new GenericApplicationContext();
            beans.registerBean(DataSource.class, () -> pool);
            Library.Writes writes = library.register(beans, pool);
            beans.refresh();
            return new Database(beans, pool, writes);
        }

        Tables tables() {
            return new Tables(pool);
        }
    }

    @Participant(name = "stock")
    class Stock {
        @OnTry
        byte[] reserve(String request, StepContext step) throws SQLException {
            if (request.startsWith(REFUSE)) {
                throw new RefusedException(request.substring(REFUSE.length()));
            }
            beforeTry.accept(step.call());
            count(step.call(), 1);
            effect(step);
            return nextResult();
        }

        @OnConfirm
        void sell(StepContext step, String request, byte[] result) throws SQLException {
            receivedResult(result);
            effect(step);
        }

        @OnCancel
        void giveBack(String request, byte[] result, StepContext step) throws SQLException {
            receivedResult(result);
            count(step.call(), -1);
            effect(step);
        }

        /** Branches lock the two rows in different orders, so they deadlock. */
        private void count(BranchCall call, int change) {
            int first = call.branch().hashCode() & 1;
            database.writes().counter().add(first, change);
            database.writes().counter().add(1 - first, change);
        }

        private void effect(StepContext step) throws SQLException {
            database.writes().effect().accept(step.call());
            EarlyCommit how = mustCommitEarly();
            if (how != EarlyCommit.NONE) {
                database.writes().flush().run();
                try (Statement statement = step.connection().createStatement()) {
                    statement.execute(how == EarlyCommit.STATEMENT ? "COMMIT" : "CALL commit_early()");
                }
            }
            if (mustFail()) {
                throw new IllegalStateException("business fails, as asked");
            }
        }
    }

    @Override
    protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        application = new AnnotationConfigApplicationContext();
        application.setParent(database.beans());
        TestPropertyValues.of("coordkit.participants.logs.home.url=app:log", "coordkit.participants.reservation-ttl=1s")
                .applyTo(application);
        application.registerBean("log", InquiryEndpoint.class, () -> inquiries);
        application.registerBean(Stock.class, Stock::new);
        application.register(CoordkitAutoConfiguration.class, ParticipantAutoConfiguration.class);
        application.refresh();
        return stock();
    }

    private BranchEndpoint stock() {
        return application.getBean(Participants.class).endpoint("stock");
    }

    /** The next test's participant has the same name, and would ask about the open reservations. */
    @AfterEach
    void forget() {
        application.close();
        database.tables().database().update("DELETE FROM coordkit_tcc_guard");
    }

    @Override
    protected int effects(String gid, String branch, Operation operation) {
        return database.tables().effects(gid, branch, operation);
    }

    /** At REPEATABLE READ, MariaDB would also lock the gap before the row. */
    @Override
    protected Runnable lock(String gid, String branch) {
        Handle other = Jdbi.open(database.pool());
        other.setTransactionIsolationLevel(TransactionIsolationLevel.READ_COMMITTED);
        other.begin()
                .execute("UPDATE coordkit_tcc_guard SET seen = seen + 1 WHERE gid = ? AND branch = ?", gid, branch);
        return () -> other.rollback().close();
    }

    /** MariaDB rolls back the guard's row and continues in a new transaction. PostgreSQL rejects all that follows. */
    @Test
    void stepThatCatchesADeadlock_takesEffectOnce() {
        List<Calls> both = List.of(new Calls(stock(), "home"), new Calls(stock(), "home"));
        Set<String> haveOneRow = ConcurrentHashMap.newKeySet();
        AtomicInteger caught = new AtomicInteger();
        beforeTry = call -> {
            if (!haveOneRow.contains(call.gid())) {
                int first = call.gid().equals(both.get(0).gid()) ? 0 : 1;
                database.tables().add(first, 1);
                haveOneRow.add(call.gid());
                Patiently.await("both steps have a row", Duration.ofMinutes(1), () -> haveOneRow.size() == 2);
                try {
                    database.tables().add(1 - first, 1);
                } catch (DataAccessException e) {
                    caught.incrementAndGet();
                }
            }
        };
        both.stream()
                .map(calls -> calls.begin(TRY).exceptionally(failure -> Calls.DONE))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(caught).hasValue(1);
        for (Calls calls : both) {
            assertThat(calls.call(TRY)).isEqualTo(Calls.DONE);
            assertThat(effects(calls.gid(), "1", TRY)).isOne();
        }
    }

    @Test
    void commitInAStep_isRefused_orLeavesItsBranchInDoubt() {
        beforeTry = call -> {
            database.tables().write(call);
            database.writes()
                    .unseen()
                    .orElse(database.tables().database()::execute)
                    .accept("COMMIT");
            throw new IllegalStateException("fails halfway");
        };
        Calls calls = new Calls(stock(), "home");
        if (database.writes().unseen().isEmpty()) {
            assertThat(calls.call(TRY)).asString().contains("refuses the statement");
            assertThat(effects(calls.gid(), "1", TRY)).isZero();
            return;
        }
        assertThatThrownBy(() -> calls.call(TRY)).hasMessageContaining("fails halfway");

        assertThat(Stream.of(TRY, CONFIRM, CANCEL).map(calls::call))
                .allMatch(reply ->
                        reply instanceof BranchReply.Refused refused && refused.code() == BranchReply.Code.HEURISTIC);
    }
}
