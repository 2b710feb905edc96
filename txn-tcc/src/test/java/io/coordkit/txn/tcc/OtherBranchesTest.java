package io.coordkit.txn.tcc;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.internal.table.ExternalCallTable;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls that meet the row of another participant, rows without a sent name, and requests whose bytes have changed. */
@Timeout(120)
class OtherBranchesTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final BranchReply DONE = new BranchReply.Done();
    private static final ParticipantType<String, String> TYPE = ParticipantType.of("own", Codec.text(), Codec.text());

    private final JdbcConnectionPool database =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=5", "sa", "");
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Queue<String> effects = new ConcurrentLinkedQueue<>();
    private final Set<String> tryKeys = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Inquiry> asked = new CompletableFuture<>();
    private final CompletableFuture<InquiryReply> outcome = new CompletableFuture<>();

    enum Kind {
        GUARD,
        OUTSIDE
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        database.dispose();
    }

    @ParameterizedTest
    @EnumSource
    void cancelOfAnotherParticipant_succeeds_andMakesTheOwnerAskAtOnce(Kind kind) throws Exception {
        BranchEndpoint voucher = open(kind, "own");
        BranchEndpoint wallet = open(kind, "neighbour");
        assertThat(send(voucher, "shop", "voucher", TRY)).isEqualTo(DONE);

        for (BranchEndpoint other : List.of(wallet, voucher)) { // also one participant under two names
            for (Operation operation : List.of(TRY, CONFIRM)) {
                assertThat(send(other, "shop", "wallet", operation).toString())
                        .contains("PAYLOAD_MISMATCH", "'own' (called as 'voucher')");
            }
            assertThat(send(other, "shop", "wallet", CANCEL)).isEqualTo(DONE);
        }

        assertThat(asked.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).participant())
                .isEqualTo("voucher");
        assertConfirmedByInquiry();
    }

    @ParameterizedTest
    @CsvSource({"GUARD, sent_name", "GUARD, notes", "OUTSIDE, sent_name", "OUTSIDE, notes"})
    void withoutAColumnOfTheSecondScript_noParticipantStarts(Kind kind, String column) {
        open(kind, "own").close();
        execute("ALTER TABLE " + (kind == Kind.GUARD ? TccGuardTable.NAME : ExternalCallTable.NAME) + " DROP COLUMN "
                + column);

        assertThatThrownBy(() -> open(kind, "own"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(column, "R__coordkit_txn_tcc_002.sql");
    }

    @ParameterizedTest
    @EnumSource
    void rowWithoutASentName_asksWithoutOne(Kind kind) throws Exception {
        String table = kind == Kind.GUARD ? TccGuardTable.NAME : ExternalCallTable.NAME;
        try (BranchEndpoint released = open(kind, "own")) {
            send(released, "shop", "voucher", TRY);
        }
        execute("UPDATE " + table + " SET sent_name = NULL");

        assertThat(send(open(kind, "own"), "shop", "renamed", TRY)).isEqualTo(DONE);
        execute("UPDATE " + table + " SET due_ms = 1");

        Inquiry inquiry = asked.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(inquiry.participant()).isEmpty();
        assertThat(inquiry.payloadHash()).isNotEmpty();
        assertConfirmedByInquiry();
    }

    @ParameterizedTest
    @EnumSource
    void renamedParticipant_doesNotAcknowledgeTheCancelOfItsOpenReservation(Kind kind) {
        try (BranchEndpoint before = open(kind, "own")) {
            send(before, "shop", "stock", TRY);
        }

        assertThat(send(open(kind, "new-name"), "shop", "stock", CANCEL).toString())
                .contains("Refused", "renamed");
    }

    @ParameterizedTest
    @EnumSource
    void equalGidOfAnotherLog_collidesAtAnotherParticipant_andBothSidesSaySo(Kind kind) throws Exception {
        String cause = "collide in one guard table, even at different participants";
        assertThat(send(open(kind, "neighbour"), "renamed", "neighbour", TRY)).isEqualTo(DONE);
        BranchEndpoint own = open(kind, "own");
        Queue<BranchReply> replies = new ConcurrentLinkedQueue<>();
        Tcc tcc = coordinator(call -> own.call(call).whenComplete((reply, failure) -> replies.add(reply)));

        Outcome<String> told = tcc.begin("order").timeout(MAX_WAIT).run(tx -> tx.enlist(TYPE, "book"));

        assertThat(told).isInstanceOf(Outcome.Aborted.class).asString().contains(cause);
        assertThat(replies.element().toString()).contains(cause, "log 'renamed'", "different gids");
        assertThat(effects).containsExactly("try");
    }

    @Test
    void refusalOnAnotherThread_isAnAbort() throws Exception {
        Tcc tcc = coordinator(call -> CompletableFuture.completedStage(
                call.operation() == TRY ? new RefusedException("sold out").toReply() : DONE));
        ParticipantType<String, Void> type = ParticipantType.of("own", Codec.text());

        assertThat(tcc.begin("order")
                        .timeout(MAX_WAIT)
                        .run(tx -> CompletableFuture.supplyAsync(() -> tx.call(type, "book"))
                                .join()))
                .isInstanceOf(Outcome.Aborted.class);
    }

    @Test
    void renamedLog_keepsTheKeysOfItsOutsideBranches() {
        BranchEndpoint card = open(Kind.OUTSIDE, "own");
        send(card, "shop", "card", TRY);
        execute("UPDATE " + ExternalCallTable.NAME + " SET answer = NULL, result = NULL"); // the answer was lost

        assertThat(send(card, "renamed", "card", TRY)).isEqualTo(DONE);
        assertThat(send(card, "renamed", "card", CONFIRM)).isEqualTo(DONE);

        assertThat(effects).containsExactly("try", "try", "confirm");
        assertThat(tryKeys).hasSize(1);
    }

    @Test
    void committedRequestInOtherBytes_getsTheStoredResult_andAnotherRequestDoesNot() throws Exception {
        Codec<String> padded = Codec.of(
                text -> Codec.text().write(text + " "),
                bytes -> Codec.text().read(bytes).strip());
        ParticipantType<String, String> upgraded = ParticipantType.of("own", padded, Codec.text());
        Tcc tcc = coordinator(open(Kind.GUARD, "own"));
        Outcome<String> first =
                tcc.begin("order").timeout(MAX_WAIT).awaitPhase2(MAX_WAIT).run(tx -> tx.call(TYPE, "book"));

        assertThat(tcc.begin("order").timeout(MAX_WAIT).run(tx -> tx.call(upgraded, "book")))
                .isEqualTo(first);
        assertThatThrownBy(() -> tcc.begin("order").timeout(MAX_WAIT).run(tx -> tx.call(upgraded, "lamp")))
                .isInstanceOf(ReusedGidException.class);
        assertThat(effects).containsExactly("try", "confirm");
    }

    @Test
    void callThatOutlivesTheBody_isAwaited_andItsInterruptStaysOnItsThread() throws Exception {
        CompletableFuture<Boolean> arrived = new CompletableFuture<>();
        Tcc tcc = coordinator(call -> {
            arrived.complete(true);
            return call.operation() == TRY ? new CompletableFuture<>() : CompletableFuture.completedStage(DONE);
        });

        Outcome<String> told = tcc.begin("order").timeout(MAX_WAIT).run(tx -> {
            Thread other = new Thread(new FutureTask<>(() -> tx.call(ParticipantType.of("own", Codec.text()), "book")));
            other.start();
            arrived.join();
            CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(other::interrupt);
            return "not waited for";
        });

        assertThat(told).isInstanceOf(Outcome.Aborted.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    private void assertConfirmedByInquiry() {
        assertThat(effects).containsExactly("try");
        outcome.complete(new InquiryReply.Confirm(1));
        Patiently.await("the branch has ended", MAX_WAIT, () -> effects.size() > 1);
        assertThat(effects).containsOnly("try", "confirm");
    }

    private Tcc coordinator(BranchEndpoint participant) {
        TxnLog log = SqlTxnLog.using(database);
        opened.push(log);
        Tcc tcc = TccCoordinator.builder()
                .log(log)
                .home("shop")
                .participant("own", participant)
                .open();
        opened.push(tcc);
        return tcc;
    }

    private BranchEndpoint open(Kind kind, String name) {
        TccSteps<String, String> steps = TccSteps.of(
                (step, request) -> effect("try"),
                (step, request, result) -> effect("confirm"),
                (step, request, result) -> effect("cancel"));
        var builder = kind == Kind.GUARD
                ? GuardedParticipant.on(database, TYPE, steps)
                : GuardedParticipant.outside(
                        database, TYPE, new Card(), KeyGuarantee.repeatsAnswers(Duration.ofHours(1)));
        InquiryEndpoint log = inquiry -> {
            asked.complete(inquiry);
            return outcome;
        };
        BranchEndpoint participant = builder.name(name)
                .reservationTtl(Duration.ofDays(1))
                .asks("shop", log)
                .asks("renamed", log)
                .open();
        opened.push(participant);
        return participant;
    }

    private final class Card implements OutsideSteps<String, String> {
        @Override
        public String onTry(OutsideCall call, String request) {
            tryKeys.add(call.key());
            return effect("try");
        }

        @Override
        public void onConfirm(OutsideCall call, String request, @Nullable String result) {
            tryKeys.add(call.tryKey());
            effect("confirm");
        }

        @Override
        public void onCancel(OutsideCall call, String request, @Nullable String result) {
            effect("cancel");
        }
    }

    private String effect(String operation) {
        effects.add(operation);
        return UUID.randomUUID().toString();
    }

    private void execute(String sql) {
        Jdbi.create(database).useHandle(handle -> handle.execute(sql));
    }

    private static BranchReply send(BranchEndpoint to, String log, String name, Operation operation) {
        TxnOrigin origin = new TxnOrigin(log, "first/1#aaaa", 1, Instant.now().plus(MAX_WAIT));
        return to.call(new BranchCall("order", "1", name, operation, 1, origin, Payload.of(new byte[1]), ""))
                .toCompletableFuture()
                .join();
    }
}
