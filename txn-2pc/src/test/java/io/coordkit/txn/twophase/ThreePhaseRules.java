package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Three-phase commit, in which a participant that is cut off ends its branch alone. */
abstract class ThreePhaseRules extends XaForeignBranchRules {

    @Test
    @InSurroundings
    void X26_threePhases_endAsTheyAreTold_howeverOften() throws Exception {
        XaParticipant<String> participant = openForThreePhases();
        for (int attempt = 1; attempt <= 2; attempt++) {
            assertThat(ask(participant, Operation.CAN_COMMIT, "a", attempt)).isEqualTo(new BranchReply.Done());
        }
        for (int attempt = 1; attempt <= 2; attempt++) {
            assertThat(ask(participant, Operation.PRE_COMMIT, "a", attempt)).isEqualTo(new BranchReply.Done());
        }
        assertThat(items()).isZero();
        for (int attempt = 1; attempt <= 2; attempt++) {
            assertThat(ask(participant, Operation.CONFIRM, "a", attempt)).isEqualTo(new BranchReply.Done());
            assertThat(items()).isEqualTo(1);
        }
        assertThat(participant.endedAlone(10)).isEmpty();
        assertThat(codeOf(ask(participant, Operation.PRE_COMMIT, "a", 3))).isEqualTo(BranchReply.Code.WRONG_STATE);
    }

    @Test
    void X27_threePhases_canBeCancelledAfterEither() throws Exception {
        for (boolean preCommitted : new boolean[] {false, true}) {
            XaParticipant<String> participant = openForThreePhases();
            vote(participant, preCommitted);
            assertThat(ask(participant, Operation.CANCEL, "a", 1)).isEqualTo(new BranchReply.Done());
            assertThat(prepared()).isZero();
            assertThat(items()).isZero();
            assertThat(participant.endedAlone(10)).isEmpty();
            participant.close();
        }
    }

    @Test
    void X28_aloneAfterItsVote_itRollsBack_andSaysSoToWhoeverCommits() throws Exception {
        XaParticipant<String> participant = leftAlone(false);
        assertThat(items()).isZero();
        assertThat(participant.endedAlone(10))
                .singleElement()
                .satisfies(ending -> assertThat(ending.committed()).isFalse())
                .satisfies(ending -> assertThat(ending.decided()).isNull());
        assertThat(codeOf(ask(participant, Operation.PRE_COMMIT, "a", 1))).isEqualTo(BranchReply.Code.WRONG_STATE);
        assertThat(codeOf(ask(participant, Operation.CAN_COMMIT, "a", 2))).isEqualTo(BranchReply.Code.HEURISTIC);
        assertThat(codeOf(ask(participant, Operation.CONFIRM, "a", 1))).isEqualTo(BranchReply.Code.HEURISTIC);
        assertThat(participant.endedAlone(10)).singleElement().matches(LoneEnding::isContradicted);
        assertThat(items()).isZero();
    }

    @Test
    void X29_aloneAfterThePreCommit_itCommits_andSaysSoToWhoeverCancels() throws Exception {
        XaParticipant<String> participant = leftAlone(true);
        assertThat(items()).isEqualTo(1);
        assertThat(codeOf(ask(participant, Operation.CANCEL, "a", 1))).isEqualTo(BranchReply.Code.HEURISTIC);
        assertThat(participant.endedAlone(10)).singleElement().matches(LoneEnding::isContradicted);
        assertThat(items()).isEqualTo(1);
    }

    @Test
    void X30_aloneAndRight_isRecorded_andAcknowledged() throws Exception {
        XaParticipant<String> participant = leftAlone(true);
        assertThat(ask(participant, Operation.CONFIRM, "a", 1)).isEqualTo(new BranchReply.Done());
        assertThat(items()).isEqualTo(1);
        assertThat(participant.endedAlone(10))
                .singleElement()
                .satisfies(ending -> assertThat(ending.committed()).isTrue())
                .satisfies(ending -> assertThat(ending.decided()).isTrue());
    }

    @Test
    void X31_whatEndedAlone_asksWhatWasDecided_afterARestart() throws Exception {
        leftAlone(true).close();
        XaParticipant<String> participant = openForThreePhases();
        outcome = new InquiryReply.Cancel(1, "aborted");
        reachable = true;
        await("it knows", () -> participant.endedAlone(10).get(0).isContradicted());
        assertThat(items()).isEqualTo(1);
    }

    @Test
    void X31_whatEndedAlone_isAskedAbout_thoughNobodyKnowsOfManyBefore() throws Exception {
        XaParticipant<String> participant = leftAlone(true);
        for (int i = 0; i < 150; i++) {
            note("lost-" + i, "Y", "lost", 1, "NULL, NULL");
        }
        outcome = new InquiryReply.Cancel(1, "aborted");
        reachable = true;
        await("it knows", () -> participant.endedAlone(1).get(0).isContradicted());
    }

