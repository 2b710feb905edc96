package io.coordkit.txn.tcc;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks around the steps of a participant. A request is a list of lock names, separated by commas. */
class StepLocksTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration FOR_EVER = Duration.ofHours(1);
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final BranchReply DONE = new BranchReply.Done();
    /** The participant has one thread for steps. */
    private static final int WAITERS = 4;

    private final JdbcConnectionPool pool =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "", "");
    private final MemoryLocks store = MemoryLocks.create();
    private final LockClient other = store.connect();
    private final Deque<Runnable> closing = new ArrayDeque<>(List.of(other::close, pool::dispose));
    private final AtomicInteger requests = new AtomicInteger();
    private final List<StepContext> ends = new CopyOnWriteArrayList<>();
    private volatile Runnable inEnd = () -> {};
    private volatile Consumer<ConfirmList<String, Void>> inList = list -> {
        throw new IllegalStateException("confirm them one by one");
    };
    private boolean onlyTries;
    private volatile boolean refusesAll;
    private int attempt = 1;
    private LockOptions options = LockOptions.DEFAULTS;
    private Instant deadline = Instant.now().plus(FOR_EVER);

    @AfterEach
    void close() {
        closing.forEach(Runnable::run);
    }

    /** Opens a participant whose try writes a row, and then runs the action. */
    private GuardedParticipant open(Duration wait, Consumer<StepContext> action) {
        Jdbi.create(pool).useHandle(db -> db.execute("CREATE TABLE item (gid VARCHAR(64))"));
        LockClient locks = store.connect(options, CoordObserver.NONE);
        closing.push(locks::close);
        TccSteps<String, Void> steps = TccSteps.of(
                (step, request) -> {
                    step.handle().execute("INSERT INTO item VALUES (?)", step.gid());
                    action.accept(step);
                    return null;
                },
                (step, request, none) -> end(step),
                (step, request, none) -> end(step),
                list -> inList.accept(list));
        GuardedParticipantBuilder<String> builder =
                GuardedParticipant.on(pool, STOCK, steps).threads(1);
        GuardedParticipant stock = (onlyTries
                        ? builder.lockingTries(locks, wait, this::names)
                        : builder.locking(locks, wait, this::names))
                .asksNobody()
                .open();
        closing.push(stock::close);
        return stock;
    }

    private void end(StepContext step) {
        inEnd.run();
        ends.add(step);
    }

    private boolean isBusy(String name) {
        try {
            Optional<Hold> hold = other.mutex(name).tryAcquire();
            hold.ifPresent(Hold::close);
            return hold.isEmpty();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> names(String request) {
        requests.incrementAndGet();
        if (refusesAll || request.equals("refuse")) {
            throw new RefusedException("no-lines", "no lines");
        }
        return request.isEmpty() ? List.of() : List.of(request.split(",", -1));
    }

    private CompletableFuture<BranchReply> send(
            GuardedParticipant to, String gid, Operation operation, String request) {
        TxnOrigin origin = new TxnOrigin("home", "coordinator/1", 1, deadline);
        Payload payload = Payload.of(STOCK.request().write(request));
        return to.call(new BranchCall(gid, "1", "stock", operation, attempt, origin, payload, ""))
                .toCompletableFuture();
    }

    /** Retries a failed try, as a coordinator does. On a slow machine, the store may miss a short wait. */
    private CompletableFuture<BranchReply> tryUntilAnswered(GuardedParticipant stock, String request) {
        CompletableFuture<BranchReply> reply = new CompletableFuture<>();
        Patiently.await(
                "the try is answered",
                MAX_WAIT,
                () -> send(stock, "g", TRY, request)
                        .thenApply(reply::complete)
                        .exceptionally(failure -> false)
                        .join());
        return reply;
    }

    private static BranchReply answer(CompletableFuture<BranchReply> reply) throws Exception {
        return reply.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    private List<String> items() {
        return Jdbi.create(pool)
                .withHandle(db ->
                        db.select("SELECT gid FROM item").mapTo(String.class).list());
    }

    private void awaitRequests(int count) {
        Patiently.await("tries ask for locks", MAX_WAIT, () -> requests.get() >= count);
    }

    private void assertFree(String name) throws InterruptedException {
        other.mutex(name).acquire(MAX_WAIT).closeAndWait(MAX_WAIT);
    }

    @Test
    void tryGetsItsLocksWithNewTokens_andKeepsThemUntilAfterTheCommit() throws Exception {
        Hold earlier = other.mutex("b").acquire(MAX_WAIT);
        List<Long> tokens = new CopyOnWriteArrayList<>();
        List<Boolean> heldAfterCommit = new CopyOnWriteArrayList<>();
        GuardedParticipant stock = open(MAX_WAIT, step -> {
            tokens.add(step.hold("b").token());
            assertThatThrownBy(() -> step.hold("c")).isInstanceOf(IllegalArgumentException.class);
            List<Hold> holds = List.of(step.hold("a"), step.hold("b"));
            step.handle().afterCommit(() -> holds.forEach(hold -> heldAfterCommit.add(hold.isHeld())));
        });

        CompletableFuture<BranchReply> reply = send(stock, "g", TRY, "b,a");
        earlier.close();

        assertThat(answer(reply)).isEqualTo(DONE);
        assertThat(tokens).hasSize(1).allMatch(token -> token > earlier.token());
        assertThat(heldAfterCommit).containsExactly(true, true);
        assertFree("a");
        assertFree("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50})
    void busyLock_refusesTheTry_andFreesItsOtherLocks(int waitMillis) throws Exception {
        GuardedParticipant stock = open(Duration.ofMillis(waitMillis), step -> {});
        Hold _ = other.mutex("b").acquire(MAX_WAIT);

        assertBusy(tryUntilAnswered(stock, "a,b"));

        assertThat(items()).isEmpty();
        assertFree("a");
    }

    private static void assertBusy(CompletableFuture<BranchReply> reply) throws Exception {
        assertThat(answer(reply))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.businessCode()).isEqualTo("busy"));
    }

    @Test
    void lostLock_rollsTheTryBack() {
        options = options.withTtl(Duration.ofSeconds(1));
        GuardedParticipant stock = open(MAX_WAIT, step -> {
            store.forget("a");
            Patiently.await("the lock is lost", MAX_WAIT, () -> !step.hold("a").isHeld());
        });

        assertThatThrownBy(() -> answer(send(stock, "g", TRY, "a")))
                .cause()
                .hasCauseInstanceOf(LockLostException.class);
        assertThat(items()).isEmpty();
    }

    @Test
    void refusedOrFailedTry_releasesItsLocks() throws Exception {
        GuardedParticipant stock = open(MAX_WAIT, step -> {
            throw step.gid().equals("no") ? new RefusedException("sold out") : new IllegalStateException("defect");
        });

        assertThat(answer(send(stock, "no", TRY, "a"))).isInstanceOf(BranchReply.Refused.class);
        assertFree("a");
        assertThatThrownBy(() -> answer(send(stock, "fails", TRY, "a"))).hasMessageContaining("defect");
        assertFree("a");
    }

    @Test
    void repeatedTry_sharesTheAnswer_alsoIfTheFirstCallerHasGivenUp() throws Exception {
        GuardedParticipant stock = open(FOR_EVER, step -> {});
        Hold busy = other.mutex("a").acquire(MAX_WAIT);

        send(stock, "g", TRY, "a").cancel(false);
        CompletableFuture<BranchReply> repeated = send(stock, "g", TRY, "a");
        busy.close();

        assertThat(answer(repeated)).isEqualTo(DONE);
        assertThat(requests).hasValue(1);
        assertThat(items()).containsExactly("g");
    }

    @Test
    void withLockingTries_confirmAndCancelNeedNoLocks_andPassWaitingTries() throws Exception {
        onlyTries = true;
        GuardedParticipant stock = open(FOR_EVER, step -> {});
        assertThat(answer(send(stock, "yes", TRY, "a"))).isEqualTo(DONE);
        assertThat(answer(send(stock, "no", TRY, "a"))).isEqualTo(DONE);
        Hold busy = other.mutex("a").acquire(MAX_WAIT);
        List<CompletableFuture<BranchReply>> waiting = tries(stock, WAITERS + 1);
        awaitRequests(2 + WAITERS);

        assertThat(answer(send(stock, "yes", CONFIRM, "a"))).isEqualTo(DONE);
        assertThat(answer(send(stock, "no", CANCEL, "a"))).isEqualTo(DONE);
        assertThat(answer(send(stock, "waits-0", CANCEL, "a"))).isEqualTo(DONE);

        assertThat(ends)
                .hasSize(2)
                .allSatisfy(step -> assertThatThrownBy(() -> step.hold("a")).isInstanceOf(IllegalStateException.class));
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        busy.close();
        assertThat(answer(waiting.get(0))).as("after its cancel").isInstanceOf(BranchReply.Refused.class);
        assertThat(answer(waiting.get(WAITERS))).isEqualTo(DONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIRM", "CANCEL"})
    void endWhoseLockStaysBusy_failsInsteadOfRefusing_andItsRetryRunsWithoutAFence(Operation end) throws Exception {
        GuardedParticipant stock = open(Duration.ZERO, step -> {});
        assertThat(answer(tryUntilAnswered(stock, "a"))).isEqualTo(DONE);
        Hold busy = other.mutex("a").acquire(MAX_WAIT);

        assertThatThrownBy(() -> answer(send(stock, "g", end, "a")))
                .cause()
                .isInstanceOf(ParticipantBusyException.class)
                .hasMessageContaining("[a] were not all free within 3000 ms");
        assertThat(ends).isEmpty();

        busy.close();
        attempt = 2;
        assertThat(answer(send(stock, "g", end, "a"))).isEqualTo(DONE);
        assertThatThrownBy(() -> ends.get(0).hold("a")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void endsWithoutBusinessLogic_doNotWaitForABusyLock() throws Exception {
        GuardedParticipant stock = open(FOR_EVER, step -> {});
        answer(send(stock, "confirmed", TRY, "a"));
        answer(send(stock, "confirmed", CONFIRM, "a"));
        Hold busy = other.mutex("a").acquire(MAX_WAIT);
        CompletableFuture<BranchReply> waiting = send(stock, "waits", TRY, "a");
        answer(send(stock, "refused", TRY, "refuse"));

        assertThat(answer(send(stock, "waits", CANCEL, "a"))).isEqualTo(DONE);
        assertThat(answer(send(stock, "refused", CANCEL, "refuse"))).isEqualTo(DONE);
        attempt = 2;
        assertThat(answer(send(stock, "confirmed", CONFIRM, "a"))).isEqualTo(DONE);

        busy.close();
        assertThat(answer(waiting).toString()).contains("LATE_TRY");
        assertThat(items()).containsExactly("confirmed");
    }

    @Test
    void cancelOfARunningTry_followsItUnderTheLock() throws Exception {
        CompletableFuture<Hold> running = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        closing.push(() -> mayEnd.complete(true));
        GuardedParticipant stock = open(MAX_WAIT, step -> {
            running.complete(step.hold("a"));
            mayEnd.join();
        });
        inEnd = () -> assertThat(isBusy("a")).isTrue();
        CompletableFuture<BranchReply> begun = send(stock, "g", TRY, "a");
        assertThat(running).succeedsWithin(MAX_WAIT);

        CompletableFuture<BranchReply> cancel = send(stock, "g", CANCEL, "a");
        mayEnd.complete(true);

        assertThat(List.of(answer(begun), answer(cancel))).containsOnly(DONE);
        assertThat(ends).hasSize(1);
    }

    @Test
    void namesThatRefuseAfterTheTry_failTheConfirm() throws Exception {
        GuardedParticipant stock = open(MAX_WAIT, step -> {});
        answer(send(stock, "g", TRY, "a"));
        refusesAll = true;

        assertThatThrownBy(() -> answer(send(stock, "g", CONFIRM, "a")))
                .hasMessageContaining("may refuse only before the try");
        assertThat(ends).isEmpty();
    }

    @Test
    void listOfConfirms_isRolledBackIfItLosesALock() {
        Duration ttl = Duration.ofSeconds(1);
        options = options.withTtl(ttl);
        GuardedParticipant stock = open(MAX_WAIT, step -> {});
        List<String> names = List.of("a", "b", "c");
        AtomicInteger lists = new AtomicInteger();
        inEnd = () -> pause(Duration.ofMillis(200)); // the other confirms gather meanwhile
        inList = list -> {
            list.handle().execute("INSERT INTO item VALUES ('list')");
            store.forget(list.items().get(1).request());
            pause(ttl.plusMillis(50));
            lists.incrementAndGet();
        };

        Patiently.await("confirms have formed a list", MAX_WAIT, () -> {
            String round = UUID.randomUUID().toString();
            for (Operation operation : List.of(TRY, CONFIRM)) {
                names.stream()
                        .map(name -> send(stock, round + name, operation, name))
                        .toList()
                        .forEach(reply -> reply.exceptionally(failure -> DONE).join());
            }
            return lists.get() > 0;
        });

        assertThat(items()).doesNotContain("list");
    }

    private static void pause(Duration time) {
        var _ = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private List<CompletableFuture<BranchReply>> tries(GuardedParticipant stock, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> send(stock, "waits-" + i, TRY, "a"))
                .toList();
    }

    @Test
    void queuedTriesAfterTheirDeadline_doNotWaitOneAfterAnother() throws Exception {
        deadline = Instant.now().minusSeconds(1);
        GuardedParticipant stock = open(Duration.ofSeconds(1), step -> {});
        Hold _ = other.mutex("a").acquire(MAX_WAIT);

        // If each of them waited, the last one would be refused after two minutes.
        List<CompletableFuture<BranchReply>> waiting = tries(stock, 120 * WAITERS);

        assertBusy(waiting.get(waiting.size() - 1));
    }

    @Test
    void close_failsWaitingTries_andLetsARunningOneEndUnderItsLock() throws Exception {
        CompletableFuture<Hold> running = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        closing.push(() -> mayEnd.complete(true));
        GuardedParticipant stock = open(FOR_EVER, step -> {
            running.complete(step.hold("a"));
            mayEnd.join();
        });
        CompletableFuture<BranchReply> begun = send(stock, "g", TRY, "a");
        Hold hold = running.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        List<CompletableFuture<BranchReply>> waiting = tries(stock, WAITERS + 2);
        awaitRequests(1 + WAITERS);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(stock::close);

        assertThat(waiting)
                .allSatisfy(reply -> assertThatThrownBy(() -> answer(reply)).hasMessageContaining("is closed"));
        assertThatThrownBy(() -> answer(send(stock, "late", TRY, "b"))).hasMessageContaining("is closed");
        assertThat(hold.isHeld()).isTrue();
        assertThat(closed).isNotDone();
        mayEnd.complete(true);
        assertThat(closed).succeedsWithin(MAX_WAIT);
        assertThat(answer(begun)).isEqualTo(DONE);
        assertFree("a");
    }

    @Test
    void unreachableStore_failsTheTry_soThatItCanBeRepeated() throws Exception {
        GuardedParticipant stock = open(Duration.ZERO, step -> {});
        store.stop();

        assertThatThrownBy(() -> answer(send(stock, "g", TRY, "a"))).hasCauseInstanceOf(TxnException.class);
        assertThat(items()).isEmpty();

        store.start();
        assertThat(answer(tryUntilAnswered(stock, "a"))).isEqualTo(DONE);
        assertThat(items()).containsExactly("g");
    }

    @Test
    void request_mayNeedNoLocks_orBeRefusedBeforeThem() throws Exception {
        GuardedParticipant stock = open(MAX_WAIT, step -> {});

        assertThat(answer(send(stock, "none", TRY, ""))).isEqualTo(DONE);
        assertThat(answer(send(stock, "refused", TRY, "refuse")))
                .isEqualTo(new RefusedException("no-lines", "no lines").toReply());
        assertThat(answer(send(stock, "malformed", TRY, "a,")))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(BranchReply.Code.UNSUPPORTED));
        assertThat(items()).containsExactly("none");
    }
}
