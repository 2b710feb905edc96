package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Branches of a usual participant and of one with external calls. A gid says what has happened to its branch. */
final class BranchIncidents extends Incidents {
    private static final BranchReply DONE = new BranchReply.Done();
    private static final int FAILURES_FOR_ATTENTION = 20;

    private final Participant cards;
    private final Participant seats;

    BranchIncidents(DataSource database, Stalls stalls) {
        super(database, stalls);
        TccSteps<String, String> steps = TccSteps.of(
                (step, price) -> "number 7",
                (step, price, number) -> {
                    hangIfDeadly(step.gid());
                    stalls.failIf(true);
                    Effects.add(step.connection(), "seats " + step.gid(), String.valueOf(number));
                },
                (step, price, number) -> Effects.add(step.connection(), "seats " + step.gid(), "cancel"));
        this.seats = new Participant("seats", GuardedParticipant.on(database, type("seats"), steps));
        this.cards = new Participant(
                "cards",
                GuardedParticipant.outside(
                        database, type("cards"), new Provider(), KeyGuarantee.repeatsAnswers(Backlog.MEMORY)));
    }

    private static ParticipantType<String, String> type(String name) {
        return ParticipantType.of(name, Codec.text(), Codec.text());
    }

    @Override
    void beginDeadlyCall(String gid, int attempt) {
        if (attempt == 1) {
            assertThat(seats.send(gid, Operation.TRY, 1).join()).isEqualTo(DONE);
        }
        var _ = seats.send(gid, Operation.CONFIRM, attempt);
    }

    @Override
    void leave() {
        seats.assertStopped("deadly");
        for (Participant each : List.of(cards, seats)) {
            each.failToConfirm("failing", 1 + FAILURES_FOR_ATTENTION);
            for (String gid : List.of("stopped", "undone", "ended")) {
                each.failToConfirm(gid, 2);
                each.stop(gid);
            }
            each.settle("undone", false);
            each.settle("ended", true);
        }
        assertThatThrownBy(cards.send("reported", Operation.TRY, 1)::join).hasStackTraceContaining("not yet");
        cards.stop("reported");
        byte[] number = Codec.text().write("by hand");
        assertThat(cards.admin.settle("reported/1", cards.show("reported").revision(), number, "ann", "held"))
                .isTrue();
    }

    @Override
    void finish() {
        for (Participant each : List.of(cards, seats)) {
            assertThat(each.admin.needingAttention(10))
                    .extracting(BranchDetails::gid)
                    .contains("failing", "stopped");
            assertThat(each.show("failing").lastError()).contains("not yet");
            assertThat(each.confirm("failing")).containsExactly("number 7");
            assertThat(each.retry("stopped")).containsExactly("number 7");
            assertThat(each.show("ended").state()).isEqualTo("confirmed");
            assertThat(each.show("ended").history()).hasSize(2).allMatch(line -> line.contains("ann"));
        }
        assertThat(seats.confirm("ended")).isEmpty();
        assertThat(seats.confirm("undone")).containsExactly("number 7");
        assertThat(cards.confirm("undone")).as("a second key").containsExactly("number 7", "number 7");
        assertThat(cards.confirm("reported")).containsExactly("by hand");
        for (String gid : DEADLY) {
            assertThat(seats.retry(gid)).containsExactly("number 7");
        }
        assertThat(seats.admin.list("", 10)).isEmpty();
        assertThat(cards.admin.list("", 10)).isEmpty();
    }

    @Override
    public void close() {
        cards.guard.close();
        seats.guard.close();
    }

    /** Acts as the coordinator and the operator of one participant. */
    private final class Participant {
        final String name;
        final GuardedParticipant guard;
        final BranchAdmin admin;

        Participant(String name, GuardedParticipantBuilder<String> builder) {
            this.name = name;
            this.guard = builder.retention(Backlog.MEMORY).asksNobody().open();
            this.admin = guard.admin();
        }

        void failToConfirm(String gid, int attempts) {
            assertThat(send(gid, Operation.TRY, 1).join()).isEqualTo(DONE);
            for (int attempt = 1; attempt <= attempts; attempt++) {
                assertThatThrownBy(send(gid, Operation.CONFIRM, attempt)::join).hasStackTraceContaining("not yet");
            }
        }

        void stop(String gid) {
            assertThat(admin.stop(gid + "/1", show(gid).revision(), "ann", "to check"))
                    .isTrue();
        }

        void settle(String gid, boolean tookEffect) {
            assertThat(admin.settle(gid + "/1", show(gid).revision(), tookEffect, "ann", "checked"))
                    .isTrue();
        }

        void assertStopped(String gid) {
            assertThat(send(gid, Operation.CONFIRM, 2).join()).as(gid).isInstanceOf(BranchReply.Refused.class);
            assertThat(show(gid).state()).isEqualTo("stopped");
        }

        /** Returns the effects. */
        List<String> retry(String gid) {
            assertStopped(gid);
            assertThat(admin.retry(gid + "/1", show(gid).revision(), "ann", "repaired"))
                    .isTrue();
            return confirm(gid);
        }

        /** Returns the effects. */
        List<String> confirm(String gid) {
            assertThat(send(gid, Operation.CONFIRM, 2).join()).as(gid).isEqualTo(DONE);
            return effects.of(name + " " + gid);
        }

        BranchDetails show(String gid) {
            return admin.show(gid + "/1").orElseThrow();
        }

        CompletableFuture<BranchReply> send(String gid, Operation operation, int attempt) {
            TxnOrigin origin =
                    new TxnOrigin("orders", "coordinator", 1, Instant.now().plus(Backlog.MAX_WAIT));
            return guard.call(new BranchCall(gid, "1", name, operation, attempt, origin, Payload.of(new byte[0]), ""))
                    .toCompletableFuture();
        }
    }

    /** A confirm fails after it has taken effect. So each of its keys is an effect. */
    private final class Provider implements OutsideSteps<String, String> {
        @Override
        public String onTry(OutsideCall call, String price) {
            stalls.failIf(call.gid().equals("reported"));
            return "number 7";
        }

        @Override
        public void onConfirm(OutsideCall call, String price, @Nullable String number) throws SQLException {
            effects.addOnce(call.key(), "cards " + call.gid(), String.valueOf(number));
            stalls.failIf(true);
        }

        @Override
        public void onCancel(OutsideCall call, String price, @Nullable String number) throws SQLException {
            effects.addOnce(call.key(), "cards " + call.gid(), "cancel");
        }
    }
}
