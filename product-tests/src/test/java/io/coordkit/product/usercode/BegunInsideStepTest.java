package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LoggedLines;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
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
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A transaction or saga that begins inside a step gets one warning, but only if an abort can undo that step. */
class BegunInsideStepTest {
    private static final ParticipantType<String, String> CARRIER =
            ParticipantType.of("carrier", Codec.text(), Codec.text());
    private static final KeyGuarantee KEYS = KeyGuarantee.repeatsAnswers(Duration.ofDays(1));
    private static final Saga<String> INNER =
            Saga.named("inner", 1, Codec.text()).then(SagaStep.local("nothing", (step, in) -> {}));

    private final Bookshop shop = new Bookshop(Database.H2);
    private final Bookshop books = new Bookshop(Database.H2);
    private final LoggedLines log = new LoggedLines();
    private final Set<String> places = ConcurrentHashMap.newKeySet();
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
        log.close();
        books.close();
        shop.close();
    }

    private JdbcDataSource xa() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(books.pool.getJdbcUrl());
        return source;
    }

    /** Begins each kind of work twice. */
    private String beginAll(String place) {
        Coordkit kit = setup.kit();
        try {
            for (int i = 0; i < 2; i++) {
                kit.tcc()
                        .begin("tcc-" + UUID.randomUUID())
                        .timeout(MAX_WAIT)
                        .run(tx -> place)
                        .orElseThrow();
                kit.twoPhase()
                        .begin("xa-" + UUID.randomUUID())
                        .timeout(MAX_WAIT)
                        .run(tx -> place)
                        .orElseThrow();
                kit.sagas().start(INNER, "saga-" + UUID.randomUUID(), place);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        places.add(place);
        return place;
    }

    /** A saga gets no warning in the steps whose transaction it joins. */
    private void assertWarnings(String independent, String... joined) {
        assertThat(kindsIn(independent)).containsExactlyInAnyOrder("Transaction 'tcc", "Transaction 'xa", "Saga 'saga");
        for (String step : joined) {
            assertThat(kindsIn(step)).as(step).containsExactlyInAnyOrder("Transaction 'tcc", "Transaction 'xa");
        }
        assertThat(log.with("begins inside")).hasSize(3 + 2 * joined.length);
    }

    private List<String> kindsIn(String step) {
        return log.with("begins inside " + step).stream()
                .map(line -> line.substring(0, line.indexOf('-')))
                .toList();
    }

    @Test
    void tries_warnOnce_butConfirmsCancelsAndDeliveriesDoNot() throws Exception {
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
        }

        assertThat(places).contains("confirm", "cancel", "external confirm", "delivery");
        assertWarnings("the try of participant 'carrier'", "the try of participant 'stock'");
    }

    @Test
    void actions_warnOnce_unlessTheSagaCanOnlyGoForward() throws Exception {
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
        assertWarnings("the action of step 'external'", "the action of step 'local'", "the action of step 'remote'");
    }

    @Test
    void workOfAnXaParticipant_warnsOnce() throws Exception {
        TxnOrigin origin = new TxnOrigin("caller", "first/1", 1, Instant.now().plus(MAX_WAIT));
        try (Coordkit kit = setup.open();
                XaParticipant<String> stock = XaParticipant.on(
                                XaDatabase.of("stock", xa()),
                                ParticipantType.of("stock", Codec.text()),
                                (step, in) -> beginAll("work"))
                        .asks("caller", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                        .open()) {
            for (Operation operation : List.of(Operation.TRY, Operation.CANCEL)) {
                assertThat(stock.call(new BranchCall(
                                "order-1", "1", "stock", operation, 1, origin, Payload.of(new byte[0]), "")))
                        .succeedsWithin(MAX_WAIT);
            }
            kit.awaitIdle(MAX_WAIT);
        }

        assertWarnings("the try of participant 'stock'");
    }
}
