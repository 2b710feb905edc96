package io.coordkit.testkit.lock;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.LockNotAcquired;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Waiters that queue in their client, because they have a lease or come in a burst, under a clock that the test moves. */
class WaiterBurstTest {
    private static final int MAX_IN_STORE = 256;
    private static final Duration WAIT = ofHours(1);

    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final DelegatingBackend wire = new DelegatingBackend(store.backend());
    private final List<Thread> refusers = new CopyOnWriteArrayList<>();
    private final LockClient other = store.connect();
    private final LockClient client = Locks.on(
            wire, LockOptions.DEFAULTS, new LockRuntime(time, Executors.newSingleThreadExecutor(), this::noteRefusal));
    private final Mutex job = client.mutex("job").withLease(ofMinutes(1));
    private final Mutex reader = client.readWrite("job").read();

    @AfterEach
    void close() {
        Patiently.closeWithoutWaiting(client);
        Patiently.closeWithoutWaiting(other);
    }

    private void noteRefusal(CoordEvent event) {
        if (event instanceof LockNotAcquired) {
            refusers.add(Thread.currentThread());
        }
    }

    private static List<CompletableFuture<Hold>> waiters(int count, Mutex lock) {
        return Stream.generate(() -> lock.acquireAsync(WAIT)).limit(count).toList();
    }

    /** Returns waiters of one queue. The first of them has the lock. */
    private List<CompletableFuture<Hold>> queued(int count) {
        Hold holder = now(other.mutex("job").acquireAsync(WAIT));
        List<CompletableFuture<Hold>> all = waiters(count, job);
        holder.close();
        return all;
    }

    private static Hold now(CompletableFuture<Hold> waiter) {
        return waiter.orTimeout(20, TimeUnit.SECONDS).join();
    }

    @Test
    void eachHolder_getsItsFullLease_afterACloseOrTheEndOfTheLastOne() {
        List<CompletableFuture<Hold>> all = queued(3);
        time.advance(ofSeconds(50));
        now(all.get(0)).close();
        assertThat(now(all.get(1)).remaining()).isGreaterThan(ofSeconds(59));
        time.advance(ofSeconds(61));
        assertThat(now(all.get(1)).isHeld()).isFalse();
        assertThat(now(all.get(2)).remaining()).isGreaterThan(ofSeconds(57));
    }

    @Test
    void firstWaiterThatLeaves_costsTheNextOneNoPosition() {
        Hold holder = now(other.mutex("job").acquireAsync(WAIT));
        List<CompletableFuture<Hold>> all = waiters(2, job);
        CompletableFuture<Hold> later = other.mutex("job").withLease(WAIT).acquireAsync(WAIT);
        all.get(0).cancel(false);
        holder.close();
        assertThat(now(all.get(1)).isHeld()).isTrue();
        assertThat(later).isNotDone();
    }

    @Test
    void waiterThatTimesOut_leavesItsRequestToOneThatIsHeldBack_whichKeepsItsOwnTimeout() {
        Hold holder = now(other.mutex("job").acquireAsync(WAIT));
        CompletableFuture<Hold> first = job.acquireAsync(ofSeconds(1));
        waiters(7, job);
        CompletableFuture<Hold> second = job.acquireAsync(ofSeconds(2));
        CompletableFuture<Hold> cancelled = job.acquireAsync(WAIT);
        CompletableFuture<Hold> last = job.acquireAsync(WAIT);

        time.advance(ofSeconds(2));
        cancelled.cancel(false);
        holder.close();

        assertThatThrownBy(() -> now(first)).hasCauseInstanceOf(LockTimeoutException.class);
        assertThatThrownBy(() -> now(second)).hasCauseInstanceOf(LockTimeoutException.class);
        assertThat(now(last).remaining()).isGreaterThan(ofSeconds(59));
        assertThat(wire.requests()).isEqualTo(8);
    }

    @Test
    void waiterWithAnotherLease_getsARequestOfItsOwn() {
        Hold holder = now(other.mutex("job").acquireAsync(WAIT));
        List<CompletableFuture<Hold>> all = waiters(8, job);
        CompletableFuture<Hold> longer = client.mutex("job").withLease(WAIT).acquireAsync(WAIT);

        all.forEach(each -> each.cancel(false));
        holder.close();

        assertThat(now(longer).remaining()).isGreaterThan(ofMinutes(59));
    }

