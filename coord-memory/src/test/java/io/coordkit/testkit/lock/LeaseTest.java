package io.coordkit.testkit.lock;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.LockCallFailed;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the lock client does with leases, under a clock that the test moves. */
class LeaseTest {
    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final DelegatingBackend wire = new DelegatingBackend(store.backend());
    private final LockClient other = store.connect();
    private final List<CoordEvent> events = new CopyOnWriteArrayList<>();
    private final LockClient client =
            Locks.on(wire, LockOptions.DEFAULTS, new LockRuntime(time, Executors.newCachedThreadPool(), events::add));
    private final Mutex job = client.mutex("job").withLease(ofMinutes(1));
    private final Mutex hourly = client.mutex("job").withLease(ofHours(1));

    @AfterEach
    void close() {
        client.close();
        other.close();
    }

    /** Begins to extend the lease. The store has done so when this method returns, but its answer is held back. */
    private CompletableFuture<Void> extendWithoutAnswer(Hold hold) {
        wire.holdAnswers();
        CompletableFuture<Void> call = LockContract.inThread(() -> hold.extend(ofHours(1)));
        Patiently.await("the extension", ofSeconds(20), () -> isTakenForLong());
        return call;
    }

    private boolean isTakenForLong() {
        return store.backend()
                .admin()
                .orElseThrow()
                .inspect("job")
                .toCompletableFuture()
                .join()
                .flatMap(status -> status.left())
                .filter(left -> left.compareTo(ofMinutes(30)) > 0)
                .isPresent();
    }

    @Test
    void answerAfterTheOldEnd_doesNotReviveTheHold_andTheLockIsReleased() throws Exception {
        Hold hold = job.tryAcquire().orElseThrow();
        CompletableFuture<Void> call = extendWithoutAnswer(hold);
        time.advance(ofMinutes(2));
        wire.releaseAnswers();
        assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
        assertThat(hold.isHeld()).isFalse();
        hold.closeAndWait(ofSeconds(20));
        assertThat(other.mutex("job").tryAcquire()).isPresent();
    }

    @Test
    void release_waitsForAnExtensionThatIsUnderWay() throws Exception {
        Hold hold = job.tryAcquire().orElseThrow();
        CompletableFuture<Void> call = extendWithoutAnswer(hold);
        hold.close();
        assertThat(isTakenForLong()).isTrue();
        wire.releaseAnswers();
        assertThatThrownBy(call::join).hasCauseInstanceOf(IllegalStateException.class);
        hold.closeAndWait(ofSeconds(20));
        assertThat(other.mutex("job").tryAcquire()).isPresent();
    }

    @Test
    void release_isRepeatedUntilTheExtendedEnd() throws Exception {
        Hold hold = job.tryAcquire().orElseThrow();
        hold.extend(ofHours(1));
        store.stop();
        hold.close();
        time.advance(ofMinutes(10));
        store.start();
        time.advance(ofSeconds(5));
        assertThat(other.mutex("job").tryAcquire()).isPresent();
    }

    @Test
    void forcedRelease_endsALeaseAtItsNextExtension() throws Exception {
        Hold hold = client.mutex("job")
                .withLease(ofMinutes(5), ofHours(1))
                .tryAcquire()
                .orElseThrow();
        assertThat(other.admin().forceRelease("job", "it hangs")).isPresent();
        assertThatThrownBy(() -> hold.extend(ofHours(1)))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("it hangs");
        assertThat(other.mutex("job").tryAcquire()).isPresent();
    }

    @Test
    void poll_thatFailsIsNoLoss_andIsRepeated() throws Exception {
        Hold hold = hourly.tryAcquire().orElseThrow();
        other.admin().forceRelease("job", "it hangs");
        store.stop();
        time.advance(ofMinutes(10));
        hold.check();
        assertThat(events)
                .anyMatch(event ->
                        event instanceof LockCallFailed failed && failed.call().equals("poll"));
        store.start();
        time.advance(ofSeconds(3));
        assertThatThrownBy(hold::check).hasMessageContaining("it hangs");
    }

