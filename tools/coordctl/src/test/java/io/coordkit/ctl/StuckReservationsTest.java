package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.LONG;
import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator sees each stuck reservation of {@code docs/production/runbook.md}, and follows the advice of coordctl. */
@Tag("slow")
@Tag("extended")
class StuckReservationsTest extends BranchCases {
    private final Jdbi jdbi = Jdbi.create(pool);
    private volatile boolean isRepaired;

    StuckReservationsTest() {
        super("reservation");
    }

    @Override
    void assertData(int sales) {
        assertThat(stock()).containsExactly(1 - sales, 0, sales);
    }

    private List<Integer> stock() {
        return jdbi.withHandle(db -> db.select("SELECT available, reserved, sold FROM stock")
                .map((row, context) -> List.of(row.getInt(1), row.getInt(2), row.getInt(3)))
                .one());
    }

    /** The first half of a step. */
    private static String take(Operation step) {
        return "UPDATE stock SET " + (step == TRY ? "available = available - 1" : "reserved = reserved - 1");
    }

    /** The second half of a step. */
    private static String put(Operation step) {
        String column = step == TRY ? "reserved" : step == CONFIRM ? "sold" : "available";
        return "UPDATE stock SET " + column + " = " + column + " + 1";
    }

    private void byHand(String... statements) throws SQLException {
        TxnShop.execute(pool.getJdbcUrl(), statements);
    }

    private GuardedParticipantBuilder<String> warehouse(Store store, Operation failing) throws SQLException {
        database(store);
        byHand("CREATE TABLE stock (available INT, reserved INT, sold INT)", "INSERT INTO stock VALUES (1, 0, 0)");
        return participant(failing);
    }

    /** Until the repair, one step calls the procedure {@code audit} between its halves. It fails if there is none. */
    private GuardedParticipantBuilder<String> participant(Operation failing) {
        TccSteps.End<String, Void> work = (step, order, none) -> {
            Operation operation = step.call().operation();
            step.handle().execute(take(operation));
            if (operation == failing && !isRepaired) {
                step.handle().execute("CALL audit()");
            }
            step.handle().execute(put(operation));
        };
        TccSteps.Try<String, Void> reserve = (step, order) -> {
            work.run(step, order, null);
            return null;
        };
        return GuardedParticipant.on(pool, ParticipantType.of("card", Codec.text()), TccSteps.of(reserve, work, work));
    }

    @Test
    void aCancelThatFails_untilItsCauseIsRemoved() throws Exception {
        Coordkit kit = stuck(warehouse(Store.H2, CANCEL), CANCEL);
        Ctl shown = listed();

        isRepaired = true;
        follow(shown, "Remove the cause");

        assertEnded(kit, CANCEL);
    }

    @Test
    void aConfirmThatNeverSucceeds_isSettledAndNotForced() throws Exception {
        Coordkit kit = stuck(warehouse(Store.H2, CONFIRM), CONFIRM);
        assertThat(ctl("txn show order").out())
                .contains("will still confirm itself", "coordctl reservation show order/1")
                .doesNotContain("txn force");
        assertThat(ctl("outside show order/1").err()).contains("coordctl reservation");
        assertThat(ctl("reservation show order/1 --data").out()).contains("request (1 bytes):\n  | a\n");

        Ctl shown = stopped();
        assertThat(shown.out()).contains("do its work by hand");
        byHand(take(CONFIRM), put(CONFIRM));

        assertEnds(kit, follow(shown, "done exactly once"), CONFIRM);
    }

