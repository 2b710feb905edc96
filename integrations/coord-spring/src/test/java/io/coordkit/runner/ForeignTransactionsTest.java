package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.tx.LocalTxUtil;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.outbox.SqlOutbox;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Local work and inboxes inside a transaction of the caller that is not among Spring's resources. */
@CoordkitServers
@Tag("one-boot")
@Tag("extended")
class ForeignTransactionsTest {

    /** Returns the failure, or null if the order has committed. */
    private static @Nullable Throwable order(Tcc tcc, String gid, Inbox.Action writes) {
        return catchThrowable(() -> tcc.begin(gid)
                .timeout(Shop.MAX_WAIT)
                .run(tx -> "order", (connection, order) -> writes.run(connection))
                .orElseThrow());
    }

    private static DataSource dynamic(DataSource pool) {
        DynamicRoutingDataSource source = new DynamicRoutingDataSource(List.of());
        source.addDataSource("master", pool);
        return source;
    }

    private static List<String> changed(JdbcTemplate database) {
        return database.query("SELECT id FROM account WHERE effects > 0", (row, number) -> row.getString(1));
    }

    @Test
    void transactionOfAnOutboxInAnotherDatabase_isRejectedInLocalWork() {
        DataSource orders = new DriverManagerDataSource(Server.POSTGRESQL.create());
        DataSource messages = new DriverManagerDataSource(Server.POSTGRESQL.create());
        try (var context = SmallApplication.with(
                Shop.Listeners.class, "coordkit.tcc.log=app:orders", "coordkit.outbox.database=app:messages")) {
            context.registerBean("orders", DataSource.class, () -> orders);
            context.registerBean("messages", DataSource.class, () -> messages);
            context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(orders));
            context.refresh();
            Outbox outbox = context.getBean(Outbox.class);

            Throwable failure = order(context.getBean(Tcc.class), "order", _ -> outbox.inTransaction(_ -> 1));

            assertThat(failure).hasStackTraceContaining("would commit on its own");
        }
    }

    /** {@code @DSTransactional} makes the same calls to {@link LocalTxUtil}. */
    @ParameterizedTest
    @CsvSource({"JDBC, POSTGRESQL", "JDBC, MARIADB", "JPA, POSTGRESQL", "JPA_PREPARED, POSTGRESQL"})
    void rollbackOfAWrappersTransaction_erasesOnlyTheCallersWrites(Stack stack, Server server) throws Exception {
        try (Shop shop =
                new Shop(stack, server, server.create(), "", Map.of(), ForeignTransactionsTest::dynamic, any -> {})) {
            Tcc tcc = shop.kit.tcc();
            JdbcTemplate jdbc = new JdbcTemplate(shop.source);
            String plain = shop.account();
            String managed = shop.account();
            Throwable failure;
            String transaction = LocalTxUtil.startTransaction();
            try {
                jdbc.update(Shop.update(shop.account()));
                assertThat(order(tcc, plain, connection -> jdbc.update(Shop.update(plain))))
                        .isNull();
                failure = order(tcc, managed, connection -> shop.change(connection, managed));
                jdbc.update(Shop.update(shop.account()));
            } finally {
                LocalTxUtil.rollback(transaction);
            }

            assertThat(tcc.outcome(plain).map(status -> status.state().isCommit()))
                    .contains(true);
            assertThat(failure).isNull();
            assertThat(changed(shop.outside)).containsExactlyInAnyOrder(plain, managed);
        }
    }

    @ParameterizedTest
    @CsvSource({"JDBC, POSTGRESQL", "JPA, MARIADB"})
    void failedWorkOfAnInbox_isNotCommittedWithAWrappersTransaction(Stack stack, Server server) throws Exception {
        try (Shop shop =
                new Shop(stack, server, server.create(), "", Map.of(), ForeignTransactionsTest::dynamic, any -> {})) {
            Inbox inbox = shop.kit.outbox().inbox("orders");
            String before = shop.account();
            String repeated = shop.account();
            String transaction = LocalTxUtil.startTransaction();
            try {
                new JdbcTemplate(shop.source).update(Shop.update(before));
                Inbox.Action failing = connection -> {
                    shop.execute(connection, Shop.update(repeated));
                    throw new IllegalStateException("half done");
                };
                assertThat(catchThrowable(() -> inbox.once("order-1", failing))).hasMessage("half done");
            } finally {
                LocalTxUtil.commit(transaction);
            }

            assertThat(changed(shop.outside)).containsExactly(before);
            assertThat(inbox.once("order-1", connection -> shop.change(connection, repeated)))
                    .isTrue();
        }
    }

    @Test
    void failedWorkOnTheManagersConnection_preventsTheCommitOfAWrappersTransaction() throws Exception {
        Server server = Server.POSTGRESQL;
        try (Shop shop = new Shop(
                Stack.JPA_PREPARED,
                server,
                server.create(),
                "",
                Map.of(),
                ForeignTransactionsTest::dynamic,
                any -> {})) {
            Inbox inbox = shop.kit.outbox().inbox("orders");
            String account = shop.account();
            String transaction = LocalTxUtil.startTransaction();
            Throwable ofWork = catchThrowable(() -> inbox.once("order-1", connection -> {
                shop.execute(connection, Shop.update(account));
                throw new IllegalStateException("half done");
            }));
            Throwable ofCommit = catchThrowable(() -> LocalTxUtil.commit(transaction));

            assertThat(ofWork).hasMessage("half done");
            assertThat(changed(shop.outside)).isEmpty();
            assertThat(ofCommit).isNotNull();
            assertThat(inbox.once("order-1", connection -> shop.change(connection, account)))
                    .isTrue();
        }
    }

    @Test
    void jtaTransactionOfSpring_isJoinedOrRefused(@TempDir Path folder) throws Exception {
        System.setProperty("com.atomikos.icatch.log_base_dir", folder.toString());
        System.setProperty("com.atomikos.icatch.tm_unique_name", "shop");
        PGXADataSource database = new PGXADataSource();
        database.setUrl(Server.POSTGRESQL.create());
        AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
        pool.setUniqueResourceName("shop");
        pool.setXaDataSource(database);
        pool.setMaxPoolSize(10);
        pool.setLocalTransactionMode(true);
        UserTransactionManager atomikos = new UserTransactionManager();
        atomikos.init();
        try (var context = SmallApplication.with(
                Shop.Listeners.class, "coordkit.tcc.log=app:database", "coordkit.outbox.database=app:database")) {
            context.registerBean(DataSource.class, () -> pool);
            context.registerBean(JtaTransactionManager.class, () -> new JtaTransactionManager(atomikos, atomikos));
            context.refresh();
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            TransactionTemplate caller = new TransactionTemplate(context.getBean(JtaTransactionManager.class));
            caller.setTimeout((int) Shop.MAX_WAIT.toSeconds());
            String insert = "INSERT INTO account VALUES (?, 1)";

            for (String end : List.of("commit", "rollback")) {
                caller.executeWithoutResult(status -> {
                    jdbc.update(insert, "before " + end);
                    Inbox.Action writes = connection -> {
                        jdbc.update(insert, "order " + end);
                    };
                    assertThat(order(context.getBean(Tcc.class), end, writes)).isNull();
                    jdbc.update(insert, "after " + end);
                    if (end.equals("rollback")) {
                        status.setRollbackOnly();
                    }
                });
            }

            assertThat(changed(jdbc)).containsExactlyInAnyOrder("before commit", "order commit", "after commit");

            jdbc.update("DELETE FROM account");
            refusesJtaInsideWork(
                    context.getBean(Tcc.class), context.getBean(Outbox.class).inbox("inner"), caller, jdbc);
            readOnlyJtaStaysInsideWork(
                    context.getBean(Tcc.class), context.getBean(Outbox.class).inbox("reads"), caller, jdbc);
            refusesLocalTransactionInsideJta(context.getBean(Outbox.class), caller, jdbc);
            refusesJtaAlsoOnAPoolOutsideOfJta(caller);
        } finally {
            pool.close();
            atomikos.close();
        }
    }

    /** A query that enlisted the connection would commit the earlier writes. */
    private static void readOnlyJtaStaysInsideWork(
            Tcc tcc, Inbox inbox, TransactionTemplate writing, JdbcTemplate jdbc) {
        TransactionTemplate reading = new TransactionTemplate(Objects.requireNonNull(writing.getTransactionManager()));
        reading.setReadOnly(true);
        Inbox.Action work = connection -> {
            reading.executeWithoutResult(status -> assertThat(changed(jdbc)).isEmpty());
            jdbc.update("INSERT INTO account VALUES ('half', 1)");
            reading.executeWithoutResult(
                    status -> assertThat(jdbc.queryForList("SELECT id FROM account WHERE effects = ?", String.class, 1))
                            .containsExactly("half"));
        };
        Inbox.Action failing = connection -> {
            work.run(connection);
            throw new IllegalStateException("half done");
        };

        assertThat(order(tcc, "reads-and-fails", failing)).hasStackTraceContaining("half done");
        assertThat(catchThrowable(() -> inbox.once("order-1", failing))).hasMessage("half done");
        assertThat(changed(jdbc)).isEmpty();
        assertThat(order(tcc, "reads", work)).isNull();
        assertThat(changed(jdbc)).containsExactly("half");
        jdbc.update("DELETE FROM account");
        assertThat(catchThrowable(() -> inbox.once("order-1", work))).isNull();
        assertThat(changed(jdbc)).containsExactly("half");
        jdbc.update("DELETE FROM account");
    }

    private static void refusesJtaInsideWork(Tcc tcc, Inbox inbox, TransactionTemplate writing, JdbcTemplate jdbc) {
        Inbox.Action work = connection -> {
            jdbc.update("INSERT INTO account VALUES ('half', 1)");
            writing.executeWithoutResult(status -> jdbc.execute("SELECT 1"));
        };
        assertThat(order(tcc, "inner", work)).hasStackTraceContaining("not allowed");
        assertThat(catchThrowable(() -> inbox.once("order-1", work))).hasStackTraceContaining("not allowed");
        assertThat(order(tcc, "writes-elsewhere", connection -> writing.executeWithoutResult(status -> {})))
                .hasStackTraceContaining("outside of @Transactional");
        assertThat(changed(jdbc)).isEmpty();
    }

    private static void refusesLocalTransactionInsideJta(Outbox outbox, TransactionTemplate caller, JdbcTemplate jdbc) {
        Inbox inbox = outbox.inbox("orders");
        Inbox.Action work = connection -> jdbc.update("INSERT INTO account VALUES ('once', 1)");
        caller.executeWithoutResult(status -> {
            assertThat(catchThrowable(() -> inbox.once("order-1", work))).isNull();
            assertThat(catchThrowable(
                            () -> outbox.inTransaction(_ -> jdbc.update("INSERT INTO account VALUES ('in', 1)"))))
                    .isNull();
            status.setRollbackOnly();
        });
        TransactionTemplate reading = new TransactionTemplate(Objects.requireNonNull(caller.getTransactionManager()));
        reading.setReadOnly(true);
        reading.executeWithoutResult(_ -> assertThat(catchThrowable(() -> outbox.inTransaction(_ -> true)))
                .hasMessageContaining("call outside"));
        assertThat(changed(jdbc)).isEmpty();
        assertThat(catchThrowable(() -> inbox.once("order-1", work))).isNull();
        assertThat(changed(jdbc)).containsExactly("once");
    }

    private static void refusesJtaAlsoOnAPoolOutsideOfJta(TransactionTemplate jta) {
        try (Outbox local = SqlOutbox.builder(new DriverManagerDataSource(Server.POSTGRESQL.create()))
                .open()) {
            assertThat(catchThrowable(() -> local.inTransaction(connection -> jta.execute(status -> true))))
                    .hasMessageContaining("would commit on its own");
            jta.executeWithoutResult(status -> assertThat(catchThrowable(() -> local.inTransaction(connection -> true)))
                    .isNull());
        }
    }
}
