package io.coordkit.txn.tcc.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An end by force stops the open branches, also those that the decision has never reached. */
class ForcedEndTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> ROOMS = ParticipantType.of("rooms", Codec.text());

    private final JdbcDataSource database = new JdbcDataSource();
    private final List<Operation> ran = new CopyOnWriteArrayList<>();
    private final List<BranchCall> lost = new CopyOnWriteArrayList<>();

    /** Lets only the try arrive. */
    private final class Unreached implements BranchEndpoint, BranchAdmins {
        private final GuardedParticipant participant;
        private final boolean votesYes;

        Unreached(GuardedParticipant participant, boolean votesYes) {
            this.participant = participant;
            this.votesYes = votesYes;
        }

        @Override
        public CompletionStage<BranchReply> call(BranchCall call) {
            if (call.operation() == Operation.TRY) {
                return participant
                        .call(call)
                        .thenApply(reply ->
                                votesYes ? reply : new BranchReply.Refused(BranchReply.Code.BUSINESS, "too late"));
            }
            lost.add(call);
            return CompletableFuture.failedStage(new IOException("no connection"));
        }

        @Override
        public List<BranchAdmin> branchAdmins() {
            return List.of(participant.admin());
        }
    }

    private GuardedParticipantBuilder<String> rooms(boolean isExternal) {
        if (isExternal) {
            OutsideSteps<String, Void> steps = new OutsideSteps<>() {
                @Override
                public @Nullable Void onTry(OutsideCall call, String room) {
                    return null;
                }

                @Override
                public void onConfirm(OutsideCall call, String room, @Nullable Void none) {
                    ran.add(Operation.CONFIRM);
                }

                @Override
                public void onCancel(OutsideCall call, String room, @Nullable Void none) {
                    ran.add(Operation.CANCEL);
                }
            };
            return GuardedParticipant.outside(database, ROOMS, steps, KeyGuarantee.repeatsAnswers(Duration.ofDays(1)));
        }
        TccSteps<String, Void> steps = TccSteps.of(
                (step, room) -> null,
                (step, room, none) -> ran.add(Operation.CONFIRM),
                (step, room, none) -> ran.add(Operation.CANCEL));
        return GuardedParticipant.on(database, ROOMS, steps);
    }

    @ParameterizedTest
    @CsvSource({
        "false, CONFIRM, true", "false, CANCEL, true", "false, CONFIRM, false",
        "true, CONFIRM, true", "true, CANCEL, true", "true, CANCEL, false"
    })
    void workIsDoneOnce_byHandOrAfterARetry(boolean isExternal, Operation end, boolean byHand) throws Exception {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        boolean commit = end == Operation.CONFIRM;
        try (GuardedParticipant rooms = rooms(isExternal).asksNobody().open();
                Tcc tcc = TccCoordinator.builder()
                        .log(SqlTxnLog.using(database))
                        .maxAttempts(1)
                        .participant("rooms", new Unreached(rooms, commit))
                        .open()) {
            var _ = tcc.begin("trip").timeout(WAIT).run(tx -> tx.enlist(ROOMS, "single"));
            Patiently.await(
                    "the mark", WAIT, () -> !tcc.admin().needingAttention(1).isEmpty());

            assertThat(tcc.admin().force("trip", commit, "ticket 7").state().isFinished())
                    .isTrue();

            assertThat(rooms.call(lost.get(0))).succeedsWithin(WAIT).isInstanceOf(BranchReply.Refused.class);
            BranchDetails stopped = rooms.admin().needingAttention(1).get(0);
            assertThat(stopped.call()).contains(end);
            assertThat(stopped.history()).singleElement().asString().contains("ticket 7");
            if (byHand) {
                rooms.admin().settle(stopped.id(), stopped.revision(), true, "operator", "done by hand");
            } else {
                rooms.admin().retry(stopped.id(), stopped.revision(), "operator", "it is back");
            }
            assertThat(rooms.call(lost.get(0))).succeedsWithin(WAIT).isEqualTo(new BranchReply.Done());
            assertThat(ran).isEqualTo(byHand ? List.of() : List.of(end));
        }
    }
}