    @Test
    void X31_whatIsToldLate_isKeptFromThenOn() throws Exception {
        openForThreePhases().close(); // creates the table
        note(gid, "N", "home", 1, "NULL, NULL");
        outcome = new InquiryReply.Confirm(1);
        XaParticipant<String> first = openForThreePhases();
        await("it knows", () -> first.endedAlone(1).get(0).isContradicted());
        first.close();
        note("told long ago", "N", "home", 1, "'C', 1");
        XaParticipant<String> second = openForThreePhases();
        await("what was told long ago is forgotten", () -> second.endedAlone(10).size() == 1);
        assertThat(second.endedAlone(10)).singleElement().matches(LoneEnding::isContradicted);
    }

    /** Inserts the row of a branch that was begun long ago. */
    private void note(String ofGid, String state, String home, long changedMillis, String decidedAndWhen)
            throws SQLException {
        execute("INSERT INTO coordkit_xa_three_phase (gid, branch, coordinator, deadline_ms, state, home, changed_ms,"
                + " decided, decided_ms) VALUES ('" + ofGid + "', '1', 'first/1', 1, '" + state + "', '" + home + "', "
                + changedMillis + ", " + decidedAndWhen + ")");
    }

    @Test
    void X32_aloneSinceBeforeARestart_itEndsAllTheSame_asItHadVoted() throws Exception {
        deadline = Instant.now().plusMillis(200);
        XaParticipant<String> first = openForThreePhases();
        vote(first, true);
        reachable = false;
        first.close();
        XaParticipant<String> second = openForThreePhases();
        await("it has ended", () -> items() == 1);
        await("it is recorded", () -> second.endedAlone(10).size() == 1);
    }

    @Test
    void X32_aloneInAnotherRun_itEndsByThatRunsDeadline() throws Exception {
        XaParticipant<String> participant = openForThreePhases();
        assertThat(codeOf(ask(participant, Operation.CAN_COMMIT, "no", 1))).isEqualTo(BranchReply.Code.BUSINESS);
        deadline = Instant.now().plusMillis(200);
        vote(participant, false);
        reachable = false;
        await("it has ended", () -> prepared() == 0);
        assertThat(participant.endedAlone(10)).hasSize(1);
    }

    @Test
    void X33_whoIsAnswered_isNotAlone_norBeforeTheDeadline() throws Exception {
        deadline = Instant.now().plusMillis(200);
        XaParticipant<String> participant = openForThreePhases();
        vote(participant, true);
        awaitLoneliness(); // the log answers "undecided" all the time
        assertThat(prepared()).isEqualTo(1);
        outcome = new InquiryReply.Cancel(1, "aborted");
        await("it has ended as it was told", () -> prepared() == 0);
        assertThat(items()).isZero();
        assertThat(participant.endedAlone(10)).isEmpty();
        await("its row is gone", () -> count("coordkit_xa_three_phase") == 0);
        participant.close();

        deadline = Instant.now().plusSeconds(3600);
        reachable = false;
        vote(openForThreePhases(), true);
        awaitLoneliness();
        assertThat(prepared()).isEqualTo(1);
        endWhatIsPrepared();
    }

    @Test
    void X33_whomAnotherProcessHasHeard_isNotAlone() throws Exception {
        Duration silence = Duration.ofSeconds(6);
        XaParticipant<String> other = open(builder -> builder.endsAlone(silence));
        XaParticipant<String> cutOff = open(builder -> builder.endsAlone(silence));
        deadline = Instant.now().plusSeconds(7);
        reachable = false;
        vote(cutOff, false);
        // The pre-commit comes long before the deadline, but less than that silence before it.
        LockSupport.parkNanos(Duration.ofMillis(1500).toNanos());
        long told = System.nanoTime();
        assertThat(ask(other, Operation.PRE_COMMIT, "a", 1)).isEqualTo(new BranchReply.Done());
        await("it has ended", () -> prepared() == 0);
        assertThat(Duration.ofNanos(System.nanoTime() - told)).isGreaterThanOrEqualTo(silence.minusMillis(10));
        assertThat(items()).isEqualTo(1);
    }

    @Test
    void X33_whileTheLogAnswersAnotherProcess_itIsNotAlone() throws Exception {
        // In this time, the other process must scan twice, open a connection, and store the log's first answer.
        Duration silence = Duration.ofSeconds(6);
        open(() -> true, builder -> builder.endsAlone(silence));
        XaParticipant<String> cutOff = open(builder -> builder.endsAlone(silence));
        deadline = Instant.now().plusSeconds(1);
        reachable = false;
        vote(cutOff, false);
        LockSupport.parkNanos(silence.multipliedBy(2).toNanos()); // the log answers "undecided" all the time
        assertThat(prepared()).isEqualTo(1);
        endWhatIsPrepared();
        assertThat(cutOff.endedAlone(10)).isEmpty();
    }

