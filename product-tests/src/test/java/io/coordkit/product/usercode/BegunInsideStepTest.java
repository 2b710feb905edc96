package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A transaction or saga that begins inside a step is rejected, but only if an abort can undo that step.
 */
class BegunInsideStepTest {
    private static final ParticipantType<String, String> CARRIER =
            ParticipantType.of("carrier", Codec.text(), Codec.text());
    private static final KeyGuarantee KEYS = KeyGuarantee.repeatsAnswers(Duration.ofDays(1));
    private static final Saga<String> INNER =
            Saga.named("inner", 1, Codec.text()).then(SagaStep.local("nothing", (step, in) -> {}));

    private final Bookshop shop = new Bookshop(Database.H2);
    private final Bookshop books = new Bookshop(Database.H2);
    private final Set<String> places = ConcurrentHashMap.newKeySet();
    private final List<String> rejections = new CopyOnWriteArrayList<>();
    private final CoordkitSetup setup =
            Coordkit.on(shop.pool).name("shop").xaDatabase("books", xa()).saga(INNER);

    private final class Carrier implements OutsideSteps<String, String> {
        @Override
        public String onTry(OutsideCall call, String book) {
            return beginAll("external try");
        }

        @Override
        public void onConfirm(OutsideCall call, String book, @Nullable String result) {
            beginAll("external confirm");
        }

        @Override
        public void onCancel(OutsideCall call, String book, @Nullable String result) {}
    }

    @AfterEach
    void close() {
        books.close();
        shop.close();
    }

