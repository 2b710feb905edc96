package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_MANDATORY;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.SagaRun;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowingConsumer;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The rules of {@code docs/contributors/user-code.md}, each for one {@link Cell}. */
final class Rules {
    /** The limit for a statement in the shop of {@link #slowStatement}. */
    static final Duration LIMIT = Duration.ofSeconds(4);

    private Rules() {}

    static void firstCall(Cell cell) {
        AtomicInteger runs = new AtomicInteger();
        cell.assertCommits(1, connection -> {
            runs.incrementAndGet();
            if (cell.shop().stack.hasJta()) {
                assertThat(JtaApplication.REGISTRY.getTransactionKey()).isNotNull();
            } else if (cell.hasSpring()) {
                cell.shop().template(PROPAGATION_MANDATORY).executeWithoutResult(status -> {});
            }
        });
        assertThat(runs).hasValue(1);
    }

    static void changeWithoutSave(Cell cell) {
        cell.assertCommits(1, connection -> {
            if (cell.shop().stack == Stack.JPA_PREPARED) {
                assertThat(cell.shop().entities().getProperties()).containsKey("prepared");
            }
        });
        cell.another().assertFails("no paper", connection -> {
            if (cell.shop().stack.hasJpa()) {
                cell.shop().entities().flush();
            }
            throw new SQLException("no paper");
        });
    }

    static void listeners(Cell cell) {
        Shop shop = cell.shop();
        CompletableFuture<Boolean> hasSeenCommit = new CompletableFuture<>();
        Runnable after = () -> hasSeenCommit.complete(cell.place().hasRow(shop, cell.id()));
        if (cell.hasSpring()) {
            cell.assertCommits(
                    2,
                    connection -> shop.context()
                            .publishEvent(new Shop.Sold(() -> shop.change(connection, cell.id()), () -> {
                                new JdbcTemplate(shop.pool).execute("SELECT 1");
                                shop.template(PROPAGATION_REQUIRES_NEW).executeWithoutResult(status -> after.run());
                            })));
            cell.another()
                    .assertFails(
                            "no paper",
                            connection -> shop.context().publishEvent(new Shop.Sold(Rules::fail, () -> {})));
            cell.another()
                    .assertCommits(
                            1,
                            connection -> TransactionSynchronizationManager.registerSynchronization(
                                    new TransactionSynchronization() {
                                        @Override
                                        public void afterCommit() {
                                            fail();
                                        }
                                    }));
        } else if (shop.stack.hasJta()) {
            cell.assertCommits(2, connection -> JtaApplication.listen(() -> shop.change(connection, cell.id()), after));
            cell.another().assertFails("no paper", connection -> JtaApplication.listen(Rules::fail, () -> {}));
            cell.another().assertCommits(1, connection -> JtaApplication.listen(() -> {}, Rules::fail));
        } else {
            shop.kit.outbox().deliverTo("after-" + cell.id(), message -> after.run());
            cell.assertCommits(
                    1, connection -> shop.kit.outbox().send(connection, "after-" + cell.id(), null, new byte[0]));
        }
        assertThat(hasSeenCommit).succeedsWithin(Shop.MAX_WAIT).isEqualTo(true);
    }

    private static void fail() {
        throw new IllegalStateException("no paper");
    }

    static void caughtDeadlock(Cell cell) {
        Shop shop = cell.shop();
        AtomicInteger runs = new AtomicInteger();
        AtomicBoolean isCaught = new AtomicBoolean();
        Throwable failure = cell.call(connection -> {
            if (runs.incrementAndGet() == 1) {
                isCaught.set(loseDeadlock(shop, connection));
            }
            shop.change(connection, cell.id());
        });
        assertThat(isCaught).isTrue();
        cell.assertEffects(failure == null ? 2 : 0);
        assertThat(runs).hasValue(failure == null ? 2 : 1);
        if (!shop.stack.hasOwnConnection()) {
            assertThat(failure).isNull();
        }
    }

