package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import io.coordkit.txn.twophase.internal.database.XaGuard;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A participant that prepares its work in a database of its own: the rules X20 to X43, X46 to X48, X50, X53,
 * X56, X59 and X60 of docs/contributors/contract.md.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
@Timeout(120)
abstract class XaParticipantContract {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration ALONE = Duration.ofMillis(500);

    private final String gid = "gid-" + UUID.randomUUID();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final CountDownLatch working = new CountDownLatch(1);
    private final CompletableFuture<Boolean> free = new CompletableFuture<>();
    private volatile InquiryReply outcome = new InquiryReply.Undecided();
    private volatile boolean reachable = true;
    private final AtomicInteger asked = new AtomicInteger();
    private final Queue<String> askedAs = new ConcurrentLinkedQueue<>();
    private final AtomicLong lastAsked = new AtomicLong();
    private final AtomicLong longestPause = new AtomicLong();

    /**
     * A participant that hears nothing for {@link #ALONE} ends its branch. A machine that pauses for so long has the same
     * effect. The failed test then counts as late.
     */
    @RegisterExtension
    final TestExecutionExceptionHandler lateIfPaused = (context, failure) -> {
        Duration pause = Duration.ofNanos(longestPause.get());
        throw pause.compareTo(ALONE) < 0
                ? failure
                : new TooLate("The participant asked nobody for " + pause + ": " + failure, failure);
    };

    private Instant deadline = Instant.now().plusSeconds(3600);
    private XaDatabase database = XaDatabase.of("unset", new JdbcDataSource());

    /** A new, empty database. */
    abstract XADataSource database();

    /** Whether the database refuses writes of a read-only transaction. */
    abstract boolean refusesWrites();

    @BeforeEach
    void prepare() throws SQLException {
        database = XaDatabase.of("shop", database());
        execute("CREATE TABLE item (id VARCHAR(64))");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private void execute(String sql) throws SQLException {
        XAConnection physical = database.source().getXAConnection();
        try (Connection connection = physical.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } finally {
            physical.close();
        }
    }

    private int items() {
        return count("item");
    }

    private int count(String table) {
        try {
            XAConnection physical = database.source().getXAConnection();
            try (Connection connection = physical.getConnection();
                    Statement statement = connection.createStatement();
                    var rows = statement.executeQuery("SELECT COUNT(*) FROM " + table)) {
                rows.next();
                return rows.getInt(1);
            } finally {
                physical.close();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private XaParticipant<String> open(UnaryOperator<XaParticipant.Builder<String>> settings) {
        return open(() -> reachable, settings);
    }

    /** @param online whether this participant reaches the log */
    private XaParticipant<String> open(BooleanSupplier online, UnaryOperator<XaParticipant.Builder<String>> settings) {
        XaParticipant.Builder<String> builder = XaParticipant.<String>on(
                        database,
                        (handle, call, payload) -> {
                            handle.execute("INSERT INTO item VALUES ('" + payload + "')");
                            if (payload.equals("no")) {
                                throw new RefusedException("not today");
                            }
                            if (payload.equals("stuck")) {
                                handle.execute("UPDATE item SET id = 'taken' WHERE id = 'free'");
                                working.countDown();
                                free.join();
                            }
                            if (payload.equals("slow") && working.getCount() > 0) {
                                working.countDown();
                                LockSupport.parkNanos(Duration.ofSeconds(10).toNanos());
                                handle.execute("INSERT INTO item VALUES ('more')");
                            }
                        },
                        XaParticipantContract::text)
                .asks("home", inquiry -> {
                    long now = System.nanoTime();
                    long before = lastAsked.getAndSet(now);
                    longestPause.accumulateAndGet(before == 0 ? 0 : now - before, Math::max);
                    asked.incrementAndGet();
                    askedAs.add(inquiry.participant());
                    return online.getAsBoolean()
                            ? CompletableFuture.completedStage(outcome)
                            : CompletableFuture.failedStage(new IOException("the network is cut"));
                })
                .askEvery(Duration.ofMillis(50));
        XaParticipant<String> participant = settings.apply(builder).open();
        opened.add(0, participant);
        return participant;
    }

    private XaParticipant<String> open() {
        return open(builder -> builder);
    }

    private XaParticipant<String> openForThreePhases() {
        return open(builder -> builder.endsAlone(ALONE));
    }

    private static String text(byte[] bytes) throws IOException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.equals("malformed")) {
            throw new IOException("malformed");
        }
        return text;
    }

    private BranchCall call(Operation operation, String payload, int attempt) {
        return call(gid, "1", operation, attempt, "home", "first/1", payload);
    }

    private BranchCall call(
            String ofGid,
            String branch,
            Operation operation,
            int attempt,
            String home,
            String coordinator,
            String payload) {
        return new BranchCall(
                ofGid,
                branch,
                "shop",
                operation,
                attempt,
                new TxnOrigin(home, coordinator, 1, deadline),
                Payload.of(payload.getBytes(StandardCharsets.UTF_8)),
                "");
    }

    private BranchReply ask(XaParticipant<String> participant, Operation operation, String payload, int attempt)
            throws Exception {
        return ask(participant, call(operation, payload, attempt));
    }

    private static BranchReply ask(XaParticipant<String> participant, BranchCall call) throws Exception {
        return participant.call(call).toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Whether the call was done. False also if it must be repeated. */
    private boolean isDone(XaParticipant<String> participant, Operation operation, String payload) {
        try {
            return ask(participant, operation, payload, 1) instanceof BranchReply.Done;
        } catch (Exception notYet) {
            return false;
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, PATIENCE, condition);
    }

    /** Waits long enough for a branch to end by itself, if it does that. */
    private void awaitLoneliness() {
        LockSupport.parkNanos(ALONE.multipliedBy(2).toNanos());
        int before = asked.get();
        await("it has asked again and again", () -> asked.get() >= before + 5);
    }

    /** MariaDB shows the rows of a commit before it stops listing the branch as prepared. */
    private void awaitCommitted(int items, int stillPrepared) throws Exception {
        await("it is committed", () -> prepared() <= stillPrepared && items() == items);
    }

    private int prepared() {
        return prepared(gid);
    }

    private int prepared(String ofGid) {
        OpenDatabase looking = OpenDatabase.open(database, "participant");
        try {
            return (int) looking.inDoubt().stream()
                    .filter(xid -> xid.gid().equals(ofGid))
                    .count();
        } finally {
            looking.close();
        }
    }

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
        assertThat(working.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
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
            assertThat(working.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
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
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            try (Statement statement = tx.connection("own").createStatement()) {
                                statement.execute("INSERT INTO coordkit_xa_resource VALUES ('" + payload + "', 'b')");
                            }
                            return tx.enlist("shop", payload.getBytes(StandardCharsets.UTF_8));
                        });
                assertThat(outcome instanceof Outcome.Committed).isEqualTo(payload.equals("a"));
            }
            assertThat(items()).isEqualTo(1);
        } finally {
            logDatabase.dispose();
        }
    }

