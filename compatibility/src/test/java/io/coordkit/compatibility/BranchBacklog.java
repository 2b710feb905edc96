package io.coordkit.compatibility;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import java.net.URI;
import java.net.http.HttpClient;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Branches of a participant that calls an external service, and of a usual participant with results. This class acts as
 * their coordinator. A gid says where its branch stalls.
 */
final class BranchBacklog implements Backlog {
    private static final String CARDS = "cards";
    private static final String SEATS = "seats";
    private static final String LOG_NAME = "orders";
    private static final BranchReply DONE = new BranchReply.Done();

    /** Its try hangs, and only the participant's outcome query ends it. */
    private static final String ORPHAN = "orphan";

    private final Effects effects;
    private final Stalls stalls;
    private final GuardedParticipant cards;
    private final GuardedParticipant seats;

    BranchBacklog(DataSource database, Stalls stalls) {
        this.effects = new Effects(database);
        this.stalls = stalls;
        this.cards = GuardedParticipant.outside(
                        database, type(CARDS), new Provider(), KeyGuarantee.repeatsAnswers(MEMORY))
                .retention(MEMORY)
                .reservationTtl(Duration.ofSeconds(1))
                .asks(LOG_NAME, inquiry -> CompletableFuture.completedStage(answer(inquiry)))
                .open();
        TccSteps<String, String> steps = TccSteps.of(
                (step, price) -> {
                    Effects.add(step.connection(), step.gid(), "hold " + price);
                    return "number 7";
                },
                (step, price, number) -> Effects.add(step.connection(), step.gid(), "capture " + price + " " + number),
                (step, price, number) -> Effects.add(step.connection(), step.gid(), "release " + price + " " + number));
        this.seats =
                GuardedParticipant.on(database, type(SEATS), steps).asksNobody().open();
    }

    Map<String, BranchEndpoint> participants() {
        return Map.of(CARDS, cards, SEATS, seats);
    }

    private InquiryReply answer(Inquiry inquiry) {
        return stalls == Stalls.OFF && inquiry.gid().equals(ORPHAN)
                ? new InquiryReply.Cancel(1, "the coordinator has died")
                : new InquiryReply.Undecided();
    }

    @Override
    public void leave() {
        assertHolds(seats, SEATS, "seat");
        for (String gid : List.of("held", "capture-hangs", "release-hangs")) {
            assertHolds(cards, CARDS, gid);
        }
        assertThat(reply(CARDS, "declined", TRY)).isInstanceOf(BranchReply.Refused.class);
        assertThat(reply(CARDS, "cancelled-first", CANCEL)).isEqualTo(DONE);
        hang("hold-hangs", TRY);
        hang(ORPHAN, TRY);
        hang("capture-hangs", CONFIRM);
        hang("release-hangs", CANCEL);
    }

    private void hang(String gid, Operation operation) {
        CompletionStage<BranchReply> reply = cards.call(call(CARDS, gid, operation));
        effects.await(gid, operation == TRY ? 1 : 2);
        assertThat(reply).isNotDone();
    }

    @Override
    public void share(URI other) {
        try (BranchEndpoint remote =
                HttpEndpoints.participant(other, HttpAccess.open(), HttpClient.newHttpClient(), MAX_WAIT)) {
            for (int i = 0; i < ROUNDS; i++) {
                for (String participant : List.of(CARDS, SEATS)) {
                    String shared = participant + "-of-both-" + i;
                    assertHolds(remote, participant, shared);
                    assertEnds(participant, shared, CONFIRM);

                    String own = participant + "-" + stalls + "-" + i;
                    assertHolds(remote, participant, own);
                    assertEnds(participant, own, i % 2 == 0 ? CONFIRM : CANCEL);
                }
            }
        }
    }

    @Override
    public void finish() {
        assertHolds(seats, SEATS, "seat");
        assertEnds(SEATS, "seat", CONFIRM);

        for (String gid : List.of("held", "hold-hangs")) {
            assertHolds(cards, CARDS, gid);
            assertEnds(CARDS, gid, CONFIRM);
        }
        assertThat(reply(CARDS, "capture-hangs", CANCEL)).isInstanceOf(BranchReply.Refused.class);
        assertEnds(CARDS, "capture-hangs", CONFIRM);
        assertThat(reply(CARDS, "release-hangs", CONFIRM)).isInstanceOf(BranchReply.Refused.class);
        assertEnds(CARDS, "release-hangs", CANCEL);

        assertThat(reply(CARDS, "declined", TRY).toString()).contains("Declined in K\u00f6ln");
        assertThat(reply(CARDS, "declined", CANCEL)).isEqualTo(DONE);
        assertThat(effects.of("declined")).isEmpty();
        assertThat(reply(CARDS, "cancelled-first", TRY)).isInstanceOf(BranchReply.Refused.class);
        assertThat(effects.of("cancelled-first")).isEmpty();

        Patiently.await(
                "no branch is open", MAX_WAIT, () -> cards.reservations(1).isEmpty());
        assertEffects(ORPHAN, CANCEL);
    }

    private static void assertHolds(BranchEndpoint endpoint, String participant, String gid) {
        assertThat(endpoint.tryForResult(call(participant, gid, TRY))
                        .toCompletableFuture()
                        .join())
                .as(gid)
                .isEqualTo(TryReply.done(payload("number 7")));
    }

    private void assertEnds(String participant, String gid, Operation end) {
        assertThat(reply(participant, gid, end)).as(gid).isEqualTo(DONE);
        assertEffects(gid, end);
    }

    private void assertEffects(String gid, Operation end) {
        assertThat(effects.of(gid))
                .as(gid)
                .containsExactly("hold 19.90", (end == CONFIRM ? "capture" : "release") + " 19.90 number 7");
    }

    private BranchReply reply(String participant, String gid, Operation operation) {
        BranchEndpoint endpoint = participant.equals(CARDS) ? cards : seats;
        return endpoint.call(call(participant, gid, operation))
                .toCompletableFuture()
                .join();
    }

    private static BranchCall call(String participant, String gid, Operation operation) {
        TxnOrigin origin =
                new TxnOrigin(LOG_NAME, "coordinator", 1, Instant.now().plus(MAX_WAIT));
        return new BranchCall(gid, "1", participant, operation, 1, origin, payload("19.90"), "");
    }

    private static Payload payload(String text) {
        return Payload.of(Codec.text().write(text));
    }

    private static ParticipantType<String, String> type(String name) {
        return ParticipantType.of(name, Codec.text(), Codec.text());
    }

    @Override
    public void close() {
        cards.close();
        seats.close();
    }

    /** A call hangs after it has taken effect. So a retry with another key takes effect twice. */
    private final class Provider implements OutsideSteps<String, String> {
        @Override
        public String onTry(OutsideCall call, String price) throws Exception {
            stalls.refuseIf(call.gid().equals("declined"));
            send(call, "hold", price);
            stalls.hangIf(call.gid().equals(ORPHAN));
            return "number 7";
        }

        @Override
        public void onConfirm(OutsideCall call, String price, @Nullable String number) throws Exception {
            send(call, "capture", price + " " + number);
        }

        @Override
        public void onCancel(OutsideCall call, String price, @Nullable String number) throws Exception {
            send(call, "release", price + " " + number);
        }

        private void send(OutsideCall call, String verb, String data) throws SQLException, InterruptedException {
            effects.addOnce(call.key(), call.gid(), verb + " " + data);
            stalls.hangIf(call.gid().equals(verb + "-hangs"));
        }
    }
}
