package io.coordkit.testkit.lock;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.MultiLock;
import io.coordkit.lock.ReentrantMultiLock;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.LockAcquired;
import io.coordkit.observe.CoordEvent.LockLost;
import io.coordkit.observe.CoordEvent.LockNotAcquired;
import io.coordkit.observe.CoordEvent.LockRequested;
import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A multi-lock with a lease, under a clock that the test moves while the client acquires the last lock. */
@SuppressWarnings("LockNotBeforeTry") // the tests are about the order of locks and unlocks
class LeasedMultiLockTest {
    private static final Duration LEASE = ofSeconds(5);
    private static final Duration ALMOST_THE_LEASE = LEASE.minusMillis(200);
    private static final Duration PATIENCE = ofSeconds(20);

    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final DelegatingBackend connection = new DelegatingBackend(store.backend());
    private final LockClient client = Locks.on(
            connection, LockOptions.DEFAULTS, new LockRuntime(time, Executors.newSingleThreadExecutor(), this::on));
    private final MultiLock all = client.multiLock(List.of("c", "a", "b")).withLease(LEASE);

    private Runnable beforeLastLock = () -> {};
    private Runnable afterLastLock = () -> {};
    private int attempts;
    private final List<String> losses = new CopyOnWriteArrayList<>();
    /** Holds a lock until it has refused a call. */
    private @Nullable Hold rival;

    /** The ways to acquire a multi-lock. Each returns the shortest rest of a lease. */
    enum Call {
        HOLD,
        THREAD;

        Duration acquire(LeasedMultiLockTest test, Duration wait) throws InterruptedException {
            if (this == HOLD) {
                return (wait.isZero() ? test.all.tryAcquire() : test.all.tryAcquire(wait))
                        .orElseThrow()
                        .remaining();
            }
            assertThat(test.all.asReentrantLock().tryLock(wait.toSeconds(), SECONDS))
                    .isTrue();
            return Stream.of("a", "b", "c")
                    .map(test::remaining)
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Runs the test's actions in the first attempt. */
    private void on(CoordEvent event) {
        if (event instanceof LockRequested requested && requested.lock().equals("c") && ++attempts == 1) {
            beforeLastLock.run();
        } else if (event instanceof LockNotAcquired && rival != null) {
            rival.close();
        } else if (event instanceof LockAcquired acquired && acquired.lock().equals("c") && attempts == 1) {
            afterLastLock.run();
        } else if (event instanceof LockLost lost) {
            losses.add(lost.lock());
        }
    }

    @AfterEach
    void close() {
        connection.releaseAnswers();
        client.close();
    }

    private FencedLock single(String name) {
        return client.mutex(name).asReentrantLock();
    }

    private Duration remaining(String name) {
        return single(name).hold().remaining();
    }

    private List<String> locked() throws InterruptedException {
        return client.admin().list("", 10);
    }

    @ParameterizedTest
    @EnumSource
    void theLeaseBegins_whenTheCallerHasAllLocks(Call call) throws InterruptedException {
        beforeLastLock = () -> time.advance(ofSeconds(4));
        assertThat(call.acquire(this, PATIENCE)).isBetween(ALMOST_THE_LEASE, LEASE);
        assertThat(attempts).isOne();
        time.advance(ALMOST_THE_LEASE);
        assertThat(locked()).containsExactly("a", "b", "c");
        time.advance(ofSeconds(1));
        assertThat(locked()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void leasesThatEndDuringTheWait_areTakenAgain_withoutAnotherWaitForTheLastLock(Call call)
            throws InterruptedException {
        beforeLastLock = () -> time.advance(ofSeconds(6));
        assertThat(call.acquire(this, PATIENCE)).isBetween(ALMOST_THE_LEASE, LEASE);
        assertThat(attempts).isOne();
        assertThat(locked()).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseThatEnds_isReportedAsALoss_onlyAfterTheWait(Call call) throws InterruptedException {
        beforeLastLock = () -> time.advance(ofSeconds(6));
        call.acquire(this, PATIENCE);
        assertThat(losses).isEmpty();
        time.advance(ofSeconds(6));
        assertThat(losses).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void anOuterLeaseThatEndsDuringTheWait_isReportedAsALoss() {
        client.mutex("a").withLease(LEASE).asReentrantLock().lock();
        beforeLastLock = () -> time.advance(ofSeconds(6));
        all.asReentrantLock().lock();
        assertThat(losses).containsExactly("a");
    }

    @ParameterizedTest
    @EnumSource
    void anEndedLeaseThatAnotherCallerHasTaken_startsTheCallAgain(Call call) throws InterruptedException {
        beforeLastLock = () -> {
            time.advance(ofSeconds(6));
            rival = client.mutex("b").acquireAsync(PATIENCE).join();
        };
        assertThat(call.acquire(this, PATIENCE)).isBetween(ALMOST_THE_LEASE, LEASE);
        assertThat(attempts).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void aLossThatTheExtensionFinds_startsTheCallAgain(Call call) throws InterruptedException {
        afterLastLock = () -> store.forget("a");
        call.acquire(this, PATIENCE);
        assertThat(attempts).isEqualTo(2);
        assertThat(locked()).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @EnumSource
    void aFailedExtension_startsTheCallAgain(Call call) throws InterruptedException {
        afterLastLock = connection::loseAReply;
        call.acquire(this, PATIENCE);
        assertThat(attempts).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void anUnansweredExtension_failsACallWithoutAWait_whichThenHoldsNothing(Call call) throws InterruptedException {
        afterLastLock = connection::holdAnswers;
        assertThatThrownBy(() -> call.acquire(this, Duration.ZERO))
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining("extension");
        connection.releaseAnswers();
        assertThat(locked()).isEmpty();
    }

    @Test
    void reenteredLocks_keepTheirWatchdogOrLease() {
        single("a").lock();
        client.mutex("b").withLease(ofMinutes(10)).asReentrantLock().lock();
        all.asReentrantLock().lock();
        time.advance(ofMinutes(1));
        assertThat(Stream.of("a", "b", "c").filter(name -> single(name).isHeldByCurrentThread()))
                .containsExactly("a", "b");
    }

    @Test
    void tryLockAfterOneLeaseHasEnded_getsAllLeasesAnew() throws InterruptedException {
        ReentrantMultiLock lock = all.asReentrantMultiLock();
        assertThat(lock.tryLock()).isTrue();
        single("a").hold().extend(ofSeconds(1));
        time.advance(ofSeconds(4));
        assertThat(lock.tryLock()).isTrue();
        assertThat(remaining("b")).isGreaterThan(ALMOST_THE_LEASE);
        lock.unlock();
        assertThat(locked()).isEmpty();
    }

    @Test
    void aGuardedUnlockAfterTheLease_letsTheThreadLockAgain() {
        ReentrantMultiLock lock = all.asReentrantMultiLock();
        lock.lock();
        time.advance(ofSeconds(6));
        assertThat(lock.isHeldByCurrentThread()).isFalse();
        lock.lock();
        assertThat(lock.isHeldByCurrentThread()).isTrue();
    }

    @Test
    void aLeaseOutOfRange_isRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> all.withLease(Duration.ZERO))
                .withMessageContaining("atMost");
    }
}