    @Test
    void aForcedConfirm_isStopped_andSettledAfterTheWorkByHand() throws Exception {
        Coordkit kit = stuck(warehouse(Store.H2, CONFIRM), CONFIRM);

        Ctl shown = follow(ctl("txn force order --commit --reason x").expect(ExitCode.DONE), "are stopped");
        byHand(take(CONFIRM), put(CONFIRM));
        follow(shown, "done exactly once");

        assertEnded(kit, CONFIRM);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConfirmThatIsStopped_isRetried(boolean byDeaths) throws Exception {
        Coordkit kit = stuck(warehouse(Store.H2, CONFIRM), CONFIRM);
        if (byDeaths) {
            afterDeaths(kit, "coordkit_tcc_guard");
        } else {
            stopped();
        }

        isRepaired = true;

        assertEnds(kit, follow(listed(), "If you have removed the cause"), CONFIRM);
    }

    @Test
    void aCancelThatKillsItsProcess_isSettled() throws Exception {
        Coordkit kit = stuck(warehouse(Store.H2, CANCEL), CANCEL);
        afterDeaths(kit, "coordkit_tcc_guard");
        // A hanging call that returns would resume the branch.
        assertThat(listed().out()).containsPattern("state: +failed").doesNotContain("reservation settle");

        Ctl shown = stopped();
        byHand(take(CANCEL), put(CANCEL));

        assertEnds(kit, follow(shown, "if nothing is reserved"), CANCEL);
    }

    @ParameterizedTest
    @CsvSource({
        "TRY, Undo by hand what is done twice or only in part, CANCEL, nothing is reserved",
        "CONFIRM, Make sure by hand, CONFIRM, done exactly once"
    })
    void aProcedureThatCommits(Operation committing, String advice, Operation repair, String finding) throws Exception {
        GuardedParticipantBuilder<String> warehouse = warehouse(Store.MARIADB, committing);
        byHand("CREATE PROCEDURE audit() COMMIT");
        Coordkit kit = stuck(warehouse, committing);

        Ctl shown = listed();
        assertThat(shown.out()).contains("stored procedure", advice);
        assertThat(stock()).containsOnly(0);
        byHand(put(repair));

        assertEnds(kit, follow(shown, finding), committing);
        assertThat(ctl("outside ls").expect(ExitCode.CALLED_WRONGLY).err()).contains("--uri");
    }

    @Test
    void aRestoreThatLosesTheTry_isCorrectedAndForced() throws Exception {
        Coordkit kit = stuck(warehouse(Store.H2, CONFIRM), CONFIRM);
        byHand("UPDATE stock SET available = 1, reserved = 0");
        refusedAfter(kit, "DELETE FROM coordkit_tcc_guard", "no try to confirm");
        assertThat(TxnShop.values(ctl("txn ls --state attention -o json"), "gid"))
                .containsExactly("order");

        byHand(take(TRY), put(CONFIRM));
        follow(ctl("txn show order"), "fit the decision by hand");

        assertEnded(kit, CONFIRM);
    }

    @Test
    void aTableWithoutNotes_doesNotPreventForce() throws Exception {
        stuck(warehouse(Store.H2, CONFIRM), CONFIRM);
        byHand("ALTER TABLE coordkit_tcc_guard DROP COLUMN notes");

        assertThat(ctl("txn force order --commit --reason x")
                        .expect(ExitCode.DONE)
                        .out())
                .contains("order/1 cannot be stopped");
    }

    @Test
    void aTwoPhaseSetting_hidesNoBranchFromForce() throws Exception {
        stuck(warehouse(Store.H2, CONFIRM), CONFIRM);

        Ctl forced = Ctl.run(
                "txn",
                "force",
                "order",
                "--commit",
                "--reason=x",
                "--uri=" + pool.getJdbcUrl(),
                "--set=coordkit.two-phase.log=app:database");

        assertThat(forced.expect(ExitCode.DONE).out()).contains("are stopped", "order/1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sent_name = 'other'", "coordinator = 'other/1#abcd'"})
    void aRowOfAnotherServiceWithTheSameGid_isNoBranchOfTheTransaction(String change) throws Exception {
        stuck(warehouse(Store.H2, CONFIRM), CONFIRM);
        byHand("UPDATE coordkit_tcc_guard SET state = 2, " + change);

        assertThat(ctl("txn show order").out())
                .contains("may still confirm itself")
                .doesNotContain("have ended");
    }

    @Test
    void aReservationWhoseLogIsNotAsked_endsWithAsks() throws Exception {
        GuardedParticipant participant =
                warehouse(Store.H2, CONFIRM).asksNobody().open();
        Coordkit kit = start("tcc", participant);
        tryOfADeadCoordinator(participant, "1");
        assertThat(listed().out()).contains("asks(...) for the log 'default'");

        byHand("UPDATE coordkit_tcc_guard SET due_ms = 1");
        opened.push(participant(CONFIRM).asks("default", kit.tcc().inquiries()).open()::close);

        await("the cancel", () -> participant.admin().list("", 1).isEmpty());
        assertData(0);
    }

    @Test
    void aReservationWhoseLogIsLost_endsWhenAnotherLogReplacesIt() throws Exception {
        GuardedParticipant participant =
                warehouse(Store.H2, CONFIRM).asksNobody().open();
        start("tcc", participant);
        tryOfADeadCoordinator(participant, "1", "dead/1#lost");

        assertThat(listed().out()).contains("set coordkit.tcc.replaces");
        settings.put("coordkit.tcc.replaces", "lost");
        Coordkit kit = start("tcc", participant);
        byHand("UPDATE coordkit_tcc_guard SET due_ms = 1");
        opened.push(participant(CONFIRM).asks("default", kit.tcc().inquiries()).open()::close);

        await("the cancel", () -> participant.admin().list("", 1).isEmpty());
        assertData(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"HEURISTIC", "WRONG_STATE"})
    void aBranchThatContradictsTheDecision_isCorrectedAndForced(Code code) throws Exception {
        database(Store.H2);
        Coordkit kit = start(
                "two-phase",
                call -> CompletableFuture.completedStage(
                        call.operation() == TRY
                                ? new BranchReply.Done()
                                : new BranchReply.Refused(code, "rolled back")));
        var _ = kit.twoPhase().begin("order").timeout(LONG).run(tx -> tx.enlist(TxnShop.type("card"), new byte[1]));
        await("the mark", () -> !kit.twoPhase().admin().needingAttention(1).isEmpty());
        assertThat(ctl("txn ls --state attention").out()).contains("order");

        follow(ctl("txn show order"), "fit the decision by hand");

        TxnShop.awaitState(kit.twoPhase(), "order", TxnState.COMMITTED);
    }
}
