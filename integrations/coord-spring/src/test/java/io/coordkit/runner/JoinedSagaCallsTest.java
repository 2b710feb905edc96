package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.saga.SqlSagas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.support.TransactionTemplate;

/** A saga's {@code start}, {@code signal} and {@code cancel} end with the transaction of their thread. */
@CoordkitServers
@Tag("extended")
class JoinedSagaCallsTest {
    private static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text(), payment -> payment);
    private static final Saga<String> PAYMENT = Saga.named("payment", 1, Codec.text())
            .step(SagaStep.<String, String>signal(PAID, Duration.ofHours(1), (step, order, payment) -> {}));
    private static final Map<Stack, Shop> SHOPS = new ConcurrentHashMap<>();

    private static Shop shop(Stack stack) {
        return SHOPS.computeIfAbsent(stack, any -> {
            Shop shop = new Shop(stack, stack == Stack.JDBC ? Server.MARIADB : Server.POSTGRESQL);
            shop.kit.sagas().register(PAYMENT);
            return shop;
        });
    }

    @AfterAll
    static void close() {
        SHOPS.values().forEach(Shop::close);
        SHOPS.clear();
    }

    /** One saga for each call. */
    private record Calls(Sagas sagas, String started, SagaRun signalled, SagaRun cancelled) {
        Calls(Sagas sagas) {
            this(sagas, newId(), sagas.start(PAYMENT, newId(), ""), sagas.start(PAYMENT, newId(), ""));
        }

        void make() {
            makeAfter(sagas.start(PAYMENT, started, ""));
        }

        /** A step that an abort can undo must declare its start. */
        void makeIn(Place place) {
            boolean isUndoable = place == Place.TCC_STEP;
            makeAfter(isUndoable ? sagas.startInTransaction(PAYMENT, started, "") : sagas.start(PAYMENT, started, ""));
        }

        void makeAfter(SagaRun start) {
            assertThat(start.isNew()).isTrue();
            assertThat(sagas.signal(signalled.id(), PAID, "card")).isEqualTo(SignalOutcome.ACCEPTED);
            assertThat(cancelled.cancel("no stock")).isTrue();
            assertThat(cancelled.cancel("again")).isTrue();
        }

        void assertUndone() {
            assertThat(sagas.find(started)).isEmpty();
            assertThat(sagas.admin().show(cancelled.id()).orElseThrow().state()).isEqualTo(SagaState.RUNNING);
        }

        void assertDone() throws InterruptedException {
            assertThat(sagas.find(started)).isPresent();
            assertThat(signalled.await(Shop.MAX_WAIT).state()).isEqualTo(SagaState.COMPLETED);
            assertThat(cancelled.await(Shop.MAX_WAIT).state()).isEqualTo(SagaState.COMPENSATED);
        }
    }

    private static String newId() {
        return UUID.randomUUID().toString();
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JPA", "JTA"})
    void callsInTheCallersTransaction_endWithIt(Stack stack) throws Exception {
        Shop shop = shop(stack);
        Calls calls = new Calls(shop.kit.sagas());

        shop.inCallersTransaction(false, calls::make);
        calls.assertUndone();
        shop.inCallersTransaction(true, calls::make);
        calls.assertDone();
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "JDBC", "JTA"})
    void callsInEachPlace_endWithIt(Stack stack) throws InterruptedException {
        Shop shop = shop(stack);
        for (Place place : Place.values()) {
            Calls calls = new Calls(shop.kit.sagas());

            new Cell(shop, place).assertFails("no paper", connection -> {
                calls.makeIn(place);
                throw new IllegalStateException("no paper");
            });
            calls.assertUndone();
            new Cell(shop, place).assertCommits(1, connection -> calls.makeIn(place));
            calls.assertDone();
        }
    }

    @Test
    void independentStart_outlastsARollback() throws Exception {
        Shop shop = shop(Stack.JDBC);
        String id = newId();

        shop.inCallersTransaction(false, () -> shop.kit.sagas().startIndependently(PAYMENT, id, ""));

        assertThat(shop.kit.sagas().find(id)).isPresent();
    }

    @Test
    void startInAListenerOfATry_isRejected() {
        Shop shop = shop(Stack.JDBC);
        List<@Nullable Throwable> failures = new CopyOnWriteArrayList<>();
        Runnable start =
                () -> failures.add(catchThrowable(() -> shop.kit.sagas().start(PAYMENT, newId(), "")));

        new Cell(shop, Place.TCC_STEP)
                .assertCommits(1, connection -> shop.context().publishEvent(new Shop.Sold(start, start)));

        assertThat(failures).hasSize(2).allSatisfy(each -> assertThat(each).hasMessageContaining("startIndependently"));
    }

    @Test
    void callsInAReadOnlyTransaction_commitAtOnce() {
        Shop shop = shop(Stack.JPA);
        Calls calls = new Calls(shop.kit.sagas());
        TransactionTemplate reading = shop.template(PROPAGATION_REQUIRED);
        reading.setReadOnly(true);

        reading.executeWithoutResult(status -> {
            calls.make();
            assertThat(catchThrowable(calls::assertDone)).isNull();
        });
    }

    @ParameterizedTest
    @CsvSource({"JDBC, false", "JTA, false", "PLAIN, true", "JPA, true"})
    void waitForAnUncommittedSaga_throwsAtOnce(Stack stack, boolean isInOnce) throws Exception {
        Shop shop = shop(stack);
        Sagas sagas = shop.kit.sagas();
        Calls calls = new Calls(sagas);
        SagaRun earlier = sagas.start(PAYMENT, newId(), "");
        Runnable code = () -> {
            calls.make();
            for (String id : List.of(calls.started, calls.signalled.id(), calls.cancelled.id())) {
                SagaRun run = sagas.find(id).orElseThrow();
                assertThat(run.status().state()).isEqualTo(SagaState.RUNNING);
                assertThatThrownBy(() -> run.await(Shop.MAX_WAIT)).hasMessageContaining("only after the commit");
                assertThatThrownBy(() -> run.endWait("paid")).hasMessageContaining("only after the commit");
            }
            assertThat(catchThrowable(() -> earlier.await(Duration.ofMillis(1))))
                    .isNull();
        };

        if (isInOnce) {
            new Cell(shop, Place.ONCE).assertCommits(1, connection -> code.run());
        } else {
            shop.inCallersTransaction(true, code);
        }
        calls.assertDone();
    }

    @Test
    void listenerAfterTheCommit_canWaitForTheSaga() throws Exception {
        Shop shop = shop(Stack.JDBC);
        Calls calls = new Calls(shop.kit.sagas());
        List<@Nullable Throwable> failures = new ArrayList<>();

        shop.inCallersTransaction(true, () -> {
            calls.make();
            shop.afterCommit(() -> failures.add(catchThrowable(calls::assertDone)));
        });

        assertThat(failures).containsOnlyNulls();
    }

    @Test
    void stepThatCancelsItsOwnSaga_abortsIt() throws InterruptedException {
        Sagas sagas = shop(Stack.PLAIN).kit.sagas();
        Saga<String> saga = Saga.named("doubtful", 1, Codec.text())
                .step(SagaStep.<String>local(
                        "check", (step, id) -> sagas.find(id).orElseThrow().cancel("fraud"), (step, id) -> {}));
        String id = newId();

        assertThat(sagas.register(saga)
                        .start(saga, id, id)
                        .await(Duration.ofSeconds(10))
                        .state())
                .isEqualTo(SagaState.COMPENSATED);
    }

    @Test
    void transactionOnAnotherDatabase_rejectsTheCalls_unlessItOnlyReads_orRunsAgain() throws InterruptedException {
        Shop shop = shop(Stack.JDBC);
        Sagas sagas = shop.kit.sagas();
        Calls calls = new Calls(sagas);
        TransactionTemplate other = new TransactionTemplate(shop.otherManager);

        other.executeWithoutResult(status -> {
            assertThatThrownBy(() -> sagas.start(PAYMENT, calls.started, "")).hasMessageContaining("after the commit");
            assertThatThrownBy(() -> sagas.signal(calls.signalled.id(), PAID, "cash"))
                    .hasMessageContaining("after the commit");
            assertThatThrownBy(() -> calls.cancelled.cancel("no")).hasMessageContaining("after the commit");
        });
        calls.assertUndone();

        other.setReadOnly(true);
        other.executeWithoutResult(status -> calls.make());
        calls.assertDone();
        for (Place place : List.of(Place.ONCE, Place.TCC_STEP, Place.LOCAL_STEP)) {
            Calls retried = new Calls(sagas);
            new Cell(shop(Stack.JPA), place)
                    .assertCommits(
                            1,
                            connection -> retried.makeAfter(
                                    place == Place.TCC_STEP
                                            ? sagas.startIndependently(PAYMENT, retried.started, "")
                                            : sagas.start(PAYMENT, retried.started, "")));
            retried.assertDone();
        }
    }

    @Test
    void transactionOfAnotherPoolOnTheSameDatabase_isJoined() throws Exception {
        Shop shop = shop(Stack.JDBC);
        try (Sagas own = SqlSagas.builder(Objects.requireNonNull(shop.outside.getDataSource()))
                .open()) {
            Calls calls = new Calls(own.register(PAYMENT));

            shop.inCallersTransaction(false, calls::make);
            calls.assertUndone();
            shop.inCallersTransaction(true, calls::make);
            calls.assertDone();
        }
    }
}