    /** Returns whether it has caught the exception of a real deadlock. */
    static boolean loseDeadlock(Shop shop, Connection connection) throws SQLException {
        return loseDeadlock(shop, sql -> shop.execute(connection, sql));
    }

    static boolean loseDeadlock(Shop shop, ThrowingConsumer<String> loser) throws SQLException {
        String mine = shop.account();
        String theirs = shop.account();
        loser.accept(Shop.update(mine));
        try (Connection other = shop.lock(theirs);
                Statement statement = other.createStatement()) {
            statement.execute(shop.server.winDeadlock());
            CompletableFuture<?> winner = Cell.async(() -> statement.execute(Shop.update(mine)));
            Patiently.await("the other transaction waits", Shop.MAX_WAIT, () -> shop.isAwaited(mine));
            Throwable caught = catchThrowable(() -> loser.accept(Shop.update(theirs)));
            winner.join();
            return SqlFailureKind.of(caught) == SqlFailureKind.CONFLICT;
        }
    }

    static void caughtSqlError(Cell cell) {
        Shop shop = cell.shop();
        Throwable failure = cell.call(connection -> assertThatThrownBy(
                () -> shop.execute(connection, "INSERT INTO account VALUES ('" + cell.id() + "', 0)")));
        boolean survives = shop.server == Server.MARIADB && !shop.stack.hasJpa();
        assertThat(failure == null).as("success, but was %s", failure).isEqualTo(survives);
        cell.assertEffects(survives ? 1 : 0);
    }

    static void rollbackOnly(Cell cell) {
        cell.assertFails(
                "rollback-only",
                connection -> assertThatThrownBy(
                        () -> cell.shop().kit.inbox("inner").once(connection, cell.id(), same -> fail())));
        if (cell.shop().stack.hasJta()) {
            cell.another().assertFails("rollback-only", connection -> JtaApplication.REGISTRY.setRollbackOnly());
        }
        if (cell.hasSpring()) {
            cell.another()
                    .assertFails(
                            "rollback-only",
                            connection -> cell.shop()
                                    .template(PROPAGATION_REQUIRED)
                                    .executeWithoutResult(TransactionStatus::setRollbackOnly));
        }
    }

    static void foreignTransaction(Cell cell) {
        Shop shop = cell.shop();
        JdbcTemplate invoices = new JdbcTemplate(shop.otherDatabase);
        TransactionTemplate other = new TransactionTemplate(shop.otherManager);
        Runnable write = () -> invoices.update("INSERT INTO invoice VALUES (?)", cell.id());
        boolean joinsCaller = cell.place() == Place.OWN_WRITES || cell.place() == Place.LOCAL_STEP;
        other.executeWithoutResult(status -> {
            if (joinsCaller) {
                assertThat(cell.call(connection -> {})).hasMessageContaining("in that transaction's database");
                cell.assertEffects(0);
            } else {
                cell.assertCommits(1, connection -> {});
            }
            if (cell.hasSpring() && !joinsCaller) {
                cell.another()
                        .assertFails(
                                "transaction manager", connection -> other.executeWithoutResult(same -> write.run()));
            }
            write.run();
            assertThat(invoices.queryForList("SELECT id FROM invoice WHERE id = ?", cell.id()))
                    .hasSize(1);
            status.setRollbackOnly();
        });
        assertThat(invoices.queryForList("SELECT id FROM invoice WHERE id = ?", cell.id()))
                .isEmpty();
        if (shop.stack.hasJta() && !joinsCaller && cell.place() != Place.ONCE && cell.place() != Place.IN_TRANSACTION) {
            Cell outer = cell.another();
            JtaApplication.inTransaction(() -> {
                shop.entities().find(Account.class, outer.id()).effects++;
                cell.another().assertCommits(1, connection -> {});
                shop.entities().flush();
                JtaApplication.REGISTRY.setRollbackOnly();
            });
            outer.assertEffects(0);
        }
        other.setReadOnly(true);
        cell.another()
                .assertCommits(1, connection -> other.executeWithoutResult(status -> invoices.execute("SELECT 1")));
    }

