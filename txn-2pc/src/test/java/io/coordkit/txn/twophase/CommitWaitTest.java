package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** What ends the caller's wait for the commits of its databases. Only a test lets the commit in the stock go on. */
@Isolated
@Timeout(120)
class CommitWaitTest extends TwoPhaseFixture {
    private static final Duration FOR_EVER = Duration.ofMinutes(10);
    private static final String WARNING = "is committed, but its writes are not visible yet in [stock]";

    private final CompletableFuture<Boolean> commitArrives = new CompletableFuture<>();
    private final CompletableFuture<Boolean> commitGoesOn = new CompletableFuture<>();
    private final AtomicBoolean commitFails = new AtomicBoolean();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream originalOutput = System.err;

    @Override
    XADataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return database;
    }

    @Override
    boolean refusesWrites() {
        return false;
    }

    @Override
    String sleep(XADataSource database) {
        throw new UnsupportedOperationException();
    }

    @BeforeEach
    void holdCommits() {
        System.setErr(new PrintStream(output, true, UTF_8));
        stock = XaDatabase.of("stock", HookedCommits.of(stock.source(), () -> {
            if (commitFails.get()) {
                throw new IllegalStateException("the connection is lost");
            }
            commitArrives.complete(true);
            commitGoesOn.join();
        }));
    }

    @AfterEach
    void letCommitsGoOn() {
        commitGoesOn.complete(true);
        System.setErr(originalOutput);
    }

    private TwoPhaseCoordinator.Builder patient() {
        return builder("first").callTimeout(FOR_EVER);
    }

    private Outcome<String> run(TwoPhase coordinator) throws InterruptedException {
        return coordinator.begin(gid).timeout(FOR_EVER).run(TwoPhaseFixture::both);
    }

    private void assertCommittedButNotVisible(Outcome<String> outcome) {
        assertThat(outcome).isEqualTo(new Outcome.Committed<>(gid, "done"));
        assertThat(items(stock)).isEmpty();
    }

    @Test
    void failedAttempt_endsTheWaitWithAWarning_andIsRetried() throws Exception {
        commitFails.set(true);

        assertCommittedButNotVisible(run(open(patient())));

        assertThat(output.toString(UTF_8)).contains(WARNING);
        commitGoesOn.complete(true);
        commitFails.set(false);
        await("the commit is retried", () -> !items(stock).isEmpty());
    }

    @Test
    void failedAttempt_keepsTheCallersLock_untilTheCommitIsVisible() throws Exception {
        commitFails.set(true);
        try (LockClient locks = Locks.open("memory:" + gid)) {
            Mutex mutex = locks.mutex("stock");
            try (Hold _ = mutex.acquire(SECOND)) {
                assertCommittedButNotVisible(run(open(patient())));
            }
            assertThat(mutex.tryAcquire()).isEmpty();

            commitGoesOn.complete(true);
            commitFails.set(false);
            try (Hold _ = mutex.acquire(MAX_WAIT)) {
                assertThat(items(stock)).containsExactly("b");
            }
        }
    }

    @Test
    void deadline_endsTheWaitWithAWarning() throws Exception {
        TwoPhase coordinator = open(patient());
        connect(coordinator);
        long began = System.nanoTime();

        assertCommittedButNotVisible(
                coordinator.begin(gid).timeout(SECOND.multipliedBy(4)).run(TwoPhaseFixture::both));

        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isBetween(SECOND.multipliedBy(4), SECOND.multipliedBy(20));
        assertThat(output.toString(UTF_8)).contains(WARNING);
    }

    @Test
    void interrupt_endsTheWait_andStaysSet() throws Exception {
        TwoPhase coordinator = open(patient());
        Thread caller = Thread.currentThread();
        var _ = commitArrives.thenRun(caller::interrupt);

        Outcome<String> outcome = run(coordinator);

        assertThat(Thread.interrupted()).isTrue();
        assertCommittedButNotVisible(outcome);
    }

    @Test
    void close_endsTheWait() throws Exception {
        TwoPhase coordinator = open(patient());
        FutureTask<Outcome<String>> caller = inBackground(() -> run(coordinator));
        commitArrives.join();

        FutureTask<Boolean> closing = inBackground(() -> {
            coordinator.close();
            return true;
        });

        assertCommittedButNotVisible(caller.get(MAX_WAIT.toSeconds(), SECONDS));
        commitGoesOn.complete(true);
        assertThat(closing.get()).isTrue();
    }

    private static <T> FutureTask<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    @Test
    void zeroOnTheCoordinator_optsOut() throws Exception {
        assertCommittedButNotVisible(run(open(patient().awaitPhase2(Duration.ZERO))));

        assertThat(output.toString(UTF_8)).doesNotContain(WARNING);
    }

    @Test
    void waitOfTheCall_replacesAllOthers() throws Exception {
        assertCommittedButNotVisible(open(patient().awaitPhase2(FOR_EVER))
                .begin(gid)
                .timeout(FOR_EVER)
                .awaitPhase2(Duration.ofMillis(1))
                .run(TwoPhaseFixture::both));
    }

    @Test
    void enlistedParticipantThatIsDown_endsTheWaitWithAWarning() throws Exception {
        commitGoesOn.complete(true);
        BranchEndpoint downInPhaseTwo = call -> call.operation() == Operation.TRY
                ? CompletableFuture.completedStage(new BranchReply.Done())
                : CompletableFuture.failedStage(new IllegalStateException("the connection is refused"));

        open(patient().participant("remote", downInPhaseTwo))
                .begin(gid)
                .timeout(FOR_EVER)
                .run(tx -> both(tx) + tx.enlist(raw("remote"), new byte[0]))
                .orElseThrow();

        assertThat(items(stock)).containsExactly("b");
        assertThat(output.toString(UTF_8)).contains("not visible yet in [remote]");
    }
}
