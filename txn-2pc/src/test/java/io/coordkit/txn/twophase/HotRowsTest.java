package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many transactions need the same rows, which prepared branches keep locked. */
class HotRowsTest {
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final CompletionStage<BranchReply> YES = CompletableFuture.completedStage(new BranchReply.Done());
    private static final CompletionStage<BranchReply> NO_ANSWER =
            CompletableFuture.failedStage(new IllegalStateException("not yet"));

    private final TestShop stock = new TestShop(TestShop.Kind.POSTGRESQL);
    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        stock.close();
    }

    /** A participant whose branches all change one row. */
    private static XaParticipant<byte[]> counter(TestShop shop) {
        shop.execute("CREATE TABLE counter (id INT PRIMARY KEY, n INT)", "INSERT INTO counter VALUES (1, 0)");
        return shop.open(TestShop.participant(
                XaDatabase.of("shop", shop.source()),
                (db, call, payload) -> db.execute("UPDATE counter SET n = n + 1 WHERE id = 1")));
    }

    private TwoPhaseCoordinator.Builder coordinator() {
        return TwoPhaseCoordinator.builder().log(stock.log()).home("home").lease(MAX_WAIT);
    }

    /** A participant that records its calls before the decision, and never blocks. */
    private BranchEndpoint voting(Function<BranchCall, CompletionStage<BranchReply>> vote) {
        return new BranchEndpoint() {
            @Override
            public CompletionStage<BranchReply> call(BranchCall call) {
                if (call.operation() == Operation.CONFIRM || call.operation() == Operation.CANCEL) {
                    return YES;
                }
                calls.add(call.operation() + " " + call.branch());
                return vote.apply(call);
            }

            @Override
            public boolean mayBlock() {
                return false;
            }
        };
    }

    private static TwoPhaseBody<String> enlisting(List<String> participants) {
        return tx -> {
            participants.forEach(name -> tx.enlist(raw(name), new byte[1]));
            return "done";
        };
    }

    private static TwoPhaseCall inOrder(TwoPhase coordinator) {
        return coordinator.begin(UUID.randomUUID().toString()).prepareInOrder().timeout(MAX_WAIT);
    }

    @Test
    void participantsThatPrepareInOrder_neverDeadlock() throws Exception {
        try (TestShop payments = new TestShop(TestShop.Kind.MARIADB)) {
            TwoPhase coordinator = stock.open(
                    coordinator().participant("stock", counter(stock)).participant("payments", counter(payments)));
            Callable<Outcome<String>> order =
                    () -> inOrder(coordinator).awaitPhase2(MAX_WAIT).run(enlisting(List.of("stock", "payments")));

            for (int round = 0; round < 5; round++) {
                assertThat(Crowd.run(Collections.nCopies(6, order))).hasOnlyElementsOfType(Outcome.Committed.class);
            }

            assertThat(stock.query("SELECT n FROM counter")).containsExactly("30");
            assertThat(payments.query("SELECT n FROM counter")).containsExactly("30");
        }
    }

    @Test
    void aLongQueue_preparesInTheOrderOfEnlist() throws Exception {
        TwoPhase coordinator = stock.open(coordinator().participant("stock", voting(call -> YES)));

        inOrder(coordinator).run(enlisting(Collections.nCopies(1_000, "stock"))).orElseThrow();

        assertThat(List.copyOf(calls))
                .isEqualTo(IntStream.rangeClosed(1, 1_000)
                        .mapToObj(id -> "TRY " + id)
                        .toList());
    }

    @Test
    void afterARefusal_laterParticipantsAreNotAsked() throws Exception {
        BranchReply no = new BranchReply.Refused(BranchReply.Code.BUSINESS, "sold out");
        TwoPhase coordinator = stock.open(coordinator()
                .participant(
                        "stock", voting(call -> call.attempt() == 1 ? NO_ANSWER : CompletableFuture.completedStage(no)))
                .participant("payments", voting(call -> YES)));

        assertThat(inOrder(coordinator).awaitPhase2(MAX_WAIT).run(enlisting(List.of("stock", "payments"))))
                .isInstanceOf(Outcome.Aborted.class);
        assertThat(calls).containsExactly("TRY 1", "TRY 1");
    }

    @Test
    void aDatabase_doesNotWaitForItsTurn() throws Exception {
        String prepared = "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()";
        BranchEndpoint afterDatabase = voting(call -> stock.query(prepared).isEmpty() ? NO_ANSWER : YES);
        TwoPhase coordinator = stock.open(
                coordinator().database(XaDatabase.of("shop", stock.source())).participant("first", afterDatabase));

        assertThat(inOrder(coordinator).awaitPhase2(MAX_WAIT).run(tx -> {
                    tx.enlist(raw("first"), new byte[1]);
                    return write(tx, insert("a"));
                }))
                .isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void inThreePhases_onlyTheVotesAreInOrder() throws Exception {
        CompletableFuture<BranchReply> lastPreCommit = new CompletableFuture<>();
        TwoPhase coordinator = stock.open(coordinator().participant("stock", voting(call -> {
            if (call.operation() == Operation.CAN_COMMIT) {
                return call.branch().equals("1") && call.attempt() == 1 ? NO_ANSWER : YES;
            }
            if (call.branch().equals("2")) {
                lastPreCommit.complete(new BranchReply.Done());
            }
            return lastPreCommit.copy();
        })));

        inOrder(coordinator)
                .threePhase()
                .run(enlisting(List.of("stock", "stock")))
                .orElseThrow();

        assertThat(calls).startsWith("CAN_COMMIT 1", "CAN_COMMIT 1", "CAN_COMMIT 2");
    }

    @Test
    void aTimeoutOfParallelPrepares_namesTheDeadlock_andTheOption() throws Exception {
        TwoPhase coordinator = stock.open(coordinator()
                .participant("stock", voting(call -> YES))
                .participant("payments", voting(call -> new CompletableFuture<>())));

        String log = logOf(() -> coordinator.begin("two").timeout(SHORT).run(enlisting(List.of("stock", "payments"))));

        assertThat(log).contains("Call prepareInOrder()");
        assertThat(coordinator.outcome("two").orElseThrow().reason())
                .startsWith("participant 'payments' did not answer by the deadline. Likely cause:")
                .contains("deadlock");
        assertThat(coordinator.abortCause("two")).contains(new AbortCause(AbortCode.TIMED_OUT, "payments", ""));
    }

    @Test
    void twoBranchesOnOneRow_areNamedAsTheCause_andNoParticipantThatHadNoTurn() throws Exception {
        TwoPhase coordinator = stock.open(
                coordinator().participant("stock", counter(stock)).participant("payments", voting(call -> YES)));

        Outcome<String> outcome = inOrder(coordinator)
                .timeout(SHORT)
                .awaitPhase2(MAX_WAIT)
                .run(enlisting(List.of("stock", "stock", "payments")));

        assertThat(outcome)
                .asString()
                .contains("Likely cause: two branches of participant 'stock' need the same row")
                .doesNotContain("payments");
        assertThat(stock.query("SELECT n FROM counter")).containsExactly("0");
    }

    @Test
    void behindPgBouncer_coordinatorsAndParticipantsWarnAtStartup() throws Exception {
        String pooled = Servers.shared().pgBouncer().inFrontOf(stock.url());
        XaDatabase behind = XaDatabase.of("shop", XaSources.of(pooled)).withMaxConnections(25);
        XaDatabase direct = XaDatabase.of("shop", stock.source());

        for (XaDatabase database : List.of(behind, direct)) {
            String log = logOf(() -> List.of(
                    stock.open(stock.builder(database, false)),
                    stock.open(TestShop.participant(database, (db, call, payload) -> {}))));

            assertThat(log.lines().filter(line -> line.contains("PgBouncer")))
                    .hasSize(database.equals(behind) ? 2 : 0)
                    .allSatisfy(line -> assertThat(line).contains("WARN", "up to 25", "shop.max-connections"));
        }
    }

    private static String logOf(Callable<?> action) throws Exception {
        PrintStream before = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try {
            action.call();
        } finally {
            System.setErr(before);
        }
        return logged.toString(StandardCharsets.UTF_8);
    }
}