    @Test
    void leaseThatBeganBeforeTheCall_isNotDelivered() {
        wire.holdAnswers();
        CompletableFuture<Hold> first = job.acquireAsync(WAIT);
        waiters(7, client.mutex("job").withLease(WAIT)).forEach(each -> {
            var _ = each.thenAccept(Hold::close);
        });
        time.advance(ofSeconds(10));
        CompletableFuture<Hold> second = job.acquireAsync(WAIT);
        first.cancel(false);
        wire.releaseAnswers();
        assertThat(now(second).remaining()).isGreaterThan(ofSeconds(59));
    }

    @Test
    void grantToTheNextWaiter_endsALeaseThatTheStoreHasLost() throws Exception {
        List<CompletableFuture<Hold>> all = queued(2);
        other.admin().forceReleaseImmediately("job", "it hangs");
        assertThatThrownBy(now(all.get(0))::check).hasMessageContaining("the next caller");
        now(all.get(0)).close();
        now(all.get(1)).check();
        assertThat(other.mutex("job").tryAcquire()).isEmpty();
    }

    @Test
    void waitThatEndsJustAfterAGrant_findsTheLockBusy_alsoIfALateReleaseDelaysTheNextRequest() throws Exception {
        List<CompletableFuture<Hold>> all = queued(2);
        CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        wire.onAbandon(answer -> acknowledged);
        wire.holdAnswers();
        now(all.get(0)).close();
        FutureTask<Boolean> attempt = new FutureTask<>(() -> job.asLock().tryLock(500, TimeUnit.MILLISECONDS));
        Thread thread = new Thread(attempt);
        thread.start();
        while (thread.getState() != Thread.State.TIMED_WAITING && !attempt.isDone()) {
            Thread.onSpinWait();
        }

        wire.releaseAnswers();
        wire.holdAnswers();
        acknowledged.complete(null);

        try {
            assertThat(attempt.get()).isFalse();
        } finally {
            wire.releaseAnswers();
        }
    }

    @Test
    void waitThatEndsBeforeItsOwnAnswer_findsTheLockBusy_ifAnEarlierWaiterIsQueued() {
        now(other.mutex("job").acquireAsync(WAIT));
        waiters(1, job);
        wire.holdAnswers();

        CompletableFuture<Hold> brief = job.acquireAsync(ofMillis(5));
        CompletableFuture<Hold> patient = job.acquireAsync(ofSeconds(1));
        time.advance(ofSeconds(1));
        wire.releaseAnswers();

        assertThatThrownBy(() -> now(brief)).hasCauseInstanceOf(LockTimeoutException.class);
        assertThatThrownBy(() -> now(patient)).hasCauseInstanceOf(LockUnreachableException.class);
    }

    @Test
    void closedClient_releasesItsLease_andTheRequestBehindIt() throws Exception {
        List<CompletableFuture<Hold>> all = queued(3);
        Hold held = now(all.get(0));
        held.onLost(held::close);
        client.close();
        assertThatThrownBy(() -> now(all.get(2))).hasMessageContaining("closed");
        assertThat(other.mutex("job").tryAcquire()).isPresent();
    }

    @Test
    void waitersThatCameDuringAHold_enterAtItsRelease_butNotAtAHandOver() {
        Mutex plain = client.mutex("job");
        Hold first = now(plain.acquireAsync(WAIT));
        CompletableFuture<Hold> second = plain.acquireAsync(WAIT);
        List<CompletableFuture<Hold>> leased = waiters(10, job);

        first.close();
        assertThat(wire.requests()).as("the grant, and one waiter").isEqualTo(2);
        now(second).close();

        assertThat(wire.requests()).isEqualTo(1 + 8);
        leased.forEach(each -> now(each).close());
    }

    @Test
    void callerOfAnotherClient_waitsOnlyForTheAdmittedLeases() {
        Hold holder = now(other.mutex("job").acquireAsync(WAIT));
        List<CompletableFuture<Hold>> burst = waiters(100, job);
        CompletableFuture<Hold> later = other.mutex("job").withLease(WAIT).acquireAsync(WAIT);

        holder.close();
        burst.subList(0, 8).forEach(each -> now(each).close());

        assertThat(now(later).isHeld()).isTrue();
    }

