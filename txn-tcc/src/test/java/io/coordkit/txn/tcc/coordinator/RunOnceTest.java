package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What {@code runOnce} does after failures and mistakes. Rule T90 has the usual cases. */
class RunOnceTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String GID = "order-1";

    private final JdbcConnectionPool pool =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "", "");
    private final TxnLog log = SqlTxnLog.using(pool);
    private final AtomicInteger runs = new AtomicInteger();
    private final AtomicInteger failedReads = new AtomicInteger();
    private final CountDownLatch tried = new CountDownLatch(1);
    private volatile boolean silentTries;
    private volatile boolean failAfterDecision;
    private volatile boolean readsFail;

    private final BranchEndpoint stock = call -> {
        tried.countDown();
        return silentTries && call.operation() == Operation.TRY
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(new BranchReply.Done());
    };
    private final Tcc tcc = open();

    private Tcc open() {
        TxnLog failing = (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), new Class<?>[] {TxnLog.class}, (proxy, method, arguments) -> {
                    if (readsFail && method.getName().equals("status")) {
                        failedReads.incrementAndGet();
                        throw new TxnException("the log is down", null);
                    }
                    try {
                        Object answer = method.invoke(log, arguments);
                        if (failAfterDecision && method.getName().startsWith("decide")) {
                            if (answer instanceof CompletionStage<?> writing) {
                                writing.toCompletableFuture().join(); // or the coordinator's abort could come first
                            }
                            failAfterDecision = false;
                            readsFail = true;
                            throw new TxnException("the answer is lost", null);
                        }
                        return answer;
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                });
        return TccCoordinator.builder()
                .log(failing)
                .lease(MAX_WAIT)
                .logTimeout(Duration.ofSeconds(20))
                .participant("stock", stock)
                .open();
    }

    @AfterEach
    void close() {
        tcc.close();
        pool.dispose();
    }

    private Outcome<String> order(Tcc on) throws InterruptedException {
        runs.incrementAndGet();
        return on.begin(GID).timeout(MAX_WAIT).run(tx -> tx.enlist(raw("stock"), new byte[0]));
    }

    private Outcome<Void> once() throws InterruptedException {
        return tcc.runOnce(GID, MAX_WAIT, () -> order(tcc));
    }

    private record Caller<T>(Thread thread, FutureTask<T> task) {
        static <T> Caller<T> start(Callable<T> call) {
            FutureTask<T> task = new FutureTask<>(call);
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            thread.start();
            return new Caller<>(thread, task);
        }

        /** Returns when this caller waits for the run of another one. */
        Caller<T> waiting() {
            Patiently.await(
                    "the caller waits",
                    MAX_WAIT,
                    () -> Stream.of(thread.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().equals(CountDownLatch.class.getName())));
            return this;
        }

        T result() throws Exception {
            return task.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void interruptOfTheRunner_givesTheWaiterTheAbort() throws Exception {
        silentTries = true;
        Caller<Outcome<Void>> runner = Caller.start(this::once);
        tried.await();
        Caller<Outcome<Void>> waiter = Caller.start(this::once).waiting();

        runner.thread().interrupt();

        assertThatThrownBy(runner::result).hasCauseInstanceOf(InterruptedException.class);
        assertThat(waiter.result()).isInstanceOf(Outcome.Aborted.class);
        assertThat(runs).hasValue(1);
    }

    private Caller<Outcome<Void>> stuckRunner() {
        TxnService.Run stuck = () -> {
            runs.incrementAndGet();
            new CountDownLatch(1).await();
            return order(tcc);
        };
        Caller<Outcome<Void>> runner = Caller.start(() -> tcc.runOnce(GID, MAX_WAIT, stuck));
        Patiently.await("the work runs", MAX_WAIT, () -> runs.get() == 1);
        return runner;
    }

    @Test
    void failureOfTheRunner_beforeADecision_letsOneWaiterRun() throws Exception {
        Caller<Outcome<Void>> runner = stuckRunner();
        Caller<Outcome<Void>> one = Caller.start(this::once).waiting();
        Caller<Outcome<Void>> other = Caller.start(this::once).waiting();

        runner.thread().interrupt();

        assertThat(one.result()).isInstanceOf(Outcome.Committed.class).isEqualTo(other.result());
        assertThat(runs).hasValue(2);
    }

    @Test
    void interruptOfAWaiter_endsItsWait_andStays() {
        Caller<Outcome<Void>> runner = stuckRunner();

        Thread.currentThread().interrupt();
        assertThatThrownBy(this::once).isInstanceOf(OutcomeUnknownException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(runner.task()).isNotDone();
        runner.thread().interrupt();
    }

    @Test
    void unknownOutcome_isAwaitedThroughFailedReads_alsoIfTheRunnerGivesUp() throws Exception {
        failAfterDecision = true;
        Caller<Outcome<Void>> runner = Caller.start(this::once);
        Patiently.await("the log is read again", MAX_WAIT, () -> failedReads.get() >= 2);
        Caller<Outcome<Void>> waiter = Caller.start(this::once).waiting();

        runner.thread().interrupt();
        assertThatThrownBy(runner::result).hasCauseInstanceOf(OutcomeUnknownException.class);
        int before = failedReads.get();
        Patiently.await("the waiter reads the log", MAX_WAIT, () -> failedReads.get() >= before + 2);
        readsFail = false;

        assertThat(waiter.result()).isInstanceOf(Outcome.Committed.class);
        assertThat(runs).hasValue(1);
    }

    @Test
    void logThatStaysDown_endsTheWait_andRunsNoMoreWork() throws Exception {
        failAfterDecision = true;
        assertThatThrownBy(() -> tcc.runOnce(GID, Duration.ofMillis(50), () -> order(tcc)))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining(GID);
        assertThatThrownBy(this::once).isInstanceOf(TxnException.class).hasMessageContaining("the log is down");

        readsFail = false;
        assertThat(once()).isInstanceOf(Outcome.Committed.class);
        assertThat(runs).hasValue(1);
    }

    @Test
    void anotherCoordinator_runsAtTheSameTime_andItsDecisionHoldsForBoth() throws Exception {
        try (Tcc other = open()) {
            Outcome<Void> outcome = tcc.runOnce(GID, MAX_WAIT, () -> {
                other.runOnce(GID, MAX_WAIT, () -> order(other)).orElseThrow();
                return order(tcc);
            });
            assertThat(outcome).isInstanceOf(Outcome.Committed.class);
            assertThat(runs).hasValue(2);
        }
    }

    @Test
    void callInsideItsOwnWork_orInsideABody_isRefusedBeforeItsWork() throws Exception {
        assertThatThrownBy(() -> tcc.runOnce(GID, MAX_WAIT, this::once))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("inside");
        tcc.begin("outer")
                .timeout(MAX_WAIT)
                .run(tx -> assertThatThrownBy(this::once)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("outer"));
        assertThat(runs).hasValue(0);
        assertThat(once()).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void withoutALease_callersAreRefusedBeforeTheyWaitForTheLog() {
        AtomicBoolean down = new AtomicBoolean();
        TxnLog failing = (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), new Class<?>[] {TxnLog.class}, (proxy, method, arguments) -> {
                    if (down.get()) {
                        throw new TxnException("the log is down", null);
                    }
                    return method.invoke(log, arguments);
                });
        try (Tcc cutOff = TccCoordinator.builder()
                .log(failing)
                .name("cut-off")
                .lease(Duration.ofSeconds(1))
                .open()) {
            down.set(true);
            TxnService.Run work = () -> cutOff.begin(GID).run(tx -> "value");
            Patiently.await(
                    "runOnce is refused",
                    MAX_WAIT,
                    () -> catchThrowable(() -> cutOff.runOnce(GID, MAX_WAIT, work)) instanceof LogUnavailableException);
        }
    }

    @Test
    void wrongArguments_areRefused() {
        assertThatThrownBy(() -> tcc.runOnce(GID, Duration.ofMillis(-1), () -> order(tcc)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> tcc.runOnce("order-2", MAX_WAIT, () -> order(tcc)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("the same gid");
    }
}
