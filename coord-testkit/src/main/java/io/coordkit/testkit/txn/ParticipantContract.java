package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.BranchReply.Code.HEURISTIC;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that every TCC participant must pass. The rules are described in {@code docs/contributors/contract.md}.
 *
 * <p>To test a participant, extend this class and write business code for the operations try, confirm and cancel. Each
 * operation leaves one durable effect, for example a row, which {@link #effects} counts. The business code must do the
 * following:
 *
 * <ul>
 *   <li>If the payload of a try begins with {@value #REFUSE}, it refuses the try before the effect.
 *   <li>While {@link #mustFail()} returns true, it throws an exception after the effect of each operation.
 *   <li>For rules T38 to T40, a try returns {@link #nextResult}. A confirm or cancel passes the result that it gets to
 *       {@link #receivedResult}. Without that, these rules are skipped.
 *   <li>For rule T30, tries of different branches should compete in the database so that some of them deadlock.
 * </ul>
 *
 * <p>Rules T35 and T37 are skipped unless the business code calls {@link #mustCommitEarly}. Rule T36 is skipped unless
 * the test overrides {@link #lock}. A skipped rule is reported with the reason. T95 applies only with
 * {@link #takesLocks}. The rules for single calls and for results are in superclasses.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class ParticipantContract extends ResultRules {
    /**
     * The beginning of a payload that the business code must refuse when it is tried. The rest of the payload is the
     * reason.
     */
    protected static final String REFUSE = "refuse:";

    /**
     * How the business code must commit its database transaction too early, that is, before the participant commits it.
     */
    protected enum EarlyCommit {
        /** The business code must not commit. */
        NONE,
        /** By a statement with an implicit commit, for example {@code TRUNCATE}. */
        STATEMENT,
        /** By a stored procedure that commits. */
        PROCEDURE
    }

    @Test
    @InSurroundings
    final void T31_anOpenReservationIsCompletedAsItsHomeLogSays() throws Exception {
        outcomes.put("kept", new InquiryReply.Confirm(3));
        outcomes.put("given-back", new InquiryReply.Cancel(1, "no"));
        call(gid, "kept", TRY, 1, "payload");
        call(gid, "given-back", TRY, 2, "payload");
        await("both are completed", () -> isCompleted("kept") && isCompleted("given-back"));
        assertEffects("kept", 1, 1, 0);
        assertEffects("given-back", 1, 0, 1);
    }

    @Test
    final void T32_withoutAnAnswerAReservationStays() throws Exception {
        silent = true;
        call(gid, "silent", TRY, 1, "payload");
        await("the participant has asked twice", () -> inquiries("silent") >= 2 || isCompleted("silent"));
        silent = false;
        await(
                "the participant has heard that nothing is decided",
                () -> inquiries("silent") >= 3 || isCompleted("silent"));
        assertEffects("silent", 1, 0, 0);
        assertThat(call(gid, "silent", CONFIRM, 1, "payload")).isEqualTo(done());
        assertEffects("silent", 1, 1, 0);
    }

    @Test
    final void T33_anInquiryRepeatsTheDataOfTheTry() throws Exception {
        call(gid, "asked", TRY, 1, "payload");
        await("the participant has asked", () -> inquiries("asked") > 0);
        assertThat(inquiries).allSatisfy(each -> assertThat(each).isEqualTo(new Inquiry(gid, "asked", origin)));
    }

    @Test
    final void T81_anInquiryNamesTheParticipantAndThePayload() throws Exception {
        call(gid, "asked", TRY, 1, "payload");
        await("the participant has asked", () -> inquiries("asked") > 0);

        assertThat(inquiries.element().participant()).isEqualTo("participant");
        assertThat(inquiries.element().payloadHash())
                .isEqualTo("239f59ed55e737c77147cf55ad0c1b030b6d7ee748a7426952f9b852d5a935e5");
    }

    @Test
    final void T34_completedBranchesAreNotAskedAbout() throws Exception {
        List<String> ended = List.of("confirmed", "cancelled", "never-tried");
        call(gid, "confirmed", TRY, 1, "payload");
        call(gid, "confirmed", CONFIRM, 1, "payload");
        call(gid, "cancelled", TRY, 1, "payload");
        call(gid, "cancelled", CANCEL, 1, "payload");
        call(gid, "never-tried", CANCEL, 1, "payload");
        call(gid, "later", TRY, 1, "payload");
        // After two outcome queries, all those that were sent before the branches were completed have arrived.
        await("the participant has asked twice about the later branch", () -> inquiries("later") >= 2);
        long seen = inquiries("later");
        List<Long> before = ended.stream().map(this::inquiries).toList();
        await("the participant has asked twice more", () -> inquiries("later") >= seen + 2);
        assertThat(ended.stream().map(this::inquiries)).containsExactlyElementsOf(before);
    }

    @Test
    final void T35_aStatementWithAnImplicitCommitIsRefusedBeforeItRuns() throws Exception {
        if (lacksTransaction("T35")) {
            return;
        }
        for (Operation operation : List.of(TRY, CONFIRM)) {
            callWithEarlyCommit(operation, EarlyCommit.STATEMENT);
            assertThat(effects(gid, "1", operation)).isZero();
            assertThat(call(operation)).isEqualTo(done());
            assertThat(effects(gid, "1", operation)).isEqualTo(1);
        }
    }

    /** Calls an operation whose business code commits too early. The answer must not be "done". */
    private void callWithEarlyCommit(Operation operation, EarlyCommit how) throws Exception {
        earlyCommit = how;
        try {
            assertThat(call(operation)).isNotEqualTo(done());
        } catch (ExecutionException e) {
            // No answer is also correct, since the coordinator retries the call.
        } finally {
            earlyCommit = EarlyCommit.NONE;
            assumeTrue(earlyCommitIsAsked, "the business code does not call mustCommitEarly()");
        }
    }

    @Test
    final void T36_oneLockedReservationDelaysNoOther() throws Exception {
        List<String> others =
                IntStream.range(0, ROUNDS).mapToObj(i -> "free-" + i).toList();
        call(gid, "locked", TRY, 1, "payload");
        Runnable unlock = lock(gid, "locked");
        try {
            for (String branch : others) {
                call(gid, branch, TRY, 1, "payload");
            }
            outcomes.put("locked", new InquiryReply.Cancel(1, "no"));
            others.forEach(branch -> outcomes.put(branch, new InquiryReply.Cancel(1, "no")));
            await("the other reservations are completed", () -> others.stream().allMatch(this::isCompleted));
            assertThat(isCompleted("locked")).isFalse();
        } finally {
            unlock.run();
        }
        await("the locked reservation is completed", () -> isCompleted("locked"));
    }

    @Test
    final void T95_confirmsAndCancelsWaitForTheLockOfTheirTry_unlessNothingIsReserved() throws Exception {
        if (!takesLocks()) {
            Conformance.notPromised(getClass(), "locking", "T95");
            return;
        }
        useLockingParticipant();
        List<String> ended = List.of("confirmed", "cancelled", "swept");
        for (String branch : ended) {
            assertThat(call(gid, branch, TRY, 1, "payload")).isEqualTo(done());
        }
        Runnable release = holdLockOfSteps();
        try {
            send("confirmed", CONFIRM);
            send("cancelled", CANCEL);
            outcomes.put("swept", new InquiryReply.Cancel(1, "no"));
            long asked = inquiries("swept");
            assertThat(call(gid, "never-tried", CANCEL, 1, "payload")).isEqualTo(done());
            await(
                    "the participant has asked twice more",
                    () -> inquiries("swept") >= asked + 2 || isCompleted("swept"));
            assertThat(ended).noneMatch(this::isCompleted);
        } finally {
            release.run();
        }
        // The participant may have given up a call meanwhile.
        outcomes.put("confirmed", new InquiryReply.Confirm(1));
        outcomes.put("cancelled", new InquiryReply.Cancel(1, "no"));
        await("all are completed", () -> ended.stream().allMatch(this::isCompleted));
        assertEffects("confirmed", 1, 1, 0);
        assertEffects("cancelled", 1, 0, 1);
        assertEffects("swept", 1, 0, 1);
    }

    @Test
    final void T37_aBranchWhoseProcedureCommittedIsHeuristic() throws Exception {
        if (lacksTransaction("T37")) {
            return;
        }
        callWithEarlyCommit(TRY, EarlyCommit.PROCEDURE);
        int effects = effects(gid, "1", TRY);
        if (effects == 0) { // the database has rejected the commit, as PostgreSQL does
            assertThat(call(TRY)).isEqualTo(done());
            assertEffects("1", 1, 0, 0);
            return;
        }
        for (Operation operation : List.of(TRY, CONFIRM, CANCEL)) {
            assertRefused(call(operation), HEURISTIC);
        }
        assertEffects("1", effects, 0, 0);
    }
}