    @Test
    void setting_changesTheNumberOfRequests() throws Exception {
        Settings settings = new Settings("", Map.of("leased-requests", "3"));
        try (LockClient holder = Locks.open("memory:leased-requests");
                LockClient limited = Locks.open("memory:leased-requests", settings, CoordObserver.NONE)) {
            holder.mutex("job").acquire(WAIT);
            waiters(10, limited.mutex("job").withLease(WAIT));

            assertThat(holder.admin().inspect("job").orElseThrow().waiters()).isEqualTo(3);
        }
    }

    @Test
    void shortWaitBehindAnUnansweredRequest_endsWithThatAnswer() throws Exception {
        now(job.acquireAsync(WAIT));
        wire.holdAnswers();
        waiters(1, job);
        FutureTask<Boolean> attempt = new FutureTask<>(() -> job.asLock().tryLock(1, TimeUnit.NANOSECONDS));
        Thread thread = new Thread(attempt);
        thread.start();
        while (thread.getState() != Thread.State.TIMED_WAITING && !attempt.isDone()) {
            Thread.onSpinWait();
        }

        wire.releaseAnswers();

        assertThat(attempt.get()).isFalse();
        assertThat(refusers).as("who has ended the wait").containsExactly(Thread.currentThread());
    }

    @Test
    void readerBehindUnansweredReaders_isNotToldThatTheLockIsBusy() {
        wire.holdAnswers();
        List<CompletableFuture<Hold>> first = waiters(MAX_IN_STORE, reader);
        waiters(MAX_IN_STORE, reader);
        CompletableFuture<Hold> last = reader.acquireAsync(ofMillis(50));
        wire.releaseEarlierAnswers();
        first.forEach(WaiterBurstTest::now);

        time.advance(ofMillis(50));

        assertThatThrownBy(() -> now(last)).hasCauseInstanceOf(LockUnreachableException.class);
        wire.releaseAnswers();
    }

    @Test
    void thousandsOfReaders_allGetTheLockTogether() {
        Hold writer = now(other.readWrite("job").write().acquireAsync(WAIT));
        List<CompletableFuture<Hold>> all = waiters(5_000, reader);
        writer.close();
        assertThat(all).allMatch(each -> now(each).isHeld());
        all.forEach(each -> now(each).close());
    }

    @Test
    void waiterThatIsHeldBack_tellsABusyLockFromAnOutage_andSendsNothing() {
        now(other.readWrite("job").write().acquireAsync(WAIT));
        waiters(MAX_IN_STORE, reader);

        CompletableFuture<Hold> busy = reader.acquireAsync(ofSeconds(3));
        time.advance(ofSeconds(3));
        store.stop();
        CompletableFuture<Hold> unreachable = reader.acquireAsync(ofSeconds(3));
        time.advance(ofSeconds(3));
        store.start();
        time.advance(ofSeconds(3));

        assertThatThrownBy(() -> now(busy)).hasCauseInstanceOf(LockTimeoutException.class);
        assertThatThrownBy(() -> now(unreachable)).hasCauseInstanceOf(LockUnreachableException.class);
        assertThat(wire.requests()).isEqualTo(MAX_IN_STORE);
    }

    @Test
    void shortWaitThatIsHeldBack_endsInTime() throws Exception {
        now(other.readWrite("job").write().acquireAsync(WAIT));
        waiters(MAX_IN_STORE, reader);

        long start = System.nanoTime();
        for (int i = 0; i < 20; i++) {
            assertThat(reader.asLock().tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
        }

        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .as("no call waits 750 ms for an answer to a request that was never sent")
                .isLessThan(ofSeconds(10));
    }

    @Test
    void writers_enterASlowStoreAFewAtATime_andKeepTheirOrder() {
        wire.holdAnswers();
        List<CompletableFuture<Hold>> all = waiters(100, client.readWrite("job").write());
        assertThat(wire.requests()).isEqualTo(16);
        wire.releaseAnswers();
        assertThat(wire.requests()).isEqualTo(100);
        all.forEach(each -> now(each).close());
    }

    @Test
    void waitersThatLeave_makeRoomForThoseHeldBack() {
        Hold writer = now(other.readWrite("job").write().acquireAsync(WAIT));
        List<CompletableFuture<Hold>> all = waiters(MAX_IN_STORE + 2, reader);
        all.subList(0, MAX_IN_STORE + 1).forEach(each -> each.cancel(false));
        writer.close();
        assertThat(now(all.get(MAX_IN_STORE + 1)).isHeld()).isTrue();
    }
}
