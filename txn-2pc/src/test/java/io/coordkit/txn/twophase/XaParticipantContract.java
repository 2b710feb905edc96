package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A participant that prepares its work in a database of its own: the rules X20 to X43, X46 to X48, X50, X53,
 * X56, X59 and X60 of docs/contributors/contract.md.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
@Timeout(120)
abstract class XaParticipantContract extends ThreePhaseRules {

    @Test
    @InSurroundings
    void X20_whatIsPrepared_isCommittedOnce_howeverOftenItIsSaid() throws Exception {
        XaParticipant<String> participant = open();
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(ask(participant, Operation.TRY, "a", attempt == 1 ? 1 : 2))
                    .isEqualTo(new BranchReply.Done());
            assertThat(items()).isZero();
        }
        assertThat(prepared()).isEqualTo(1);
        for (int attempt = 1; attempt <= 2; attempt++) {
            assertThat(ask(participant, Operation.CONFIRM, "a", attempt)).isEqualTo(new BranchReply.Done());
            assertThat(items()).isEqualTo(1);
        }
        assertThat(ask(participant, Operation.TRY, "a", 1)).as("a late repeat").isEqualTo(new BranchReply.Done());
        assertThat(prepared()).isZero();
        assertThat(items()).isEqualTo(1);
    }

    @Test
    void X21_whatIsCancelled_leavesNothing() throws Exception {
        XaParticipant<String> participant = open();
        assertThat(ask(participant, Operation.CANCEL, "a", 1))
                .as("without a try")
                .isEqualTo(new BranchReply.Done());
        outcome = new InquiryReply.Cancel(1, "aborted");
        ask(participant, Operation.TRY, "a", 1);
        ask(participant, Operation.CANCEL, "a", 1);
        ask(participant, Operation.CANCEL, "a", 2);
        assertThat(prepared()).isZero();
        assertThat(codeOf(ask(participant, Operation.TRY, "a", 2)))
                .as("a late prepare")
                .isEqualTo(BranchReply.Code.LATE_TRY);
        assertThat(prepared()).isZero();
        participant.close();
        // The next start knows nothing of the rollback. No coordinator will end the branch, so it asks for its outcome.
        ask(open(), Operation.TRY, "a", 3);
        await("nothing is prepared", () -> prepared() == 0);
        assertThat(items()).isZero();
    }

    @Test
    void X22_aNo_isToldWithItsReason() throws Exception {
        XaParticipant<String> participant = open();
        assertThat(ask(participant, Operation.TRY, "no", 1))
                .isEqualTo(new BranchReply.Refused(BranchReply.Code.BUSINESS, "not today"));
        assertThat(ask(participant, Operation.TRY, "malformed", 1))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.reason()).contains("malformed"));
        assertThat(prepared()).isZero();
        assertThat(items()).isZero();
    }

    @Test
    @InSurroundings
    void X23_whatItLeftPrepared_theNextStartEnds_asItIsToldOrAsksFor() throws Exception {
        for (boolean told : new boolean[] {true, false}) {
            outcome = new InquiryReply.Undecided();
            XaParticipant<String> first = open();
            execute("DELETE FROM coordkit_xa_guard");
            ask(first, Operation.TRY, "a", 1);
            first.close();
            int before = items();
            XaParticipant<String> second = open();
            assertThat(ask(second, Operation.TRY, "a", 2)).isEqualTo(new BranchReply.Done());
            if (told) {
                await("it takes the decision", () -> isDone(second, Operation.CONFIRM, "a"));
            } else {
                outcome = new InquiryReply.Confirm(1);
            }
            awaitCommitted(before + 1, 0);
        }
    }

    @Test
    void X24_aCancelInTheMiddleOfTheWork_endsIt() throws Exception {
        XaParticipant<String> participant = open();
        CompletableFuture<BranchReply> tried =
                participant.call(call(Operation.TRY, "slow", 1)).toCompletableFuture();
        assertThat(working.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        await("it is cancelled", () -> isDone(participant, Operation.CANCEL, "slow"));
        assertThatThrownBy(tried::join).hasMessageContaining(gid);
        assertThat(prepared()).isZero();
        assertThat(items()).isZero();
    }

    @Test
    void X53_workThatTakesLongerThanItsTransaction_losesItsLocks() throws Exception {
        deadline = Instant.now();
        XaParticipant<String> participant = open();
        execute("INSERT INTO item VALUES ('free')");
        CompletableFuture<BranchReply> tried =
                participant.call(call(Operation.TRY, "stuck", 1)).toCompletableFuture();
        try {
            assertThat(working.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            await("its row is free again", () -> {
                try {
                    execute("DELETE FROM item WHERE id = 'free'");
                    return true;
                } catch (SQLException stillLocked) {
                    return false;
                }
            });
            assertThat(tried).as("nobody has ended the work itself").isNotDone();
        } finally {
            free.complete(true);
        }
        assertThatThrownBy(tried::join).hasMessageContaining(gid);
        assertThat(items()).isZero();
    }

    @Test
    void X25_withACoordinator_bothOrNothing() throws Exception {
        JdbcConnectionPool logDatabase = JdbcConnectionPool.create(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "sa", "");
        JdbcDataSource own = new JdbcDataSource();
        own.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(logDatabase))
                .home("home")
                .database(XaDatabase.of("own", own))
                .participant("shop", open())
                .open()) {
            for (String payload : List.of("a", "no")) {
                Outcome<String> outcome = coordinator
                        .begin(gid + payload)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            try (Statement statement = tx.connection("own").createStatement()) {
                                statement.execute("INSERT INTO coordkit_xa_resource VALUES ('" + payload + "', 'b')");
                            }
                            return tx.enlist(raw("shop"), payload.getBytes(StandardCharsets.UTF_8));
                        });
                assertThat(outcome instanceof Outcome.Committed).isEqualTo(payload.equals("a"));
            }
            assertThat(items()).isEqualTo(1);
        } finally {
            logDatabase.dispose();
        }
    }

    @Test
    void X40_aNameThatDoesNotFit_costsNoConnection() throws Exception {
        database = database.withMaxConnections(1).withPatience(Duration.ofMillis(100));
        XaParticipant<String> participant = open();
        for (int attempt = 1; attempt <= 3; attempt++) {
            BranchCall tooLong =
                    call(gid, "1", Operation.TRY, 1, "home", "a-name-of-forty-characters-is-too-long-here/1", "a");
            assertThat(ask(participant, tooLong))
                    .isInstanceOfSatisfying(
                            BranchReply.Refused.class,
                            refused -> assertThat(refused.reason()).contains("a-name-of-forty"));
        }
        await("there is a connection", () -> isDone(participant, Operation.TRY, "a"));
        assertThat(ask(participant, Operation.CONFIRM, "a", 1)).isEqualTo(new BranchReply.Done());
    }

    @Test
    void X42_aCancelThatComesBeforeTheVote_isNotFollowedByIt() throws Exception {
        database = database.withMaxConnections(1).withPatience(MAX_WAIT);
        XaParticipant<String> participant = openForThreePhases();
        BranchCall first = call(gid + "1", "1", Operation.CAN_COMMIT, 1, "home", "first/1", "a");
        assertThat(ask(participant, first)).isEqualTo(new BranchReply.Done());
        CompletableFuture<BranchReply> waiting =
                participant.call(call(Operation.CAN_COMMIT, "b", 1)).toCompletableFuture();
        await("it waits for a connection", () -> count("coordkit_xa_three_phase WHERE gid = '" + gid + "'") == 1);
        assertThatThrownBy(() -> ask(participant, Operation.CANCEL, "b", 1)).hasMessageContaining("still at work");
        assertThat(ask(participant, call(gid + "1", "1", Operation.CANCEL, 1, "home", "first/1", "a")))
                .isEqualTo(new BranchReply.Done());
        assertThat(codeOf(waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))).isEqualTo(BranchReply.Code.LATE_TRY);
        assertThat(prepared()).isZero();
        assertThat(items()).isZero();
    }

    private XaParticipant<String> openForReading(UnaryOperator<XaParticipant.Builder<String>> settings) {
        XaParticipant.Builder<String> builder = XaParticipant.<String>on(
                        database,
                        (handle, call, payload) -> {
                            int items = handle.select("SELECT COUNT(*) FROM item")
                                    .mapTo(Integer.class)
                                    .one();
                            if (payload.equals("more") && items == 0) {
                                throw new RefusedException("none left");
                            }
                            if (payload.equals("write")) {
                                handle.execute("INSERT INTO item VALUES ('written')");
                            }
                        },
                        XaParticipantFixture::text)
                .asks("home", inquiry -> CompletableFuture.completedStage(outcome))
                .readOnly();
        XaParticipant<String> participant = settings.apply(builder).open();
        opened.add(0, participant);
        return participant;
    }

    @Test
    void X47_whoOnlyReads_endsWithItsVote() throws Exception {
        reads(openForReading(builder -> builder));
        reads(openForReading(builder -> builder.endsAlone(ALONE)));
    }

    private void reads(XaParticipant<String> participant) throws Exception {
        for (Operation vote : List.of(Operation.TRY, Operation.CAN_COMMIT, Operation.TRY)) {
            assertThat(ask(participant, vote, "a", 1)).isEqualTo(new BranchReply.ReadOnly());
            assertThat(prepared()).isZero();
        }
        for (Operation late : List.of(Operation.PRE_COMMIT, Operation.CONFIRM, Operation.CANCEL)) {
            assertThat(ask(participant, late, "a", 1)).as("%s", late).isEqualTo(new BranchReply.Done());
        }
        assertThat(ask(participant, Operation.TRY, "more", 1))
                .isEqualTo(new BranchReply.Refused(BranchReply.Code.BUSINESS, "none left"));
        assertThat(count("coordkit_xa_guard")).isZero();
        BranchCall writing = call(gid + "2", "1", Operation.TRY, 1, "home", "first/1", "write");
        if (refusesWrites()) {
            assertThatThrownBy(() -> ask(participant, writing)).hasMessageFindingMatch("(?i)read.only");
        } else {
            assertThat(codeOf(ask(participant, writing))).isEqualTo(BranchReply.Code.BUSINESS);
            assertThat(prepared(gid + "2")).isZero();
        }
        assertThat(items()).isZero();
    }
}
