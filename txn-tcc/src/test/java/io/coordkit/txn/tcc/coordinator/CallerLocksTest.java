package io.coordkit.txn.tcc.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lock around {@code run} stays held while a commit may not be visible yet. */
class CallerLocksTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());

    private final Set<Operation> failing = ConcurrentHashMap.newKeySet();
    private final Set<Operation> done = ConcurrentHashMap.newKeySet();
    private final String store = "memory:" + UUID.randomUUID();
    private final LockClient locks = Locks.open(store);
    private final Mutex book = locks.mutex("book");
    private final TxnLog log;
    private final Tcc tcc;
    private volatile boolean losesAnswers;

    CallerLocksTest(@TempDir Path directory) {
        log = FileTxnLog.open(directory);
        tcc = builder().open();
    }

    private TccCoordinator.Builder builder() {
        return TccCoordinator.builder().log(losingAnswers()).lease(MAX_WAIT).participant("stock", this::answer);
    }

    private TxnLog losingAnswers() {
        return (TxnLog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {TxnLog.class}, (_, method, arguments) -> {
                    Object answer = method.invoke(log, arguments);
                    if (!losesAnswers || !Set.of("decideAsync", "find").contains(method.getName())) {
                        return answer;
                    }
                    return answer instanceof CompletionStage<?> stored ? stored.thenRun(this::lose) : lose();
                });
    }

    private Object lose() {
        throw new TxnException("the answer is lost", null);
    }

    private CompletionStage<BranchReply> answer(BranchCall call) {
        if (failing.contains(call.operation())) {
            return CompletableFuture.failedStage(new IllegalStateException("the connection is refused"));
        }
        done.add(call.operation());
        return CompletableFuture.completedStage(new BranchReply.Done());
    }

    @AfterEach
    void close() {
        tcc.close();
        log.close();
        locks.close();
    }

    private Outcome<String> sellUnderLock(Tcc.TccCall call) throws InterruptedException {
        try (Hold _ = book.acquire(MAX_WAIT)) {
            return call.run(tx -> tx.enlist(STOCK, "book"));
        }
    }

    private Tcc.TccCall order() {
        return tcc.begin("order").timeout(MAX_WAIT);
    }

    private void assertKeptUntilTheConfirm() throws InterruptedException {
        assertThat(book.tryAcquire()).isEmpty();
        failing.clear();
        losesAnswers = false;
        try (Hold _ = book.acquire(MAX_WAIT)) {
            assertThat(done).contains(Operation.CONFIRM);
        }
    }

    @Test
    void failedConfirm_keepsTheLock() throws Exception {
        failing.add(Operation.CONFIRM);

        assertThat(sellUnderLock(order())).isInstanceOf(Outcome.Committed.class);

        assertKeptUntilTheConfirm();
    }

    @Test
    void unknownOutcome_keepsTheLock() throws Exception {
        losesAnswers = true;

        assertThat(sellUnderLock(order())).isInstanceOf(Outcome.Unknown.class);

        assertKeptUntilTheConfirm();
    }

    @Test
    void givenUpTransaction_keepsTheLock_untilAnOperatorEndsIt() throws Exception {
        failing.add(Operation.CONFIRM);
        try (Tcc impatient = builder().maxAttempts(1).open()) {
            sellUnderLock(impatient.begin("order").timeout(MAX_WAIT)).orElseThrow();
            Patiently.await(
                    "it needs attention",
                    MAX_WAIT,
                    () -> log.status("order").orElseThrow().needsAttention());
            assertThat(book.tryAcquire()).isEmpty();

            log.finishByHand("order", "sold by hand");

            assertThat(book.tryAcquire(MAX_WAIT)).isPresent();
        }
    }

    @Test
    void closeOfTheLockClient_leavesAKeptLockTaken() throws Exception {
        failing.add(Operation.CONFIRM);
        sellUnderLock(order()).orElseThrow();

        try (LockClient other = Locks.open(store);
                Hold _ = locks.mutex("map").acquire(MAX_WAIT)) {
            Patiently.closeWithoutWaiting(locks);

            assertThat(other.mutex("map").tryAcquire()).isPresent();
            assertThat(other.mutex("book").tryAcquire()).isEmpty();
        }
    }

    @Test
    void closeOfTheCoordinator_leavesTimeForATakeover() throws Exception {
        failing.add(Operation.CONFIRM);
        sellUnderLock(order()).orElseThrow();

        tcc.close();

        assertThat(book.tryAcquire(Duration.ofMillis(300))).isEmpty();
    }

    @Test
    void failedConfirm_delaysNoElection() throws Exception {
        failing.add(Operation.CONFIRM);
        CompletableFuture<Outcome<String>> sold = new CompletableFuture<>();
        try (LeaderElection _ = LeaderElection.stand(
                locks, "seller", _ -> sold.complete(order().run(tx -> tx.enlist(STOCK, "book"))))) {
            assertThat(sold.get()).isInstanceOf(Outcome.Committed.class);
        }

        assertThat(locks.mutex("seller").tryAcquire(MAX_WAIT)).isPresent();
    }

    @Test
    void failedCancel_keepsNoLock() throws Exception {
        failing.addAll(Set.of(Operation.TRY, Operation.CANCEL));

        assertThat(sellUnderLock(order().timeout(Duration.ofSeconds(1)))).isInstanceOf(Outcome.Aborted.class);

        assertThat(book.tryAcquire(MAX_WAIT)).isPresent();
    }

    @Test
    void waitOfZero_keepsNoLock() throws Exception {
        failing.add(Operation.CONFIRM);

        assertThat(sellUnderLock(order().awaitPhase2(Duration.ZERO))).isInstanceOf(Outcome.Committed.class);
        losesAnswers = true;
        assertThat(sellUnderLock(tcc.begin("lost").timeout(MAX_WAIT).awaitPhase2(Duration.ZERO)))
                .isInstanceOf(Outcome.Unknown.class);

        assertThat(book.tryAcquire(MAX_WAIT)).isPresent();
    }
}
