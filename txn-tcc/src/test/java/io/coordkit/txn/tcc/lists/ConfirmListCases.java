package io.coordkit.txn.tcc.lists;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.ListedStock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Confirms that wait while the participant's only thread is busy. */
@SuppressWarnings("NullAway.Init") // open, before each test
abstract class ConfirmListCases {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);
    static final String DONE = "done";

    ListedStock stock;
    GuardedParticipant participant;

    /** Returns the URL of an empty database. */
    abstract String newDatabase();

    @BeforeEach
    void open() {
        stock = new ListedStock(newDatabase()).withTables();
        participant = open(1);
    }

    GuardedParticipant open(int threads) {
        return GuardedParticipant.on(stock.pool, ListedStock.TYPE, stock)
                .threads(threads)
                .asksNobody()
                .open();
    }

    @AfterEach
    void close() {
        participant.close();
        stock.close();
    }

    static BranchCall call(String gid, Operation operation) {
        return call(gid, operation, "book");
    }

    static BranchCall call(String gid, Operation operation, String product) {
        return call(gid, operation, product, "stock", 1, origin("shop", 1));
    }

    static BranchCall call(String gid, Operation operation, String product, String name, int attempt, TxnOrigin from) {
        return new BranchCall(
                gid,
                "1",
                name,
                operation,
                attempt,
                from,
                Payload.of(Codec.text().write(product)),
                "");
    }

    static TxnOrigin origin(String log, long epoch) {
        return new TxnOrigin(log, "first/1", epoch, Instant.parse("2200-01-01T00:00:00Z"));
    }

    /** The answer is {@code done}, {@code failed}, or the code of a refusal. */
    CompletableFuture<String> send(BranchCall call) {
        return participant
                .call(call)
                .thenApply(reply -> reply instanceof BranchReply.Refused refused
                        ? refused.code().name()
                        : DONE)
                .exceptionally(failure -> "failed")
                .toCompletableFuture()
                .orTimeout(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Runs the tries, and returns their confirms. */
    List<BranchCall> reserve(String... gids) {
        Stream.of(gids).forEach(gid -> assertThat(send(call(gid, TRY)).join()).isEqualTo(DONE));
        return Stream.of(gids).map(gid -> call(gid, CONFIRM)).toList();
    }

    /** Sends the calls while a try keeps the thread. That try stays reserved. */
    List<CompletableFuture<String>> sendTogether(List<BranchCall> calls) {
        CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        stock.afterTry = (step, product) -> {
            hasBegun.complete(true);
            return mayEnd.join().toString();
        };
        var _ = send(call("busy", TRY, "nothing"));
        Patiently.await("the try runs", MAX_WAIT, hasBegun::isDone);
        List<CompletableFuture<String>> answers = calls.stream().map(this::send).toList();
        mayEnd.complete(true);
        return answers;
    }

    List<String> answersTo(List<BranchCall> calls) {
        return sendTogether(calls).stream().map(CompletableFuture::join).toList();
    }

    @Test
    void waitingConfirms_formLists_withTheResultsOfTheirTries() {
        String[] gids = IntStream.range(0, 40).mapToObj(i -> "order-" + i).toArray(String[]::new);
        List<BranchCall> confirms = reserve(gids);

        assertThat(answersTo(confirms)).containsOnly(DONE);

        assertThat(stock.lists).map(List::size).containsExactly(32, 8);
        assertThat(stock.alone).isEmpty();
        assertThat(stock.sold()).containsExactlyInAnyOrder(gids);
        assertThat(stock.reserved()).isZero();
        assertThat(send(call(gids[0], CANCEL)).join()).isEqualTo("WRONG_STATE");
    }

    @Test
    void confirmsThatComeAgain_haveNoEffect() {
        List<BranchCall> confirms = reserve("a", "b");
        assertThat(answersTo(confirms)).containsOnly(DONE);

        assertThat(confirms.stream().map(this::send).toList()).allMatch(answer -> DONE.equals(answer.join()));

        assertThat(stock.sold()).containsExactlyInAnyOrder("a", "b");
    }

    /** Code that locks a row and then reads relies on this, as it does in a single confirm. */
    @Test
    void firstReadOfAList_seesWhatWasCommittedAfterItsBeginning() {
        CompletableFuture<Integer> seen = new CompletableFuture<>();
        stock.beforeList = list -> {
            stock.execute("INSERT INTO sale VALUES ('meanwhile', '1', '')");
            seen.complete(list.handle()
                    .select("SELECT COUNT(*) FROM sale")
                    .mapTo(int.class)
                    .one());
        };

        assertThat(answersTo(reserve("a", "b"))).containsOnly(DONE);

        assertThat(seen).isCompletedWithValue(1);
    }

    @Test
    void loneConfirm_formsNoList() {
        assertThat(answersTo(reserve("a"))).containsExactly(DONE);

        assertThat(stock.alone).containsExactly("a");
        assertThat(stock.lists).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "1, 2"})
    void repeat_joinsNoList(int attempt, int epoch) {
        List<BranchCall> confirms = reserve("a", "b", "c");
        BranchCall repeat = call("c", CONFIRM, "book", "stock", attempt, origin("shop", epoch));

        assertThat(answersTo(List.of(confirms.get(0), repeat, confirms.get(1)))).containsOnly(DONE);

        assertThat(stock.lists).containsExactly(List.of("a", "b"));
        assertThat(stock.alone).containsExactly("c");
    }

    @ParameterizedTest
    @CsvSource({
        "never-tried, book, stock, shop, WRONG_STATE",
        "cancelled, book, stock, shop, WRONG_STATE",
        "taken-over, book, stock, shop, STALE_EPOCH",
        "open, pen, stock, shop, PAYLOAD_MISMATCH",
        "open, book, other-name, shop, PAYLOAD_MISMATCH",
        "open, book, stock, other-log, PAYLOAD_MISMATCH"
    })
    void oneUnusualBranch_isRefused_andTheOthersRunAlone(
            String gid, String product, String name, String log, String code) {
        List<BranchCall> usual = reserve("a", "b", "open", "cancelled", "taken-over");
        send(call("cancelled", CANCEL)).join();
        send(call("taken-over", TRY, "book", "stock", 1, origin("shop", 2))).join();
        BranchCall unusual = call(gid, CONFIRM, product, name, 1, origin(log, 1));

        assertThat(answersTo(List.of(usual.get(0), unusual, usual.get(1)))).containsExactly(DONE, code, DONE);

        assertThat(stock.lists).isEmpty();
        assertThat(stock.sold()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void failingList_isRolledBack_andFailsOnlyTheGuiltyCall() {
        stock.afterList = list -> {
            throw new AssertionError("a defect");
        };
        stock.beforeConfirm = (step, product, result) -> assertThat(step.gid()).isNotEqualTo("guilty");

        assertThat(answersTo(reserve("a", "guilty", "b"))).containsExactly(DONE, "failed", DONE);

        assertThat(stock.lists).hasSize(1);
        assertThat(stock.sold()).containsExactlyInAnyOrder("a", "b");
        assertThat(stock.reserved()).isOne();
    }

    @Test
    void answers_comeAfterTheCommitAndItsActions() {
        List<BranchCall> confirms = reserve("a", "b");
        CompletableFuture<List<String>> committed = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        stock.afterList = list -> list.handle().afterCommit(() -> {
            committed.complete(stock.sold());
            mayEnd.join();
        });

        List<CompletableFuture<String>> answers = sendTogether(confirms);

        assertThat(committed).succeedsWithin(MAX_WAIT).asString().contains("a", "b");
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        mayEnd.complete(true);
        assertThat(answers).allMatch(answer -> DONE.equals(answer.join()));
    }

    @Test
    void lockedRow_delaysOnlyItsOwnConfirm() {
        List<BranchCall> book = reserve("a");
        send(call("b", TRY, "pen")).join();
        try (Handle other = Jdbi.open(stock.pool)) {
            ListedStock.change(other.begin(), "pen", 0);

            List<CompletableFuture<String>> answers = sendTogether(List.of(book.get(0), call("b", CONFIRM, "pen")));

            assertThat(answers.get(0)).succeedsWithin(Duration.ofSeconds(15)).isEqualTo(DONE);
            assertThat(stock.lists).hasSize(1);
            other.rollback();
            assertThat(answers.get(1).join()).isEqualTo(DONE);
        }
        assertThat(stock.sold()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void hangingConfirm_doesNotStopTheNextOne() {
        participant.close();
        participant = open(4);
        List<BranchCall> confirms = reserve("hangs", "next");
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        stock.beforeConfirm = (step, product, result) -> {
            if (step.gid().equals("hangs")) {
                mayEnd.join();
            }
        };
        CompletableFuture<String> hanging = send(confirms.get(0));
        Patiently.await("the first confirm runs", MAX_WAIT, () -> !stock.alone.isEmpty());

        assertThat(send(confirms.get(1)).join()).isEqualTo(DONE);

        mayEnd.complete(true);
        assertThat(hanging.join()).isEqualTo(DONE);
    }
}