    @Test
    void poll_withoutAnAnswer_doesNotDelayTheRelease() throws Exception {
        Hold hold = job.tryAcquire().orElseThrow();
        wire.holdAnswers();
        time.advance(ofSeconds(30));
        hold.close();
        assertThat(other.mutex("job").tryAcquire()).isPresent();
    }

    @Test
    void backendWithoutPolls_keepsItsLeases_andReportsNoFailure() throws Exception {
        wire.omitPolls();
        Hold hold = hourly.tryAcquire().orElseThrow();
        time.advance(ofMinutes(10));
        hold.check();
        assertThat(events).doesNotHaveAnyElementsOfTypes(LockCallFailed.class);
    }

    @Test
    void forcedRelease_leavesTheRestOfTheLeaseToOnLost() throws Exception {
        Hold hold = hourly.tryAcquire().orElseThrow();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        hold.onLost(stopped::join);
        try {
            other.admin().forceRelease("job", "it hangs");
            time.advance(ofSeconds(10));
            assertThat(hold.isHeld()).isFalse();
            time.advance(ofMinutes(10));
            assertThat(isTakenForLong()).isTrue();
        } finally {
            stopped.complete(null);
        }
        Patiently.await("the release", ofSeconds(20), () -> !isTakenForLong());
    }

    @Test
    void refusalBecauseOfASetting_isNotCalledAFailureOfTheStore() {
        wire.onRequest(() -> {
            throw new ConfigurationException("the lease is too long");
        });
        assertThatThrownBy(job::tryAcquire).hasMessageEndingWith("'job': the lease is too long");
    }

    @Test
    void readWriteLease_isRenewedUntilItsEnd_whichAnExtensionMoves() throws Exception {
        Hold hold = client.readWrite("job").read().withLease(ofMinutes(2)).acquire(ofSeconds(20));
        Mutex writer = other.readWrite("job").write();
        time.advance(ofSeconds(119));
        assertThat(hold.remaining()).isEqualTo(ofSeconds(1));
        hold.extend(ofHours(1));
        time.advance(ofMinutes(5));
        hold.extend(ofSeconds(1));
        assertThat(writer.tryAcquire()).isEmpty();
        time.advance(ofSeconds(1));
        assertThat(writer.tryAcquire()).isPresent();
        assertThatThrownBy(() -> hold.extend(ofHours(1))).hasMessageContaining("its lease is over");
    }

    @Test
    void readWriteLease_isLostInAnOutageLongerThanTheTtl() throws Exception {
        Hold hold = client.readWrite("job").write().withLease(ofHours(1)).acquire(ofSeconds(20));
        store.stop();
        time.advance(LockOptions.DEFAULTS.ttl());
        store.start();
        assertThatThrownBy(hold::check).hasMessageContaining("no renewal succeeded");
    }

    @Test
    void readWriteLease_hasNoMinimumTime() throws Exception {
        Mutex writer = client.readWrite("job").write();
        Hold hold = writer.withLease(ofHours(1)).acquire(ofSeconds(20));
        assertThatThrownBy(() -> writer.withLease(ofSeconds(1), ofHours(1)))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("minimum time");
        assertThatThrownBy(() -> hold.extend(ofSeconds(1), ofHours(1)))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("minimum time");
    }

    @Test
    void asLock_isOneLockWithAndWithoutALease() {
        FencedLock outer = (FencedLock) job.asLock();
        FencedLock inner = (FencedLock) client.mutex("job").asLock();
        assertThat(outer.tryLock()).isTrue();
        assertThat(inner.tryLock()).isTrue();
        assertThat(List.of(outer.getHoldCount(), inner.getHoldCount())).containsExactly(2, 2);

        inner.unlock();

        assertThat(outer.getHoldCount()).isOne();
        assertThat(CompletableFuture.supplyAsync(inner::tryLock).join())
                .as("another thread gets the lock")
                .isFalse();
    }
}