    private void vote(XaParticipant<String> participant, boolean preCommitted) throws Exception {
        assertThat(ask(participant, Operation.CAN_COMMIT, "a", 1)).isEqualTo(new BranchReply.Done());
        if (preCommitted) {
            assertThat(ask(participant, Operation.PRE_COMMIT, "a", 1)).isEqualTo(new BranchReply.Done());
        }
        assertThat(items()).isZero();
        assertThat(prepared()).isEqualTo(1);
    }

    /** Cuts a branch off after its vote, and waits until it has ended by itself. */
    private XaParticipant<String> leftAlone(boolean preCommitted) throws Exception {
        deadline = Instant.now().plusMillis(200);
        XaParticipant<String> participant = openForThreePhases();
        vote(participant, preCommitted);
        reachable = false;
        await("it has ended", () -> prepared() == 0);
        return participant;
    }

    private static BranchReply.Code codeOf(BranchReply reply) {
        assertThat(reply).isInstanceOf(BranchReply.Refused.class);
        return ((BranchReply.Refused) reply).code();
    }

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
        Duration patience = Duration.ofSeconds(6);
        XaParticipant<String> other = open(builder -> builder.endsAlone(patience));
        XaParticipant<String> cutOff = open(builder -> builder.endsAlone(patience));
        deadline = Instant.now().plusSeconds(7);
        reachable = false;
        vote(cutOff, false);
        // The pre-commit comes long before the deadline, but less than the patience before it.
        LockSupport.parkNanos(Duration.ofMillis(1500).toNanos());
        long told = System.nanoTime();
        assertThat(ask(other, Operation.PRE_COMMIT, "a", 1)).isEqualTo(new BranchReply.Done());
        await("it has ended", () -> prepared() == 0);
        assertThat(Duration.ofNanos(System.nanoTime() - told)).isGreaterThanOrEqualTo(patience.minusMillis(10));
        assertThat(items()).isEqualTo(1);
    }

    @Test
    void X33_whileTheLogAnswersAnotherProcess_itIsNotAlone() throws Exception {
        // In this time, the other process must scan twice, open a connection, and store the log's first answer.
        Duration patience = Duration.ofSeconds(6);
        open(() -> true, builder -> builder.endsAlone(patience));
        XaParticipant<String> cutOff = open(builder -> builder.endsAlone(patience));
        deadline = Instant.now().plusSeconds(1);
        reachable = false;
        vote(cutOff, false);
        LockSupport.parkNanos(patience.multipliedBy(2).toNanos()); // the log answers "undecided" all the time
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
    void X35_withoutItsPatience_itTakesNoPartInThreePhases() throws Exception {
        XaParticipant<String> participant = open();
        assertThat(ask(participant, Operation.CAN_COMMIT, "a", 1))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.reason()).contains("'shop'", "endsAlone"));
        assertThat(codeOf(ask(participant, Operation.PRE_COMMIT, "a", 1))).isEqualTo(BranchReply.Code.WRONG_STATE);
        assertThat(prepared()).isZero();
    }

    @Test
    void X36_withoutAnybodyToAsk_itIsRefused() {
        assertThatThrownBy(() -> XaParticipant.on(database, (handle, call, payload) -> {}, bytes -> "")
                        .open())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("shop")
                .hasMessageContaining("asks(...)");
    }

    @Test
    void X43_whatItCouldNotAskAbout_isRefused() throws Exception {
        XaParticipant<String> participant = openForThreePhases();
        for (Operation vote : List.of(Operation.TRY, Operation.CAN_COMMIT)) {
            BranchCall ofAnotherLog = call(gid, "1", vote, 1, "elsewhere", "first/1", "a");
            assertThat(ask(participant, ofAnotherLog))
                    .isInstanceOfSatisfying(
                            BranchReply.Refused.class,
                            refused -> assertThat(refused.reason()).contains("'elsewhere'", "asks(...)"));
        }
        assertThat(prepared()).isZero();
    }

    /** A name that is too long for XA ids. */
    @Test
    void X56_aLogWithALongName_isAskedAboutItsBranches() throws Exception {
        String home = "order-service-production-in-europe";
        XaParticipant<String> participant = open(builder -> builder.asks(
                home,
                inquiry -> CompletableFuture.completedStage(
                        inquiry.origin().home().equals(home)
                                ? new InquiryReply.Confirm(1)
                                : new InquiryReply.Cancel(1, "asked as " + inquiry.origin()))));
        BranchCall tried = call(gid, "1", Operation.TRY, 1, home, "orders/1797936668170#abcd", "a");
        assertThat(ask(participant, tried)).isEqualTo(new BranchReply.Done());
        awaitCommitted(1, 0);
    }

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
        assertThat(coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
                    try (Statement statement = tx.connection("own").createStatement()) {
                        statement.execute("INSERT INTO item VALUES ('own')");
                    }
                    return tx.enlist("shop", "a".getBytes(StandardCharsets.UTF_8));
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

    /** Ends the participant's prepared branch, as by hand. */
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
    void X41_whoAnswersSlowly_holdsUpNobodyElse() throws Exception {
        int many = 30;
        XaParticipant<String> participant = open(builder -> builder.asks(
                "slow",
                inquiry -> CompletableFuture.supplyAsync(
                        () -> new InquiryReply.Confirm(1), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))));
        for (int i = 0; i < many; i++) {
            assertThat(ask(participant, call(gid, "b" + i, Operation.TRY, 1, "slow", "first/1", "a")))
                    .isEqualTo(new BranchReply.Done());
        }
        await("all are committed, in less time than one after the other", () -> items() == many);
    }

    @Test
    void X41_whoNeverAnswers_orBlocks_orThrows_holdsUpNobodyElse() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        opened.add(end::countDown);
        XaParticipant<String> participant = open(builder -> builder.asks("silent", inquiry -> new CompletableFuture<>())
                .asks("blocked", inquiry -> {
                    Patiently.await("the test ends", PATIENCE.multipliedBy(3), () -> end.getCount() == 0);
                    return new CompletableFuture<>();
                })
                .asks("broken", inquiry -> {
                    throw new IllegalStateException("broken");
                }));
        int each = 5;
        for (int i = 0; i < each; i++) {
            for (String home : List.of("silent", "blocked", "broken", "home")) {
                BranchCall call = call(gid, home + i, Operation.TRY, 1, home, "first/1", "a");
                assertThat(ask(participant, call)).isEqualTo(new BranchReply.Done());
            }
        }
        outcome = new InquiryReply.Confirm(1);
        await("whose home answers is committed", () -> items() == each);
    }

    @Test
    void X42_aCancelThatComesBeforeTheVote_isNotFollowedByIt() throws Exception {
        database = database.withMaxConnections(1).withPatience(PATIENCE);
        XaParticipant<String> participant = openForThreePhases();
        BranchCall first = call(gid + "1", "1", Operation.CAN_COMMIT, 1, "home", "first/1", "a");
        assertThat(ask(participant, first)).isEqualTo(new BranchReply.Done());
        CompletableFuture<BranchReply> waiting =
                participant.call(call(Operation.CAN_COMMIT, "b", 1)).toCompletableFuture();
        await("it waits for a connection", () -> count("coordkit_xa_three_phase WHERE gid = '" + gid + "'") == 1);
        assertThatThrownBy(() -> ask(participant, Operation.CANCEL, "b", 1)).hasMessageContaining("still at work");
        assertThat(ask(participant, call(gid + "1", "1", Operation.CANCEL, 1, "home", "first/1", "a")))
                .isEqualTo(new BranchReply.Done());
        assertThat(codeOf(waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))).isEqualTo(BranchReply.Code.LATE_TRY);
        assertThat(prepared()).isZero();
        assertThat(items()).isZero();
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
        assertThat(working.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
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

    private BranchCall callAs(String participant, String mark, Operation operation, int attempt) {
        TxnOrigin origin = new TxnOrigin("home", "first/1#" + mark, 1, deadline);
        return new BranchCall(gid, "1", participant, operation, attempt, origin, Payload.of(new byte[] {'a'}), "");
    }

    @Test
    void X60_anInquiryHasTheSentName_alsoAfterARestart() throws Exception {
        XaParticipant<String> first = open(builder -> builder.askEvery(Duration.ofHours(1)));
        // The hashes of these two names begin alike, so the second one gets a longer code.
        assertThat(ask(first, callAs("card", "aaaa", Operation.TRY, 1))).isEqualTo(new BranchReply.Done());
        assertThat(ask(first, callAs("card", "aaaa", Operation.CANCEL, 1))).isEqualTo(new BranchReply.Done());
        assertThat(ask(first, callAs("wallet-1209", "aaaa", Operation.TRY, 1))).isEqualTo(new BranchReply.Done());
        first.close();

        outcome = new InquiryReply.Cancel(1, "another run has committed");
        open();

        await("it is rolled back", () -> prepared() == 0);
        assertThat(askedAs).containsOnly("wallet-1209");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void X60_whatEndedAlone_asksWithTheSentName_afterARestart(boolean committed) throws Exception {
        leftAlone(committed).close();
        outcome = new InquiryReply.Cancel(1, "another run has committed");
        reachable = true;
        XaParticipant<String> restarted = openForThreePhases();

        await("it knows", () -> restarted.endedAlone(1).get(0).decided() != null);
        assertThat(askedAs).containsOnly("shop");
    }

    @Test
    void X60_onAnOldTable_aBranchStillEndsAlone_andLearnsTheDecision() throws Exception {
        openForThreePhases().close();
        execute("ALTER TABLE coordkit_xa_three_phase DROP COLUMN sent_name");
        XaParticipant<String> upgraded = leftAlone(true);
        outcome = new InquiryReply.Cancel(1, "aborted");
        reachable = true;

        await("it knows", () -> upgraded.endedAlone(1).get(0).isContradicted());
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
            XaGuard guard = released.server().guard(released, old, false);
            XaBranch branch =
                    released.begin(number -> BranchXid.of(gid, "1", deadline, number, 1, "home", "first/1"), false);
            assertThat(guard.isNew(branch.session(), branch.xid(), Payload.of(new byte[] {'a'})))
                    .isTrue();
            branch.end();
            assertThat(released.prepare(branch.xid())).isEqualTo(new BranchReply.Done());
        }
        outcome = new InquiryReply.Confirm(1);

        XaParticipant<String> upgraded = assertTimeout(PATIENCE, () -> open());

        await("it is committed", () -> prepared() == 0);
        assertThat(askedAs).containsOnly("");
        assertThat(ask(upgraded, Operation.TRY, "a", 1)).isEqualTo(new BranchReply.Done());
        assertThat(items()).as("repeated work").isZero();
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
                        XaParticipantContract::text)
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

    @Test
    void X48_whatNobodyCanBeAskedAbout_isListed() throws Exception {
        XaParticipant<String> first = open();
        ask(first, Operation.TRY, "a", 1);
        first.close();
        XaParticipant<String> second = XaParticipant.<String>on(
                        database, (handle, call, payload) -> {}, XaParticipantContract::text)
                .asks("elsewhere", inquiry -> CompletableFuture.completedStage(new InquiryReply.Cancel(1, "no")))
                .askEvery(Duration.ofMillis(50))
                .open();
        opened.add(0, second);
        await(
                "it is listed",
                () -> second.inDoubt().stream()
                        .anyMatch(waiting ->
                                waiting.gid().equals(gid) && waiting.age().toMillis() > 200));
        assertThat(prepared()).isEqualTo(1);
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
                        .around(TwoPhaseContract.downWhile(down, healthy.source()), () -> down.set(true)));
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
