package io.coordkit.testkit.lock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TestSize;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;

/** Tests locks that belong to a thread. Part of {@link LockBackendContract}. */
@SuppressWarnings("LockNotBeforeTry") // the tests are about the order of locks and unlocks
abstract class ReentryRules extends LeaseAdminRules {
    private static final Duration FIRST_ANSWER = Duration.ofMillis(750);
    private static final Duration RELEASE_WAIT = Duration.ofSeconds(1);

    @Rule
    void L76_aThreadKeepsOneTokenUntilItsLastUnlock() throws Exception {
        FencedLock lock = client(LONG_TTL).mutex(name).asReentrantLock();
        Mutex other = client(LONG_TTL).mutex(name);
        lock.lock();
        Hold hold = lock.hold();
        lock.lock();
        try (Hold inner = lock.hold()) {
            assertThat(inner.token()).isEqualTo(hold.token());
        }
        answer(inThread(() -> assertThatThrownBy(lock::hold).isInstanceOf(IllegalMonitorStateException.class)));
        lock.unlock();
        assertThat(other.tryAcquire()).as("after the first of two unlocks").isEmpty();
        lock.unlock();

        assertThat(hold.isHeld()).as("after the last unlock").isFalse();
        assertThatThrownBy(lock::hold).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(other.acquire(patience()).token()).isGreaterThan(hold.token());
    }

    @Rule
    void L77_aWriterMayRead_andAReaderMayNotWrite() throws Exception {
        LockClient client = client(LONG_TTL);
        if (!client.guarantees().has(LockGuarantee.READ_WRITE)) {
            Conformance.notPromised(getClass(), LockGuarantee.READ_WRITE, "L77");
            return;
        }
        FencedLock read = client.readWrite(name).read().asReentrantLock();
        FencedLock write = client.readWrite(name).write().asReentrantLock();
        Mutex otherReader = client(LONG_TTL).readWrite(name).read();
        answer(inThread(() -> {
            write.lock();
            long token = write.hold().token();
            read.lock();
            write.unlock();
            assertThat(read.hold().token()).isEqualTo(token);
            assertThat(otherReader.tryAcquire())
                    .as("until both sides are unlocked")
                    .isEmpty();
            read.unlock();

            read.lock();
            assertThat(read.hold().token()).isGreaterThan(token);
            assertThatThrownBy(write::lock)
                    .isInstanceOf(IllegalMonitorStateException.class)
                    .hasMessageContaining(name);
            assertThat(write.tryLock(LONG_WAIT.toMillis(), MILLISECONDS)).isFalse();
            otherReader.acquire(patience()).close();
            read.unlock();
        }));
    }

    @Rule
    void L78_afterItsLeaseHasEnded_aThreadCanTryTheLockAgain() throws Exception {
        if (hasNoLeases("L78")) {
            return;
        }
        Mutex mutex = client(LONG_TTL).mutex(name);
        FencedLock outer = mutex.withLease(shortTtl()).asReentrantLock();
        outer.lock();
        Hold ended = outer.hold();
        CountDownLatch lost = new CountDownLatch(1);
        ended.onLost(lost::countDown);
        await("the end of the lease", lost, patience());
        assertThatThrownBy(outer::lock).isInstanceOf(LockLostException.class);

        FencedLock inner = mutex.withLease(LONG_TTL).asReentrantLock();
        assertThat(inner.tryLock(patience().toMillis(), MILLISECONDS)).isTrue();
        assertThat(inner.hold().token()).isGreaterThan(ended.token());
        inner.unlock();
        client(LONG_TTL).mutex(name).acquire(patience());
        assertThat(inner.tryLock()).as("while another client has the lock").isFalse();
        assertThatThrownBy(outer::unlock).isInstanceOf(LockLostException.class);
    }

    @Rule
    void L79_theLastUnlockWaitsForTheStore_forASecondAtMost() throws Exception {
        DelegatingBackend connection = new DelegatingBackend(openBackend());
        List<Lock> inTurn = List.of(
                client(connection, LONG_TTL).mutex(name).asLock(),
                client(LONG_TTL).mutex(name).asLock());
        inTurn.get(0).lock();
        for (int round = 1; round <= 10; round++) {
            Lock next = inTurn.get(round % 2);
            Duration waited = timed(inTurn.get((round - 1) % 2)::unlock);
            assertThat(
                            waited.compareTo(RELEASE_WAIT) < 0
                                    ? next.tryLock()
                                    : next.tryLock(patience().toMillis(), MILLISECONDS))
                    .as("after an unlock by another client that took %s", waited)
                    .isTrue();
        }

        connection.setThrowing(true);
        Thread.currentThread().interrupt();
        Duration waited = timed(inTurn.get(0)::unlock);
        connection.setThrowing(false);
        assertThat(Thread.interrupted()).as("the interrupt status afterwards").isTrue();
        assertThat(waited).isBetween(RELEASE_WAIT, RELEASE_WAIT.multipliedBy(5));
        assertThat(inTurn.get(1).tryLock(patience().toMillis(), MILLISECONDS))
                .as("after the repeated release")
                .isTrue();
    }

    @Rule
    void L81_aWaitShorterThanTheRoundTripGetsTheAnswerOfTheStore() throws Exception {
        DelegatingBackend distant = new DelegatingBackend(openBackend());
        LockClient client = client(distant, LONG_TTL);
        client(LONG_TTL).mutex(name + ":busy").acquire(patience());
        distant.delayAnswers(Duration.ofMillis(20));
        assertThat(tryBriefly(client.mutex(name).asLock())).as("a free lock").isTrue();
        assertThat(tryBriefly(client.mutex(name + ":busy").asLock()))
                .as("a busy lock")
                .isFalse();

        distant.holdAnswers();
        Lock unanswered = client.mutex(name + ":silent").asLock();
        Duration waited = timed(() -> assertThatThrownBy(() -> unanswered.tryLock(1, MILLISECONDS))
                .isInstanceOf(LockUnreachableException.class));
        distant.releaseAnswers();
        assertThat(waited).isBetween(FIRST_ANSWER, FIRST_ANSWER.multipliedBy(5));
    }

    @Rule
    void L82_randomCallsGetTheSameAnswersAsFromTheJdk() throws Exception {
        LockClient client = client(LONG_TTL);
        boolean withReadWrite = client.guarantees().has(LockGuarantee.READ_WRITE);
        new JdkComparison(client, name, withReadWrite, TestSize.seed(JdkComparison.class))
                .run(TestSize.of(400, 4_000), patience());
    }

    /** Waits a millisecond for the lock. If the store has had its full time and was slower, asks without that limit. */
    static boolean tryBriefly(Lock lock) throws InterruptedException {
        long start = System.nanoTime();
        try {
            return lock.tryLock(1, MILLISECONDS);
        } catch (LockUnreachableException slowStore) {
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the wait before %s", slowStore)
                    .isGreaterThanOrEqualTo(FIRST_ANSWER);
            return lock.tryLock();
        }
    }

    private static Duration timed(Runnable call) {
        long start = System.nanoTime();
        call.run();
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
