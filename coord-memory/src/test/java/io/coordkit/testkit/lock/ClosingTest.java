package io.coordkit.testkit.lock;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What closing a client does to each kind of lock, under a clock that the test moves. */
class ClosingTest {
    private static final Duration PATIENCE = ofSeconds(20);
    private static final Duration LEASE = ofMinutes(10);

    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final LockClient client = store.connect();
    private final LockClient other = store.connect();

    enum Kind {
        MUTEX,
        LEASED,
        READER,
        WRITER,
        PERMIT,
        MULTI;

        AutoCloseable acquire(LockClient locks) throws InterruptedException {
            return switch (this) {
                case MUTEX -> locks.mutex("a").acquire(PATIENCE);
                case LEASED -> locks.mutex("a").withLease(LEASE).acquire(PATIENCE);
                case READER -> locks.readWrite("a").read().acquire(PATIENCE);
                case WRITER -> locks.readWrite("a").write().acquire(PATIENCE);
                case PERMIT -> locks.semaphore("a", 1).acquire(PATIENCE);
                case MULTI -> locks.multiLock(List.of("a", "b")).acquire(PATIENCE);
            };
        }

        boolean isFree(LockClient locks) throws InterruptedException {
            return switch (this) {
                case MUTEX, LEASED, MULTI -> locks.mutex("a").tryAcquire().isPresent();
                case READER, WRITER -> locks.readWrite("a").write().tryAcquire().isPresent();
                case PERMIT -> locks.semaphore("a", 1).tryAcquire().isPresent();
            };
        }
    }

    @AfterEach
    void close() {
        client.close();
        other.close();
    }

    private static <T> T inThreadThatEnds(Callable<T> call) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = new Thread(task);
        thread.start();
        thread.join();
        return task.get();
    }

    @ParameterizedTest
    @EnumSource
    void aLockOfAnotherThread_staysTakenUntilItExpires(Kind kind) throws Exception {
        AutoCloseable hold = inThreadThatEnds(() -> kind.acquire(client));
        Patiently.closeWithoutWaiting(client);
        hold.close();
        time.advance(kind == Kind.LEASED ? LEASE.minusSeconds(1) : ofSeconds(29));
        assertThat(kind.isFree(other)).isFalse();
        time.advance(ofSeconds(2));
        assertThat(kind.isFree(other)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aLockOfTheClosingThread_isReleasedAtOnce(Kind kind) throws Exception {
        kind.acquire(client);
        Patiently.closeWithoutWaiting(client);
        assertThat(kind.isFree(other)).isTrue();
    }

    @Test
    void aLockOfTheThreadThatClosesCoordkit_isReleasedAtOnce() throws Exception {
        String uri = "memory:" + UUID.randomUUID();
        try (LockClient next = Locks.open(uri)) {
            try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(Map.of("coordkit.locks.uri", uri)))) {
                kit.locks().mutex("a").acquire(PATIENCE);
            }
            assertThat(Kind.MUTEX.isFree(next)).isTrue();
        }
    }

    @Test
    void close_waitsForAHolderThatStops_andThenReleasesItsLock() throws Exception {
        Thread closer = Thread.currentThread();
        CompletableFuture<Boolean> working = new CompletableFuture<>();
        CompletableFuture<Void> job =
                LockContract.inThread(() -> client.mutex("a").call(PATIENCE, hold -> {
                    CompletableFuture<Boolean> told = new CompletableFuture<>();
                    hold.onLost(() -> told.complete(true));
                    working.complete(true);
                    told.join();
                    Thread.interrupted();
                    Patiently.await("close waits", () -> closer.getState() == Thread.State.TIMED_WAITING);
                    return true;
                }));
        working.join();
        client.close();
        assertThat(Kind.MUTEX.isFree(other)).isTrue();
        assertThatThrownBy(job::join).hasRootCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aCallThatClosesItsClient_releasesItsLockAtOnce_andIsNotInterrupted() {
        assertThatThrownBy(() -> client.mutex("a").withLease(LEASE).call(PATIENCE, hold -> {
                    CompletableFuture<Boolean> told = new CompletableFuture<>();
                    hold.onLost(() -> told.complete(true));
                    client.close();
                    told.join();
                    assertThat(Thread.interrupted()).isFalse();
                    assertThat(Kind.MUTEX.isFree(other)).isTrue();
                    return true;
                }))
                .isInstanceOf(LockLostException.class)
                .satisfies(lost -> assertThat(lost.getSuppressed()).isEmpty());
    }

    @Test
    void aCallOnAnotherThread_keepsTheLockOfTheClosingThread() throws Exception {
        Hold own = client.mutex("a").acquire(PATIENCE);
        CompletableFuture<Boolean> working = new CompletableFuture<>();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        CompletableFuture<Void> job = LockContract.inThread(() -> own.call(hold -> {
            working.complete(true);
            return done.join();
        }));
        working.join();
        Patiently.closeWithoutWaiting(client);
        boolean free = Kind.MUTEX.isFree(other);
        done.complete(true);
        assertThat(free).isFalse();
        assertThatThrownBy(job::join).hasRootCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aReenteredHold_keepsTheLock_andItsLateReleaseSaysSo() throws Exception {
        Hold own = client.mutex("a").acquire(PATIENCE);
        Hold passedOn = own.reenter();
        Patiently.closeWithoutWaiting(client);
        own.close();
        assertThatThrownBy(() -> passedOn.closeAndWait(PATIENCE))
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining("before the lock client was closed");
        assertThat(Kind.MUTEX.isFree(other)).isFalse();
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // the threads never unlock
    void aReentrantLock_isReleasedAtOnce_onlyIfItsThreadHasEnded() throws Exception {
        Lock running = client.mutex("running").asReentrantLock();
        running.lock();
        boolean entered = inThreadThatEnds(client.mutex("ended").asReentrantLock()::tryLock);
        assertThat(entered).isTrue();
        time.advance(ofMinutes(1));
        LockContract.inThread(() -> Patiently.closeWithoutWaiting(client)).join();
        assertThat(other.admin().list("", 10)).containsExactly("running");
    }

    @Test
    void aLeaderWhoseFunctionStillRuns_keepsItsLock() throws Exception {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        try (LeaderElection leader = LeaderElection.stand(client, "a", hold -> done.join())) {
            assertThat(leader.await(PATIENCE)).isTrue();
            Patiently.closeWithoutWaiting(client);
            boolean free = Kind.MUTEX.isFree(other);
            done.complete(true);
            assertThat(free).isFalse();
        }
    }
}
