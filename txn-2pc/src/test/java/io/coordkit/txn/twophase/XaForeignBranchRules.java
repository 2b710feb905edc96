package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import io.coordkit.txn.twophase.internal.database.XaGuard;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Branches that belong to another program or call, or that another program has ended. */
abstract class XaForeignBranchRules extends XaInquiryRules {

    /** A coordinator with this participant, on the participant's own database. */
    private TwoPhaseCoordinator coordinator(BranchEndpoint shop) {
        JdbcDataSource log = new JdbcDataSource();
        log.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        TwoPhaseCoordinator coordinator = TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(log))
                .home("home")
                .name("first")
                .scanEvery(Duration.ofMillis(50))
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(50), Duration.ofMillis(200)))
                .database(XaDatabase.of("own", database.source()))
                .participant("shop", shop)
                .open();
        opened.add(0, coordinator);
        return coordinator;
    }

    @Test
    void X37_onTheServerOfACoordinator_eachLeavesTheOthersBranchesAlone() throws Exception {
        XaParticipant<String> shop = open();
        AtomicBoolean isDown = new AtomicBoolean();
        TwoPhaseCoordinator coordinator = coordinator(call -> call.operation() == Operation.CONFIRM && isDown.get()
                ? CompletableFuture.failedStage(new IOException("it is down"))
                : shop.call(call));
        isDown.set(true);
        assertThat(coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    try (Statement statement = tx.connection("own").createStatement()) {
                        statement.execute("INSERT INTO item VALUES ('own')");
                    }
                    return tx.enlist(raw("shop"), "a".getBytes(StandardCharsets.UTF_8));
                }))
                .isInstanceOf(Outcome.Committed.class);
        awaitCommitted(1, 1); // only the coordinator's own
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        assertThat(prepared()).as("in doubt, and committed").isEqualTo(1);
        isDown.set(false);
        await("the participant's is committed", () -> items() == 2);

        OpenDatabase own = OpenDatabase.open(XaDatabase.of("own", database.source()), "home");
        XaBranch branch = own.begin(
                connection -> BranchXid.of(gid, "1", Instant.now().plusSeconds(60), connection, 1, "elsewhere", "x/1"),
                false);
        try (Statement statement = branch.lent().createStatement()) {
            statement.execute("INSERT INTO item VALUES ('own')");
        }
        branch.prepare();
        outcome = new InquiryReply.Cancel(1, "aborted");
        open(builder -> builder.asks("elsewhere", inquiry -> CompletableFuture.completedStage(outcome)));
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        assertThat(prepared()).isEqualTo(1);
        assertThat(own.end(branch.xid(), false)).isEqualTo(new BranchReply.Done());
        own.close();
    }

    /** Ends the participant's prepared branch, as an operator would. */
    private void endByHand(boolean commit) {
        OpenDatabase hand = OpenDatabase.open(database, "participant");
        try {
            BranchXid xid = hand.inDoubt().stream()
                    .filter(each -> each.gid().equals(gid))
                    .findFirst()
                    .orElseThrow();
            await("it is ended", () -> {
                try {
                    return hand.end(xid, commit) instanceof BranchReply.Done;
                } catch (TxnException e) {
                    return false; // the connection that holds it was ended first
                }
            });
        } finally {
            hand.close();
        }
    }

    @Test
    void X38_aCommitThatFindsNothing_isNotSaidToBeDone() throws Exception {
        for (boolean living : new boolean[] {true, false}) {
            XaParticipant<String> participant = open();
            ask(participant, Operation.TRY, "a", 1);
            if (living) {
                endByHand(false);
            } else {
                participant.close(); // which rolls the branch back on H2
                if (prepared() == 1) {
                    endByHand(false);
                }
                participant = open();
            }
            assertThat(codeOf(ask(participant, Operation.CONFIRM, "a", 1))).isEqualTo(BranchReply.Code.HEURISTIC);
            assertThat(items()).isZero();
            participant.close();
        }
        deadline = Instant.now().minus(Duration.ofDays(30));
        assertThat(ask(open(), Operation.CONFIRM, "a", 1))
                .as("longer ago than is known")
                .isEqualTo(new BranchReply.Done());
    }

    @Test
    void X38_aRollbackOfWhatSomebodyHasCommitted_isNotSaidToBeDone() throws Exception {
        XaParticipant<String> participant = open();
        ask(participant, Operation.TRY, "a", 1);
        endByHand(true);
        assertThat(codeOf(ask(participant, Operation.CANCEL, "a", 1))).isEqualTo(BranchReply.Code.HEURISTIC);
        assertThat(items()).isEqualTo(1);
    }

    @Test
    void X39_whatSomebodyElseHasEnded_doesNotKeepItsConnection() throws Exception {
        database = database.withMaxConnections(1).withPatience(Duration.ofMillis(100));
        XaParticipant<String> participant = open();
        ask(participant, Operation.TRY, "a", 1);
        endByHand(true);
        BranchCall other = call(gid + "2", "1", Operation.TRY, 1, "home", "first/1", "b");
        await("there is a connection", () -> {
            try {
                return participant.call(other).toCompletableFuture().join() instanceof BranchReply.Done;
            } catch (CompletionException e) {
                return false;
            }
        });
        assertThat(items()).isEqualTo(1);
        outcome = new InquiryReply.Cancel(1, "the test is over");
        await("nothing is prepared", () -> participant.inDoubt().isEmpty());
    }

    @Test
    void X46_anotherPayloadThanTheBranchs_isRefused() throws Exception {
        XaParticipant<String> first = open();
        assertThat(ask(first, Operation.TRY, "a", 1)).isEqualTo(new BranchReply.Done());
        assertThat(codeOf(ask(first, Operation.TRY, "b", 2))).isEqualTo(BranchReply.Code.PAYLOAD_MISMATCH);
        first.close();
        XaParticipant<String> second = open();
        assertThat(codeOf(ask(second, Operation.TRY, "b", 2)))
                .as("after a restart")
                .isEqualTo(BranchReply.Code.PAYLOAD_MISMATCH);
        assertThat(ask(second, Operation.TRY, "a", 2)).isEqualTo(new BranchReply.Done());
        await("it is committed", () -> isDone(second, Operation.CONFIRM, "a"));
        assertThat(codeOf(ask(second, Operation.TRY, "b", 1)))
                .as("after the commit")
                .isEqualTo(BranchReply.Code.PAYLOAD_MISMATCH);
        assertThat(ask(second, Operation.TRY, "a", 1)).isEqualTo(new BranchReply.Done());
        assertThat(items()).isEqualTo(1);
    }

    @Test
    void X46_anotherPayloadThanThatAtWork_isRefusedAtOnce() throws Exception {
        XaParticipant<String> participant = open();
        CompletableFuture<BranchReply> tried =
                participant.call(call(Operation.TRY, "slow", 1)).toCompletableFuture();
        assertThat(working.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(codeOf(ask(participant, Operation.TRY, "b", 1))).isEqualTo(BranchReply.Code.PAYLOAD_MISMATCH);
        assertThat(tried).isNotDone();
        await("it is cancelled", () -> isDone(participant, Operation.CANCEL, "slow"));
        assertThatThrownBy(tried::join).hasMessageContaining(gid);
    }

    @ParameterizedTest
    @EnumSource(names = {"TRY", "CAN_COMMIT"})
    void X59_theBranchOfAnotherLogOrParticipant_isLeftAlone(Operation vote) throws Exception {
        UnaryOperator<XaParticipant.Builder<String>> settings =
                builder -> vote == Operation.TRY ? builder : builder.endsAlone(Duration.ofHours(1));
        XaParticipant<String> first = open(settings);
        assertThat(ask(first, callAs("shop", "aaaa", vote, 1))).isEqualTo(new BranchReply.Done());
        assertForeign(first, vote, 1);
        first.close();

        XaParticipant<String> second = open(settings);
        assertForeign(second, vote, 2);
        assertThat(prepared()).isEqualTo(1);
        if (vote == Operation.CAN_COMMIT) {
            assertThat(ask(second, callAs("shop", "aaaa", Operation.PRE_COMMIT, 1)))
                    .isEqualTo(new BranchReply.Done());
        }

        await("it is committed", () -> isDone(second, Operation.CONFIRM, "a"));
        assertForeign(second, vote, 1);
        assertThat(items()).isEqualTo(1);
    }

    private void assertForeign(XaParticipant<String> participant, Operation vote, int attempt) throws Exception {
        for (var other : Map.of("shop", "bbbb", "wallet", "aaaa").entrySet()) {
            Function<Operation, BranchCall> call =
                    operation -> callAs(other.getKey(), other.getValue(), operation, attempt);
            deadline = deadline.plusSeconds(1); // another run, so its try is not late
            assertThat(codeOf(ask(participant, call.apply(vote)))).isEqualTo(BranchReply.Code.PAYLOAD_MISMATCH);
            assertThat(ask(participant, call.apply(Operation.CONFIRM))).isInstanceOf(BranchReply.Refused.class);
            assertThat(ask(participant, call.apply(Operation.CANCEL))).isEqualTo(new BranchReply.Done());
        }
    }

    @Test
    void X46_whatCommittedAlone_isNoVoteForAnotherPayload() throws Exception {
        XaParticipant<String> participant = leftAlone(true);

        assertThat(codeOf(ask(participant, Operation.CAN_COMMIT, "b", 1))).isEqualTo(BranchReply.Code.PAYLOAD_MISMATCH);
        assertThat(ask(participant, Operation.CAN_COMMIT, "a", 1)).isEqualTo(new BranchReply.Done());
    }

    @Test
    void X59_aPreparedBranchOnAnOldTable_doesNotStopTheStart() throws Exception {
        open().close();
        execute("ALTER TABLE coordkit_xa_guard DROP COLUMN qualifier");
        try (OpenDatabase released = OpenDatabase.open(database, "its participants")) {
            QualifiedTable old =
                    released.ask(sql -> TableCatalog.of(sql, Optional.empty()).find(sql, "coordkit_xa_guard"));
            XaGuard guard = released.server()
                    .guard(released, released.ask(sql -> TableState.read(sql, old, XaParticipant.class)));
            XaBranch branch =
                    released.begin(number -> BranchXid.of(gid, "1", deadline, number, 1, "home", "first/1"), false);
            assertThat(guard.isNew(branch.session(), branch.xid(), Payload.of(new byte[] {'a'})))
                    .isTrue();
            branch.end();
            assertThat(released.prepare(branch.xid())).isEqualTo(new BranchReply.Done());
        }
        outcome = new InquiryReply.Confirm(1);

        XaParticipant<String> upgraded = assertTimeout(MAX_WAIT, () -> open());

        await("it is committed", () -> prepared() == 0);
        assertThat(askedAs).containsOnly("");
        assertThat(ask(upgraded, Operation.CONFIRM, "a", 1)).isEqualTo(new BranchReply.Done());
        assertThat(ask(upgraded, Operation.TRY, "a", 1).toString())
                .as("a try that may come from another log")
                .contains("UNSUPPORTED", "R__coordkit_txn_twophase_002.sql");
        assertThat(items()).as("repeated work").isZero();
    }
}
