package io.coordkit.product.pool;

import static io.coordkit.product.pool.PooledShop.MAX_WAIT;
import static io.coordkit.product.pool.PooledShop.NOTE;
import static io.coordkit.product.pool.PooledShop.STOCK;
import static io.coordkit.product.pool.PooledShop.TAKE;
import static io.coordkit.product.pool.PooledShop.WALLET;
import static io.coordkit.product.pool.PooledShop.execute;
import static io.coordkit.product.pool.PooledShop.order;
import static io.coordkit.product.pool.PooledShop.trying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.internal.admission.FairShares;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.lock.Hold;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.ServedDestinations;
import io.coordkit.product.pool.PooledShop.Access;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All components on a pool take the connections for the application's code from one budget. */
@Timeout(180)
@Tag("extended")
class OneBudgetTest {
    private static final int REQUESTS = 50;
    private static final Saga<String> PICK = saga("pick", connection -> execute(connection, TAKE));

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    private static Saga<String> saga(String name, PooledShop.Work work) {
        return Saga.named(name, 1, Codec.text())
                .then(SagaStep.<String>local("work", (step, input) -> work.run(step.connection())));
    }

    private static void start(Coordkit kit, Saga<String> saga, int count) {
        for (int i = 0; i < count; i++) {
            kit.sagas().start(saga, UUID.randomUUID().toString(), "book");
        }
    }

    private static void send(Coordkit kit, String destination, int count) throws SQLException {
        for (int i = 0; i < count; i++) {
            kit.outbox().inTransaction(connection -> kit.outbox().send(connection, destination, null, new byte[0]));
        }
    }

    private List<Future<String>> submit(int count, Callable<String> request) {
        return IntStream.range(0, count).mapToObj(i -> threads.submit(request)).toList();
    }

    private static CoordkitSetup withParticipants(CoordkitSetup setup) {
        return setup.name("shop")
                .participant(STOCK, trying(connection -> execute(connection, TAKE)))
                .participant(WALLET, trying(connection -> execute(connection, NOTE)));
    }

    /** Gives stalled calls the time to take further connections, and then uses the pool and another participant. */
    private static void assertOthersWork(PooledShop shop, Coordkit kit, int waiting) throws Exception {
        Patiently.await("calls wait for the row", MAX_WAIT, () -> shop.waitingForRow() >= waiting);
        Thread.sleep(FairShares.STALL.plusMillis(300).toMillis());
        shop.onPool(NOTE);
        order(kit, WALLET);
        assertThat(shop.notes()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"WRAPPED", "HIDDEN"})
    void participantAndSagaWaitForOneRow_otherWorkContinues(Access access) throws Exception {
        try (PooledShop shop = new PooledShop(10);
                Coordkit kit = withParticipants(Coordkit.on(shop.source(access)))
                        .set(
                                "coordkit.pool-size",
                                access == Access.HIDDEN ? "10" : "99") // a size that can be read wins
                        .saga(PICK)
                        .open();
                Connection job = shop.lockStock()) {
            List<Future<String>> orders = submit(8, () -> order(kit, STOCK));
            start(kit, PICK, 8);

            assertOthersWork(shop, kit, 6);
            assertThat(shop.waitingForRow()).isEqualTo(6);

            job.rollback();
            assertThat(orders).allSatisfy(order -> assertThat(order).succeedsWithin(MAX_WAIT));
        }
    }