    static void commitsAndEscapes(Cell cell) {
        Shop shop = cell.shop();
        cell.assertFails("commit is not allowed", Connection::commit);
        if (shop.stack.hasJta()) {
            cell.another()
                    .assertFails("do not commit", connection -> assertThatThrownBy(JtaApplication.MANAGER::commit));
        }
        cell.another().assertFails("refuses the statement", connection -> {
            if (shop.stack == Stack.JPA_PREPARED) {
                new JdbcTemplate(shop.pool).execute("COMMIT");
            } else if (shop.stack.hasJta()) {
                connection.prepareStatement("COMMIT").execute();
            } else {
                shop.execute(connection, "COMMIT");
            }
        });
        for (int propagation :
                cell.hasSpring() ? List.of(PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED) : List.<Integer>of()) {
            cell.another()
                    .assertFails(
                            "Let the method join",
                            connection -> shop.template(propagation).executeWithoutResult(status -> fail()));
        }
    }

    static void slowStatement(Cell cell) throws SQLException {
        Shop shop = cell.shop();
        String locked = shop.account();
        try (Connection forgotten = shop.lock(locked)) {
            long began = System.nanoTime();
            cell.assertFails("socketTimeout", connection -> shop.execute(connection, Shop.update(locked)));
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LIMIT.multipliedBy(5));

            Patiently.await("the end on the server", LIMIT.multipliedBy(5), () -> !shop.isAwaited(locked));
            forgotten.rollback();
        }
    }

    /** @param closed completes when the shop is closed, which begins when all cells have arrived */
    static void shutdown(Cell cell, CountDownLatch arrived, CompletableFuture<?> closed) throws SQLException {
        Shop shop = cell.shop();
        cell.script(connection -> {
            arrived.countDown();
            Patiently.await(
                    "the close",
                    Shop.MAX_WAIT,
                    () -> !WorkGate.ofStartedWork().orElseThrow().isOpen());
            shop.kit.outbox().send(connection, "later", null, new byte[0]);
            shop.kit.sagas().find(cell.id()).ifPresent(SagaRun::status);
            Runnable change = () -> shop.change(connection, cell.id());
            if (cell.hasSpring()) {
                shop.context().publishEvent(new Shop.Sold(change, () -> {}));
            } else if (shop.stack.hasJta()) {
                JtaApplication.listen(change, () -> {});
            } else {
                change.run();
            }
        });
        startByCoordkit(cell);
        closed.join();
        cell.assertEffects(2);
    }

    /** The pool stays open until the code has returned, so that only Coordkit can prevent the commit. */
    static void lateAfterShutdown(Cell cell, CountDownLatch arrived, CompletableFuture<?> closed) throws SQLException {
        String held = cell.shop().account();
        cell.script(connection -> {
            cell.shop().execute(connection, Shop.update(held));
            arrived.countDown();
            long began = System.nanoTime();
            while (catchThrowable(WorkGate::requireNotExpired) == null
                    && System.nanoTime() - began < Shop.MAX_WAIT.toNanos()) {
                Patiently.pause(began);
            }
        });
        cell.shop().heldAtClose.add(held);
        startByCoordkit(cell);
        closed.join();
        cell.assertEffects(0);
    }

    /** A close ends only the work that Coordkit has started. So a delivery makes the application's own calls. */
    private static void startByCoordkit(Cell cell) throws SQLException {
        Outbox outbox = cell.shop().kit.outbox();
        if (cell.place().isOwnCall()) {
            outbox.deliverTo("start-" + cell.id(), message -> cell.place().call(cell.shop(), cell.id()));
            outbox.inTransaction(connection -> outbox.send("start-" + cell.id(), null, new byte[0]));
        } else {
            var _ = Cell.async(() -> cell.place().call(cell.shop(), cell.id()));
        }
    }
}
