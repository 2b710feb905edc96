package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.core.SqlTxnLog;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Two PostgreSQL databases for last-resource commit: "shop", which has the log, and "other". */
@Timeout(120)
abstract class LastResourceFixture {
    private final Deque<AutoCloseable> closing = new ArrayDeque<>();

    final TestShop shop = closeLater(new TestShop(this::createShop));
    final TestShop other = closeLater(new TestShop(TestShop.Kind.POSTGRESQL));
    final DecisionWatch decisions;

    LastResourceFixture() {
        SqlTxnLog.using(new UrlDataSource(shop.url())).close();
        decisions = new DecisionWatch(shop.url());
    }

    /** Returns the URL of a new database. This runs before the fields of a subclass are set. */
    String createShop(String name) {
        return Servers.shared().postgreSql().createDatabase(name);
    }

    final <T extends AutoCloseable> T closeLater(T resource) {
        closing.push(resource);
        return resource;
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (AutoCloseable each : closing) {
            each.close();
        }
    }

    /** The log connects directly, whatever way the branches take. */
    TwoPhaseCoordinator.Builder builder(XaDatabase withLog, XaDatabase withoutLog) {
        return TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(new UrlDataSource(shop.url())))
                .lease(MAX_WAIT)
                .database(withLog)
                .database(withoutLog);
    }

    TwoPhaseCoordinator.Builder builder(XaDatabase withLog) {
        return builder(withLog, XaDatabase.of("other", other.source()));
    }

    /** @param parameters are appended to the URL of the branches in the log's database */
    TwoPhaseCoordinator.Builder builder(String parameters) {
        return builder(XaDatabase.of("shop", XaSources.of(shop.url() + parameters)));
    }

    TwoPhase open(TwoPhaseCoordinator.Builder builder) {
        return closeLater(builder.open());
    }

    /** A new proxy to the shared server. */
    TcpProxy proxy() {
        return closeLater(TcpProxy.to(Servers.shared().postgreSql().port()));
    }

    /** The URL of a database on the shared server, at other addresses. */
    static String at(String addresses, TestShop database) {
        return database.url().replace(Servers.shared().postgreSql().address(), addresses);
    }

    /** Inserts the item into both databases, and then runs the statements in that of the log. */
    static TwoPhaseBody<String> both(String item, String... statements) {
        return tx -> {
            TwoPhaseFixture.insert(tx, "other", item);
            write(tx, insert(item));
            return write(tx, statements);
        };
    }

    static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, MAX_WAIT, condition);
    }

    static <T> Future<T> inBackground(Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        Thread thread = new Thread(result);
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    static boolean hasPrepared(TestShop database) {
        return !database.query("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()")
                .isEmpty();
    }

    /** Waits until a session in the log's database waits for this kind of lock. */
    void awaitWaitFor(String lock) {
        await(
                "a session waits for " + lock,
                () -> !shop.query("SELECT pid FROM pg_stat_activity WHERE datname = current_database()"
                                + " AND wait_event = '" + lock + "'")
                        .isEmpty());
    }

    /** Stops each commit between the insert of its row and its end, until the returned connection is closed. */
    Connection holdUncommittedRows() throws SQLException {
        shop.execute(
                "CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS"
                        + " 'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END'",
                "CREATE TRIGGER hold AFTER INSERT ON coordkit_txn_log FOR EACH ROW WHEN (NEW.state = 1)"
                        + " EXECUTE FUNCTION hold()");
        Connection holder = closeLater(DriverManager.getConnection(shop.url()));
        TwoPhaseFixture.execute(holder, "SELECT pg_advisory_lock(1)");
        return holder;
    }

    /** Lets the held request of a deciding commit pass, and waits until the server has begun to run it. */
    void deliverLateCommit(TcpProxy holding) {
        shop.execute(
                "CREATE SEQUENCE arrived", // a rollback does not undo its changes
                "CREATE FUNCTION arrive() RETURNS trigger LANGUAGE plpgsql AS"
                        + " 'BEGIN PERFORM nextval(''arrived''); RETURN NULL; END'",
                "CREATE TRIGGER arrive BEFORE INSERT ON coordkit_txn_log FOR EACH STATEMENT EXECUTE FUNCTION arrive()");
        holding.mend();
        await(
                "the commit arrives",
                () -> !shop.query("SELECT 1 FROM arrived WHERE is_called").isEmpty());
    }

    /** Waits until no branch has locks any more, and asserts that the item is in both databases or in neither. */
    void assertWritten(String item, boolean isWritten) {
        for (TestShop database : List.of(shop, other)) {
            await(
                    "all branches have ended",
                    () -> database.query("SELECT mode FROM pg_locks WHERE relation ="
                                    + " 'item'::regclass AND database = (SELECT oid FROM pg_database WHERE datname ="
                                    + " current_database())")
                            .isEmpty());
            assertThat(database.items().contains(item))
                    .as("whether %s is written %s the log", item, database.equals(shop) ? "beside" : "away from")
                    .isEqualTo(isWritten);
        }
    }

    void assertCommitted(Outcome<String> outcome, boolean isLastResource) {
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertWritten(outcome.gid(), true);
        assertThat(isLastResource ? decisions.byBranch() : decisions.byLog("shop"))
                .as("decisions that the %s has inserted", isLastResource ? "branch" : "log")
                .contains(outcome.gid());
    }
}
