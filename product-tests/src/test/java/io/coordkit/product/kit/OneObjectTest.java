package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static io.coordkit.product.fixtures.Bookshop.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.Hold;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnException;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A service in one process, opened by {@link Coordkit#on}. */
class OneObjectTest {

    /** The confirm starts a saga, whose last step sends a message to an inbox. */
    private static CoordkitSetup chain(Bookshop shop) {
        CoordkitSetup setup = Coordkit.on(shop.pool).name("shop");
        Saga<String> shipment = Saga.named("shipment", 1, Codec.text())
                .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book))
                .then(SagaStep.<String>local(
                        "tell",
                        (step, book) ->
                                setup.kit().outbox().send(step.connection(), "mail", null, Codec.text(), book)));
        return setup.participant(
                        STOCK,
                        Bookshop.stock((step, book, reserved) ->
                                setup.kit().sagas().start(step.connection(), shipment, step.gid(), book)))
                .participant(PACKER, Bookshop.packer())
                .saga(shipment)
                .destination("mail", message -> {
                    String book = message.read(Codec.text());
                    setup.kit().inbox("mail").once(message.id(), connection -> note(connection, "mailed " + book));
                });
    }

    private static Outcome<String> sell(Coordkit kit, String gid, String book) throws InterruptedException {
        return kit.tcc().begin(gid).timeout(MAX_WAIT).run(tx -> tx.call(STOCK, book));
    }

    @ParameterizedTest
    @EnumSource
    void allParts_workOnOneDatabase_andOneCallWaitsForThem(Database kind) throws Exception {
        try (Bookshop shop = new Bookshop(kind);
                Coordkit kit = chain(shop).open();
                Hold hold = kit.locks().mutex("checkout").acquire(MAX_WAIT)) {
            assertThat(sell(kit, "order-" + kit.ids("order").next(), "atlas"))
                    .isEqualTo(new Outcome.Committed<>("order-1", "reserved atlas"));
            assertThat(sell(kit, "order-2", "none")).isInstanceOf(Outcome.Aborted.class);
            kit.awaitIdle(MAX_WAIT);

            hold.check();
            assertThat(shop.effects())
                    .containsExactlyInAnyOrder("reserved atlas", "sold atlas", "packed atlas", "mailed atlas");
        }
    }

    @Test
    void unusedParts_costNoTable_andOnlyASpareConnection() throws Exception {
        try (Bookshop shop = new Bookshop(Database.H2)) {
            ThreadGroup ofKit = new ThreadGroup("of-kit");
            try (Coordkit kit = Bookshop.openIn(ofKit, Coordkit.on(shop.pool))) {
                kit.awaitIdle(Duration.ZERO);
                Patiently.await(
                        "only the spare connection and its thread are left",
                        MAX_WAIT,
                        () -> ofKit.activeCount() == 1
                                && shop.pool.getHikariPoolMXBean().getActiveConnections() == 1);
                assertThat(shop.tablesOfCoordkit()).isEmpty();

                kit.locks().mutex("first").acquire(MAX_WAIT).close();

                assertThat(shop.tablesOfCoordkit()).isNotEmpty().allMatch(table -> table.startsWith("coordkit_lock"));
                assertThat(ofKit.activeCount())
                        .as("threads belong to the opener")
                        .isGreaterThan(1);
            }
        }
    }

    @Test
    void aKitWithoutDeclaredParts_startsWhileItsDatabaseIsDown() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:postgresql://127.0.0.1:" + FreePort.find() + "/shop");
            pool.setInitializationFailTimeout(-1);
            long start = System.nanoTime();

            Coordkit.on(pool).open().close();

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(10));
        }
    }

    @Test
    void aPartThatManyThreadsUseFirst_opensOnce() {
        try (Bookshop shop = new Bookshop(Database.H2);
                Coordkit kit = Coordkit.on(shop.pool).open()) {
            List<CompletableFuture<Object>> users = Stream.generate(() -> CompletableFuture.<Object>supplyAsync(
                            () -> kit.ids("order"), task -> new Thread(task).start()))
                    .limit(8)
                    .toList();

            assertThat(users.stream().map(CompletableFuture::join).distinct()).hasSize(1);
            assertThat(kit.idTags()).containsExactly("order");
        }
    }

    @Test
    void theStart_continuesUnfinishedWork_whichCanUseTheKit() throws Exception {
        try (Bookshop shop = new Bookshop(Database.POSTGRESQL)) {
            try (Coordkit broken = Coordkit.on(shop.pool)
                    .name("shop")
                    .participant(STOCK, Bookshop.stock((step, book, reserved) -> {
                        throw new SQLException("the shelf is stuck");
                    }))
                    .open()) {
                assertThat(sell(broken, "order-1", "atlas")).isInstanceOf(Outcome.Committed.class);
            }
            assertThat(shop.effects()).containsExactly("reserved atlas");

            try (Coordkit kit = chain(shop).open()) {
                Patiently.await("the mail", MAX_WAIT, () -> shop.effects().contains("mailed atlas"));
                kit.awaitIdle(MAX_WAIT);
            }
            assertThat(shop.effects()).hasSize(4).doesNotHaveDuplicates();
        }
    }

    @Test
    void close_waitsForADelivery_whichCanStillOpenAPart_andGetItsConfirm() throws Exception {
        try (Bookshop shop = new Bookshop(Database.H2)) {
            CountDownLatch running = new CountDownLatch(1);
            CompletableFuture<Long> id = new CompletableFuture<>();
            CoordkitSetup setup = Coordkit.on(shop.pool);
            Coordkit kit = setup.participant(STOCK, Bookshop.stock())
                    .destination("mail", message -> {
                        running.countDown();
                        Thread.sleep(200);
                        id.complete(setup.kit().ids("mail").next());
                        sell(setup.kit(), "order-1", "stamps");
                    })
                    .open();
            kit.outbox().inTransaction(connection -> kit.outbox().send(connection, "mail", null, new byte[0]));
            running.await();

            kit.close();

            assertThat(id).isCompletedWithValue(1L);
            assertThat(shop.effects()).contains("sold stamps");
            assertThatThrownBy(kit::locks).hasMessageContaining("closed");
            assertThat(shop.pool.getHikariPoolMXBean().getActiveConnections()).isZero();
        }
    }

    /** The usual waits for these three calls would add up to more than the deadline of the close. */
    @Test
    void close_refusesTheCommitsOfSlowCalls_alsoIfItsDeadlineIsUsedUp() throws Exception {
        CountDownLatch running = new CountDownLatch(3);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Runnable outlastClose = () -> {
            running.countDown();
            closed.join();
        };
        ExecutorService callers = Executors.newCachedThreadPool();
        try (Bookshop shop = new Bookshop(Database.H2)) {
            Coordkit kit = Coordkit.on(shop.pool)
                    .participant(STOCK, Bookshop.stock())
                    .destination("mail", message -> outlastClose.run())
                    .open();
            kit.outbox().inTransaction(connection -> kit.outbox().send(connection, "mail", null, new byte[0]));
            Future<?> order = callers.submit(() -> kit.tcc()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas"), (connection, reserved) -> {
                        note(connection, "ordered atlas");
                        outlastClose.run();
                    }));
            Future<?> job = callers.submit(() -> kit.outbox().inTransaction(connection -> {
                note(connection, "counted the books");
                outlastClose.run();
                return true;
            }));
            Patiently.await("all calls run", MAX_WAIT, () -> running.getCount() == 0);

            kit.close();
            closed.complete(true);

            Patiently.await("the calls end", MAX_WAIT, () -> order.isDone() && job.isDone());
            assertThat(shop.effects()).containsExactly("reserved atlas");
        } finally {
            closed.complete(true);
            callers.shutdown();
        }
    }

    @Test
    void awaitIdle_namesWhatIsOpen_withItsError() throws Exception {
        Saga<String> stuck = Saga.named("stuck", 1, Codec.text()).then(SagaStep.<String>local("wrap", (step, book) -> {
            throw new IOException("no paper");
        }));
        try (Bookshop shop = new Bookshop(Database.H2);
                Coordkit kit = Coordkit.on(shop.pool)
                        .participant(STOCK, Bookshop.stock((step, book, reserved) -> {
                            throw new SQLException("the shelf is stuck");
                        }))
                        .saga(stuck)
                        .destination("mail", message -> {
                            throw new IOException("no stamps");
                        })
                        .open()) {
            sell(kit, "order-1", "atlas").orElseThrow();
            kit.sagas().start(stuck, "parcel-1", "atlas");
            kit.outbox().inTransaction(connection -> {
                kit.outbox().send(connection, "mial", null, new byte[0]);
                return kit.outbox().send(connection, "mail", null, new byte[0]);
            });

            Patiently.await(
                    "the errors",
                    MAX_WAIT,
                    () -> Stream.of("is stuck", "no paper", "no stamps").allMatch(stillOpen(kit)::contains));
            assertThat(stillOpen(kit))
                    .contains("transaction 'order-1'", "participant 'stock'", "saga 'parcel-1'", "step 'wrap'")
                    .contains("1 message waits for the destination 'mial'. None has failed");
        }
    }

    private static String stillOpen(Coordkit kit) {
        return assertThatThrownBy(() -> kit.awaitIdle(Duration.ofMillis(50)))
                .isInstanceOf(TxnException.class)
                .actual()
                .toString();
    }

    @Test
    void twoPhaseCommit_keepsItsLogBesideThatOfTcc() throws Exception {
        try (Bookshop shop = new Bookshop(Database.H2);
                Bookshop other = new Bookshop(Database.H2);
                Coordkit kit = Coordkit.on(shop.pool)
                        .participant(STOCK, Bookshop.stock())
                        .set("coordkit.two-phase.databases.other.jdbc-url", other.pool.getJdbcUrl())
                        .open()) {
            sell(kit, "order-1", "atlas").orElseThrow();
            kit.twoPhase()
                    .begin("transfer-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> note(tx.connection("other"), "paid"))
                    .orElseThrow();
            kit.awaitIdle(MAX_WAIT);

            assertThat(other.effects()).containsExactly("paid");
            assertThat(shop.effects()).contains("sold atlas");
        }
    }
}