    @Test
    void fiftyRequestsUseAllParts_whileARowIsLocked_andTheApplicationGetsConnections() throws Exception {
        try (PooledShop shop = new PooledShop(10);
                Coordkit kit = withParticipants(Coordkit.on(shop.pool))
                        .saga(PICK)
                        .destination("returns", message -> shop.onPool(TAKE))
                        .open();
                Connection job = shop.lockStock()) {
            CountDownLatch ordering = new CountDownLatch(REQUESTS);
            List<Future<String>> requests = submit(REQUESTS, () -> {
                try (Hold hold =
                        kit.locks().mutex("cart:" + kit.ids("cart").next()).acquire(MAX_WAIT)) {
                    start(kit, PICK, 1);
                    send(kit, "returns", 1);
                    hold.check();
                    ordering.countDown();
                    return order(kit, STOCK);
                }
            });
            assertThat(ordering.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

            assertOthersWork(shop, kit, 5);

            job.rollback();
            assertThat(requests).allSatisfy(request -> assertThat(request).succeedsWithin(MAX_WAIT));
            kit.awaitIdle(MAX_WAIT);
            assertThat(shop.number("SELECT n FROM stock")).isEqualTo(-3 * REQUESTS);
        }
    }

    /** Other orders fill the participant's threads, and wait for the permits that the steps have. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void stepsThatRunTransactionsWithLocalTries_needNoSecondPermit(int poolSize) throws Exception {
        try (PooledShop shop = new PooledShop(poolSize)) {
            CoordkitSetup setup = withParticipants(Coordkit.on(shop.pool));
            Saga<String> pay = saga("pay", connection -> order(setup.kit(), WALLET));
            Saga<String> refund = saga("refund", connection -> order(setup.kit(), WALLET));
            try (Coordkit kit = setup.saga(pay).saga(refund).open()) {
                List<Future<String>> orders = submit(10, () -> {
                    start(kit, pay, 1);
                    start(kit, refund, 1);
                    return order(kit, WALLET);
                });

                assertThat(orders).allSatisfy(order -> assertThat(order).succeedsWithin(MAX_WAIT));
                kit.awaitIdle(MAX_WAIT);
                assertThat(shop.notes()).isEqualTo(30);
            }
        }
    }

    @Test
    void stalledStepWithTheOnlyPermit_letsOrdersCommit() throws Exception {
        try (PooledShop shop = new PooledShop(2);
                Coordkit kit =
                        withParticipants(Coordkit.on(shop.pool)).saga(PICK).open();
                Connection job = shop.lockStock()) {
            start(kit, PICK, 1);
            Patiently.await("the step waits for the row", MAX_WAIT, () -> shop.waitingForRow() == 1);

            for (int i = 0; i < 3; i++) {
                order(kit, WALLET);
            }

            assertThat(shop.notes()).isEqualTo(3);
            assertThat(shop.waitingForRow()).isEqualTo(1);
            job.rollback();
        }
    }

    /** The order would wait for the step's row on the last connection, which the step needs for its second transaction. */
    @Test
    void stalledStepThatRunsTransactions_keepsTheLastConnection() throws Exception {
        try (PooledShop shop = new PooledShop(2)) {
            CoordkitSetup setup = withParticipants(Coordkit.on(shop.pool));
            CountDownLatch hasRow = new CountDownLatch(1);
            Saga<String> pay = saga("pay", connection -> {
                order(setup.kit(), WALLET);
                execute(connection, TAKE);
                hasRow.countDown();
                Thread.sleep(FairShares.STALL.plusMillis(300).toMillis());
                order(setup.kit(), WALLET);
            });
            try (Coordkit kit = setup.saga(pay).open()) {
                start(kit, pay, 1);
                hasRow.await();

                order(kit, STOCK);

                assertThat(shop.notes()).isEqualTo(2);
                assertThat(shop.number("SELECT n FROM stock")).isEqualTo(-2);
            }
        }
    }

    /** The order would wait for its lock on the last connection, which the step needs for its own lock. */
    @Test
    void stepThatTakesLocks_leavesTheLastConnectionToAStalledStep() throws Exception {
        try (PooledShop shop = new PooledShop(3)) {
            CoordkitSetup setup = Coordkit.on(shop.pool).name("shop");
            List<String> calls = new CopyOnWriteArrayList<>();
            CountDownLatch computes = new CountDownLatch(1);
            Saga<String> report = saga("report", connection -> {
                computes.countDown();
                Thread.sleep(FairShares.STALL.plusMillis(500).toMillis());
                calls.add("report");
                setup.kit().locks().mutex("report").acquire(MAX_WAIT).close();
            });
            setup.participant(WALLET, trying(connection -> {
                calls.add("order");
                setup.kit().locks().mutex("wallet").acquire(MAX_WAIT).close();
                execute(connection, NOTE);
            }));
            try (Coordkit kit = setup.saga(report).open()) {
                kit.locks().mutex("first").acquire(MAX_WAIT).close();
                order(kit, WALLET);
                start(kit, report, 1);
                computes.await();

                order(kit, WALLET);

                assertThat(calls).containsExactly("order", "report", "order");
                assertThat(shop.notes()).isEqualTo(2);
            }
        }
    }

    /** Side by side, they would empty the pool, and each would wait for the other's connection. */
    @ParameterizedTest
    @CsvSource({"3, lock", "2, id"})
    void slowStepAndTry_thatBothNeedASecondConnectionForTheFirstTime_runInTurn(int size, String need) throws Exception {
        try (PooledShop shop = new PooledShop(size)) {
            CoordkitSetup setup = Coordkit.on(shop.pool).name("shop");
            List<String> calls = new CopyOnWriteArrayList<>();
            Consumer<String> borrow = name -> {
                calls.add(name);
                if (need.equals("id")) {
                    setup.kit().ids(name).next();
                } else {
                    setup.kit()
                            .locks()
                            .mutex(name)
                            .acquireAsync(MAX_WAIT)
                            .join()
                            .close();
                }
            };
            CountDownLatch computes = new CountDownLatch(1);
            Saga<String> report = saga("report", connection -> {
                computes.countDown();
                Thread.sleep(FairShares.STALL.plusMillis(300).toMillis());
                borrow.accept("report");
            });
            setup.participant(WALLET, trying(connection -> borrow.accept("order")));
            try (Coordkit kit = setup.saga(report).open()) {
                borrow.accept("first");
                start(kit, report, 1);
                computes.await();

                order(kit, WALLET);

                assertThat(calls).containsExactly("first", "report", "order");
            }
        }
    }

    @Test
    void stepWithTheOnlyPermit_canWaitForAnotherSaga() throws Exception {
        try (PooledShop shop = new PooledShop(2)) {
            CoordkitSetup setup = Coordkit.on(shop.pool);
            CompletableFuture<Boolean> childHasEnded = new CompletableFuture<>();
            Saga<String> parent = saga(
                    "parent",
                    // On the step's thread, the start would join its transaction.
                    connection -> assertThatCode(() -> childHasEnded.complete(CompletableFuture.supplyAsync(
                                            () -> setup.kit().sagas().start(PICK, "child", "book"))
                                    .join()
                                    .await(Duration.ofSeconds(20))
                                    .state()
                                    .isFinished()))
                            .doesNotThrowAnyException());
            try (Coordkit kit = setup.saga(parent).saga(PICK).open()) {
                start(kit, parent, 1);

                assertThat(childHasEnded.get()).isTrue();
            }
        }
    }

    @Test
    void aNumberOfThreadsThatIsSet_stands() throws Exception {
        try (PooledShop shop = new PooledShop(10);
                Coordkit kit = Coordkit.on(shop.pool)
                        .set("coordkit.sagas.threads", "8")
                        .saga(PICK)
                        .open();
                Connection job = shop.lockStock()) {
            start(kit, PICK, 8);

            Patiently.await("the step has its whole share", MAX_WAIT, () -> shop.waitingForRow() == 7);
            job.rollback();
        }
    }

    @Test
    void deliveriesThatHangOutside_stopNoOtherDestination_whileTheApplicationUsesHalfThePool() throws Exception {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        CountDownLatch hanging = new CountDownLatch(9);
        CountDownLatch delivered = new CountDownLatch(5);
        try (PooledShop shop = new PooledShop(10);
                Coordkit kit = Coordkit.on(shop.pool)
                        .set("coordkit.outbox.call-timeout", "10m")
                        .destination("healthy", message -> delivered.countDown())
                        .open()) {
            List<Connection> held = new ArrayList<>();
            while (held.size() < 5) {
                held.add(shop.pool.getConnection());
            }
            for (String name : List.of("mail", "sms", "push")) {
                kit.outbox().deliverTo(name, message -> {
                    hanging.countDown();
                    answer.get();
                });
                send(kit, name, 3);
            }
            assertThat(hanging.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

            send(kit, "healthy", 5);

            assertThat(delivered.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            answer.complete(true);
        }
    }

    /**
     * During the external calls, the pool shows no connections, so more deliveries begin than the budget has permits.
     */
    @Test
    void deliveriesThatWriteAfterAnOutsideCall_stayInTheBudget() throws Exception {
        CountDownLatch calls = new CountDownLatch(8);
        try (PooledShop shop = new PooledShop(10);
                Coordkit kit = withParticipants(Coordkit.on(shop.pool)).open();
                Connection job = shop.lockStock()) {
            Destination carrier = message -> {
                calls.countDown();
                calls.await();
                kit.inbox("carrier").once(message.id(), connection -> execute(connection, TAKE));
            };
            send(kit, "parcels", 4);
            send(kit, "letters", 4);
            kit.outbox().deliverTo("parcels", carrier);
            kit.outbox().deliverTo("letters", carrier);

            assertOthersWork(shop, kit, 6);
            assertThat(shop.waitingForRow()).isLessThanOrEqualTo(7);

            job.rollback();
            kit.awaitIdle(MAX_WAIT);
            assertThat(shop.number("SELECT n FROM stock")).isEqualTo(-8);
        }
    }

    @Test
    void messagesFromAnotherService_takeAPermitForTheirInbox() throws Exception {
        try (PooledShop shop = new PooledShop(10);
                Coordkit kit = withParticipants(Coordkit.on(shop.pool)).open();
                Connection job = shop.lockStock()) {
            Destination returns =
                    message -> kit.inbox("returns").once(message.id(), connection -> execute(connection, TAKE));
            ServedDestinations server = new ServedDestinations(Map.of("returns", returns));
            List<CompletableFuture<Message>> deliveries = IntStream.range(0, 20)
                    .mapToObj(i -> Message.of("message-" + i, "returns", null, new byte[0]))
                    .map(message -> server.deliver(message, LogContext.here(message.id()))
                            .toCompletableFuture())
                    .toList();

            assertOthersWork(shop, kit, 5);

            job.rollback();
            assertThat(deliveries).allSatisfy(delivery -> assertThat(delivery).succeedsWithin(MAX_WAIT));
        }
    }
}