    private JdbcDataSource xa() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(books.pool.getJdbcUrl());
        return source;
    }

    private String beginAll(String place) {
        Coordkit kit = setup.kit();
        for (boolean isIndependent : List.of(false, true)) {
            Tcc.TccCall tcc = kit.tcc().begin("tcc-" + UUID.randomUUID()).timeout(MAX_WAIT);
            TwoPhase.TwoPhaseCall xa =
                    kit.twoPhase().begin("xa-" + UUID.randomUUID()).timeout(MAX_WAIT);
            noteRejection(
                    isIndependent,
                    () -> (isIndependent ? tcc.independent() : tcc)
                            .run(tx -> place)
                            .orElseThrow());
            noteRejection(
                    isIndependent,
                    () -> (isIndependent ? xa.independent() : xa)
                            .run(tx -> place)
                            .orElseThrow());
        }
        noteRejection(false, () -> kit.sagas().start(INNER, "saga-" + place.replace(' ', '-'), place));
        noteRejection(true, () -> kit.sagas().startIndependently(INNER, "alone-" + place.replace(' ', '-'), place));
        places.add(place);
        return place;
    }

    private void noteRejection(boolean isIndependent, ThrowingCallable run) {
        Throwable rejection = catchThrowable(run);
        if (rejection != null) {
            rejections.add(isIndependent ? "independent" : String.valueOf(rejection.getMessage()));
        }
    }

    private void assertRejectedIn(int runs, String... steps) {
        for (String step : steps) {
            assertThat(rejections)
                    .filteredOn(text -> text.contains("begins inside " + step))
                    .map(text -> text.substring(0, text.indexOf('-')))
                    .containsOnly("transaction 'tcc", "transaction 'xa", "saga 'saga");
        }
        assertThat(rejections)
                .hasSize(3 * runs)
                .allMatch(text -> text.contains(text.startsWith("saga") ? "startIndependently" : "step.callChild"));
    }

    @Test
    void tries_reject_butConfirmsCancelsAndDeliveriesDoNot() throws Exception {
        setup.participant(
                        STOCK,
                        TccSteps.of(
                                (step, in) -> beginAll("try"),
                                (step, in, out) -> beginAll("confirm"),
                                (step, in, out) -> beginAll("cancel")))
                .participant(CARRIER, new Carrier().withGuarantee(KEYS))
                .destination("mail", message -> beginAll("delivery"));
        try (Coordkit kit = setup.open()) {
            beginAll("application");
            kit.tcc()
                    .begin("sold")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas") + tx.call(CARRIER, "atlas"))
                    .orElseThrow();
            kit.tcc().begin("aborted").timeout(MAX_WAIT).run(tx -> {
                String reserved = tx.call(STOCK, "atlas");
                kit.tcc().resolve("aborted");
                return reserved;
            });
            kit.outbox().inTransaction(connection -> kit.outbox().send("mail", null, new byte[0]));
            kit.awaitIdle(MAX_WAIT);
            assertThat(kit.sagas().find("saga-try")).isEmpty();
            assertThat(kit.sagas().find("saga-external-try")).isEmpty();
            assertThat(kit.sagas().find("saga-confirm")).isPresent();
            assertThat(kit.sagas().find("alone-try")).isPresent();
        }

        assertThat(places).contains("confirm", "cancel", "external confirm", "delivery");
        assertRejectedIn(3, "the try of participant 'carrier'", "the try of participant 'stock'");
    }

    @Test
    void actions_reject_unlessTheSagaCanOnlyGoForward() throws Exception {
        Saga<String> saga = Saga.named("order", 1, Codec.text())
                .step(SagaStep.<String>local("local", (step, in) -> beginAll("local"), (step, in) -> {}))
                .step(SagaStep.<String>outside("external", KEYS, (step, in) -> beginAll("external"), (step, in) -> {}))
                .step(SagaStep.<String, String, String>remote("remote", PACKER, (step, in) -> "remote"))
                .pivot(SagaStep.<String>local("pivot", (step, in) -> beginAll("pivot")))
                .then(SagaStep.<String, String, String>remote("last", PACKER, (step, in) -> "last"));
        setup.saga(saga)
                .participant(
                        PACKER,
                        GuardedSagaParticipant.<String, String>steps(
                                (step, in) -> beginAll(in), (step, in, out) -> {}));
        try (Coordkit kit = setup.open()) {
            beginAll("application");
            kit.sagas().start(saga, "order-1", "atlas");
            kit.awaitIdle(MAX_WAIT);
        }

        assertThat(places).contains("pivot", "last");
        assertRejectedIn(
                3, "the action of step 'external'", "the action of step 'local'", "the action of step 'remote'");
    }

    @Test
    void try_thatNamesItsTransaction_startsTheSaga() throws InterruptedException {
        setup.participant(
                STOCK,
                TccSteps.of(
                        (step, in) -> setup.kit()
                                .sagas()
                                .startInTransaction(INNER, "declared", in)
                                .id(),
                        (step, in, out) -> {},
                        (step, in, out) -> {}));
        try (Coordkit kit = setup.open()) {
            kit.tcc()
                    .begin("sold")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas"))
                    .orElseThrow();

            assertThat(kit.sagas().find("declared")).isPresent();
        }
    }

    @Test
    void externalAction_thatStartsASaga_needsAttentionAtOnce() throws InterruptedException {
        Saga<String> saga = Saga.named("order", 1, Codec.text())
                .step(SagaStep.<String>outside(
                        "external",
                        KEYS,
                        (step, in) -> setup.kit().sagas().start(INNER, "inner", in),
                        (step, in) -> {}));
        try (Coordkit kit = setup.saga(saga).open()) {
            kit.sagas().start(saga, "order-1", "atlas");

            Patiently.await(
                    "it needs attention",
                    MAX_WAIT,
                    () -> kit.sagas().find("order-1").orElseThrow().status().needsAttention());
            assertThat(kit.sagas().admin().show("order-1").orElseThrow().lastError())
                    .contains("startIndependently");
        }
    }

    private static void tryAndCancel(XaParticipant<String> stock) {
        TxnOrigin origin = new TxnOrigin("caller", "first/1", 1, Instant.now().plus(MAX_WAIT));
        for (Operation operation : List.of(Operation.TRY, Operation.CANCEL)) {
            assertThat(stock.call(
                            new BranchCall("order-1", "1", "stock", operation, 1, origin, Payload.of(new byte[0]), "")))
                    .succeedsWithin(MAX_WAIT);
        }
    }

    @Test
    void startThatJoinsTheWorkOfAnXaParticipant_isUndoneWithIt() {
        List<Boolean> started = new CopyOnWriteArrayList<>();
        try (Coordkit kit = Coordkit.on(XaDatabase.joining("stock", books.pool))
                        .saga(INNER)
                        .open();
                XaParticipant<String> stock = XaParticipant.on(
                                XaDatabase.of("stock", xa()),
                                ParticipantType.of("stock", Codec.text()),
                                (step, in) -> started.add(
                                        kit.sagas().start(INNER, "inner", in).isNew()))
                        .asks("caller", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                        .open()) {
            tryAndCancel(stock);

            assertThat(started).containsExactly(true);
            assertThat(kit.sagas().find("inner")).isEmpty();
        }
    }

    @Test
    void workOfAnXaParticipant_rejects() throws Exception {
        try (Coordkit kit = setup.open();
                XaParticipant<String> stock = XaParticipant.on(
                                XaDatabase.of("stock", xa()),
                                ParticipantType.of("stock", Codec.text()),
                                (step, in) -> beginAll("work"))
                        .asks("caller", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                        .open()) {
            tryAndCancel(stock);
            kit.awaitIdle(MAX_WAIT);
        }

        assertRejectedIn(1, "the try of participant 'stock'");
    }
}