    @Test
    void X34_whatAnEarlierRunHasLeft_endsNoOther() throws Exception {
        XaParticipant<String> participant = openForThreePhases();
        for (Operation vote : List.of(Operation.TRY, Operation.CAN_COMMIT)) {
            deadline = Instant.now().plusMillis(200);
            assertThat(codeOf(ask(participant, Operation.CAN_COMMIT, "no", 1))).isEqualTo(BranchReply.Code.BUSINESS);
            deadline = Instant.now().plusSeconds(3600);
            assertThat(ask(participant, vote, "a", 1)).isEqualTo(new BranchReply.Done());
            reachable = false;
            awaitLoneliness();
            assertThat(prepared()).as("%s", vote).isEqualTo(1);
            assertThat(participant.endedAlone(10)).isEmpty();
            reachable = true;
            assertThat(ask(participant, Operation.CANCEL, "a", 1)).isEqualTo(new BranchReply.Done());
        }
    }

    @Test
    void X34_aTwoPhaseCommit_isNeverEndedAlone() throws Exception {
        deadline = Instant.now().minusSeconds(1);
        XaParticipant<String> participant = openForThreePhases();
        assertThat(ask(participant, Operation.TRY, "a", 1)).isEqualTo(new BranchReply.Done());
        reachable = false;
        awaitLoneliness();
        assertThat(prepared()).isEqualTo(1);
        assertThat(participant.endedAlone(10)).isEmpty();
        await(
                "its age is seen",
                () -> participant.inDoubt().stream()
                        .anyMatch(waiting ->
                                waiting.gid().equals(gid) && waiting.age().compareTo(ALONE) > 0));
        endWhatIsPrepared();
    }

    /** Ends the branch, so that it does not disturb other tests on the server. */
    private void endWhatIsPrepared() {
        outcome = new InquiryReply.Cancel(1, "the test is over");
        reachable = true;
        await("nothing is prepared", () -> prepared() == 0);
    }

    @Test
    void X35_withoutEndsAlone_itTakesNoPartInThreePhases() throws Exception {
        XaParticipant<String> participant = open();
        assertThat(ask(participant, Operation.CAN_COMMIT, "a", 1))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.reason()).contains("'shop'", "endsAlone"));
        assertThat(codeOf(ask(participant, Operation.PRE_COMMIT, "a", 1))).isEqualTo(BranchReply.Code.WRONG_STATE);
        assertThat(prepared()).isZero();
    }

    @Test
    void X50_whatWasDecided_isDone_whenItsDatabaseFailsThen_andNobodyCanBeAskedAnyMore() throws Exception {
        for (boolean commit : new boolean[] {true, false}) {
            for (boolean called : new boolean[] {true, false}) {
                // Long enough that the branch does not end by itself before the call, even on a busy machine.
                deadline = Instant.now().plusMillis(called ? 3_000 : 200);
                AtomicBoolean down = new AtomicBoolean();
                XaParticipant<String> participant = openOnAServerThatFails(commit, down);
                vote(participant, true);
                if (called) {
                    // The scan may act on the stored decision first. The call then fails while it looks for the branch.
                    assertThatThrownBy(() -> ask(participant, commit ? Operation.CONFIRM : Operation.CANCEL, "a", 1))
                            .hasMessageFindingMatch("Database 'shop' ((did not answer|failed at) the|did not list) ");
                } else {
                    outcome = commit ? new InquiryReply.Confirm(1) : new InquiryReply.Cancel(1, "aborted");
                    await("its server fails", down::get);
                }
                reachable = false;
                outcome = new InquiryReply.Undecided();
                down.set(false);
                XaParticipant<String> later = called ? openAfter(participant) : participant;
                await("it has ended as was decided", () -> prepared() == 0 && items() == (commit ? 1 : 0));
                assertThat(later.endedAlone(10))
                        .as("it was decided, and so no guess")
                        .isEmpty();
                await("its row is gone", () -> count("coordkit_xa_three_phase") == 0);
                reachable = true;
                assertThat(ask(later, commit ? Operation.CONFIRM : Operation.CANCEL, "a", 2))
                        .isEqualTo(new BranchReply.Done());
                later.close();
                execute("DELETE FROM item");
                execute("DELETE FROM coordkit_xa_guard");
            }
        }
    }

    @Test
    void X50_whatWasDecided_isNotKept_whenWhoeverHasDoneItDiedBeforeItSaidSo() throws Exception {
        openForThreePhases();
        note(gid, "P", "home", System.currentTimeMillis(), "'C', 1");
        await("its row is gone", () -> count("coordkit_xa_three_phase") == 0);
    }

    /** Opens a participant whose server fails when a branch is to be ended there. */
    private XaParticipant<String> openOnAServerThatFails(boolean commit, AtomicBoolean down) {
        XaDatabase healthy = database;
        Point ending = new Point("XAResource." + (commit ? "commit" : "rollback"), false, Victim.SERVER);
        database = XaDatabase.of(
                "shop",
                new FragileProcess(ending, 1)
                        .around(TwoPhaseFixture.downWhile(down, healthy.source()), () -> down.set(true)));
        try {
            return openForThreePhases();
        } finally {
            database = healthy;
        }
    }

    private XaParticipant<String> openAfter(XaParticipant<String> first) {
        first.close();
        return openForThreePhases();
    }
}
