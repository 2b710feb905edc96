package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.BranchReply.Code.BUSINESS;
import static io.coordkit.txn.spi.BranchReply.Code.LATE_TRY;
import static io.coordkit.txn.spi.BranchReply.Code.PAYLOAD_MISMATCH;
import static io.coordkit.txn.spi.BranchReply.Code.STALE_EPOCH;
import static io.coordkit.txn.spi.BranchReply.Code.WRONG_STATE;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how a participant answers calls that are repeated, late, outdated or wrong, or that compete with each other.
 * Part of {@link ParticipantContract}.
 */
abstract class GuardRules extends ParticipantFixture {
    private static final int CLIENTS = 16;

    @Test
    @InSurroundings
    final void T21_aRepeatedOperationIsDone_andTakesEffectOnce() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            Operation end = round % 2 == 0 ? CONFIRM : CANCEL;
            String branch = end + "-" + round;
            for (Operation operation : List.of(TRY, end)) {
                Callable<BranchReply> delivery = () -> call(gid, branch, operation, 1, "payload");
                assertThat(Crowd.run(
                                IntStream.range(0, 5).mapToObj(i -> delivery).toList()))
                        .containsOnly(done());
                assertThat(delivery.call()).isEqualTo(done());
            }
            assertEffects(branch, 1, end == CONFIRM ? 1 : 0, end == CANCEL ? 1 : 0);
        }
    }

    @Test
    @InSurroundings
    final void T22_aCancelWithoutItsTryChangesNothing_andTheTryIsLate() throws Exception {
        assertThat(call(CANCEL)).isEqualTo(done());
        assertThat(call(CANCEL)).isEqualTo(done());
        assertRefused(call(TRY), LATE_TRY);
        assertRefused(call(TRY), LATE_TRY);
        assertEffects("1", 0, 0, 0);
    }

    @Test
    final void T23_aTryAfterAnEffectiveCancelIsLateToo() throws Exception {
        assertThat(call(TRY)).isEqualTo(done());
        assertThat(call(CANCEL)).isEqualTo(done());
        assertRefused(call(TRY), LATE_TRY);
        assertEffects("1", 1, 0, 1);
    }

    @Test
    final void T24_confirmsAndCancelsInTheWrongStateAreRefused() throws Exception {
        assertRefused(call(CONFIRM), WRONG_STATE);
        assertThat(call(TRY)).as("a try after the refused confirm").isEqualTo(done());
        assertThat(call(CONFIRM)).isEqualTo(done());
        assertRefused(call(CANCEL), WRONG_STATE);
        assertEffects("1", 1, 1, 0);
        call(gid, "2", TRY, 1, "payload");
        call(gid, "2", CANCEL, 1, "payload");
        assertRefused(call(gid, "2", CONFIRM, 1, "payload"), WRONG_STATE);
        assertEffects("2", 1, 0, 1);
    }

    @Test
    final void T25_anotherPayloadIsRefused() throws Exception {
        assertThat(call(TRY)).isEqualTo(done());
        for (Operation operation : List.of(TRY, CONFIRM, CANCEL)) {
            assertRefused(call(gid, "1", operation, 1, "Payload"), PAYLOAD_MISMATCH);
        }
        assertEffects("1", 1, 0, 0);
        assertThat(call(CONFIRM)).isEqualTo(done());
    }

    @Test
    final void T25_aCancelledBranchAcceptsACancelWithAnotherPayload() throws Exception {
        assertThat(call(TRY)).isEqualTo(done());
        assertThat(call(CANCEL)).isEqualTo(done());
        assertThat(call(gid, "1", CANCEL, 1, "Payload")).isEqualTo(done());
        assertEffects("1", 1, 0, 1);
    }

    @Test
    final void T26_anOlderEpochIsRefused() throws Exception {
        assertThat(call(gid, "1", TRY, 2, "payload")).isEqualTo(done());
        for (Operation operation : List.of(TRY, CONFIRM, CANCEL)) {
            assertRefused(call(gid, "1", operation, 1, "payload"), STALE_EPOCH);
        }
        assertEffects("1", 1, 0, 0);
        assertThat(call(gid, "1", TRY, 5, "payload"))
                .as("a repeat with a higher epoch")
                .isEqualTo(done());
        assertRefused(call(gid, "1", CONFIRM, 4, "payload"), STALE_EPOCH);
        assertThat(call(gid, "1", CONFIRM, 6, "payload")).isEqualTo(done());
        assertEffects("1", 1, 1, 0);
        assertThat(call(gid, "1", CONFIRM, 8, "payload")).isEqualTo(done());
        call(gid, "1", TRY, 1, "payload"); // may succeed, but must not lower the epoch
        assertRefused(call(gid, "1", CONFIRM, 7, "payload"), STALE_EPOCH);
        assertThat(call(gid, "2", CANCEL, 3, "payload")).isEqualTo(done());
        assertRefused(call(gid, "2", TRY, 2, "payload"), STALE_EPOCH);
    }

    @Test
    final void T27_aBusinessRefusalGivesItsReason_andLeavesNothing() throws Exception {
        String payload = ParticipantContract.REFUSE + "t\u00fckendi";
        for (int i = 0; i < 2; i++) {
            BranchReply reply = call(gid, "1", TRY, 1, payload);
            assertRefused(reply, BUSINESS);
            assertThat(((BranchReply.Refused) reply).reason()).contains("t\u00fckendi");
        }
        assertThat(effects(gid, "1", TRY)).isZero();
        assertThat(call(gid, "1", CANCEL, 1, payload)).isEqualTo(done());
    }

    @Test
    @InSurroundings
    final void T28_anExceptionIsNoAnswer_andLeavesNothing() throws Exception {
        if (lacksTransaction("T28")) {
            return;
        }
        for (Operation operation : List.of(TRY, CONFIRM)) {
            failing = true;
            assertThatThrownBy(() -> call(operation))
                    .as("no answer to %s", operation)
                    .isNotNull();
            assertThat(effects(gid, "1", operation)).isZero();
            failing = false;
            assertThat(call(operation)).isEqualTo(done());
            assertThat(effects(gid, "1", operation)).isEqualTo(1);
        }
    }

    @Test
    final void T29_gidsAndBranchesDifferByEveryCharacter() throws Exception {
        assertThat(call(gid, "b", TRY, 1, "one")).isEqualTo(done());
        assertThat(call(gid, "B", TRY, 1, "two")).isEqualTo(done());
        assertThat(call(gid.toUpperCase(Locale.ROOT), "b", TRY, 1, "three")).isEqualTo(done());
        String longest = gid + "!" + "x".repeat(64 - gid.length() - 2);
        assertThat(call(longest + "1", "~".repeat(32), TRY, 1, "four")).isEqualTo(done());
        assertThat(call(longest + "2", "~".repeat(32), TRY, 1, "five")).isEqualTo(done());
        assertThat(call(gid, "b", CANCEL, 1, "one")).isEqualTo(done());
        assertThat(call(gid, "B", CONFIRM, 1, "two")).isEqualTo(done());
    }

    @Test
    final void T30_callsThatCompeteAreAllAnswered() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            String branch = "branch-" + round;
            List<Callable<BranchReply>> deliveries = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                // Half of the clients call one branch; each of the others calls a branch of its own.
                String target = client % 2 == 0 ? branch : branch + "-" + client;
                Operation operation = client % 4 == 2 ? CANCEL : TRY;
                deliveries.add(() -> call(gid, target, operation, 1, "payload"));
            }
            for (BranchReply reply : Crowd.run(deliveries)) {
                if (!reply.equals(done())) {
                    assertRefused(reply, LATE_TRY);
                }
            }
            assertThat(effects(gid, branch, CANCEL))
                    .as("cancels, one for each try")
                    .isEqualTo(effects(gid, branch, TRY))
                    .isLessThanOrEqualTo(1);
        }
    }

    @Test
    final void T80_theBranchOfAnotherLogIsLeftAlone() throws Exception {
        assertThat(callFrom("home", "shop/1#aaaa", 1, TRY)).isEqualTo(done());
        assertForeign();
        assertRefused(callFrom("other", "without-mark/1", 1, CONFIRM), PAYLOAD_MISMATCH);
        assertEffects("1", 1, 0, 0);

        assertThat(callFrom("renamed", "successor/2#aaaa", 2, CONFIRM)).isEqualTo(done());
        assertForeign();
        assertEffects("1", 1, 1, 0);
    }

    private void assertForeign() throws Exception {
        assertRefused(callFrom("home", "shop/1#bbbb", 1, TRY), PAYLOAD_MISMATCH);
        assertRefused(callFrom("home", "shop/1#bbbb", 9, CONFIRM), PAYLOAD_MISMATCH);
        assertThat(callFrom("home", "shop/1#bbbb", 9, CANCEL)).isEqualTo(done());
        assertThat(callFrom("home", "shop/1#bbbb", 1, CANCEL)).isEqualTo(done());
    }
}
