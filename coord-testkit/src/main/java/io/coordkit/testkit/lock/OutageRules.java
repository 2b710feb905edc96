package io.coordkit.testkit.lock;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Tests what happens to locks when their client closes or their store is down. Part of {@link LockBackendContract}. */
abstract class OutageRules extends AnswerRules {
    @Rule
    void L17_closingAClientReleasesTheLocksOfTheClosingThread_andEndsItsWaits() throws Exception {
        LockClient closing = client(LONG_TTL);
        Mutex other = client(LONG_TTL).mutex(name);
        Hold held = closing.mutex(name).acquire(patience());
        CountDownLatch lost = new CountDownLatch(1);
        held.onLost(lost::countDown);
        CompletableFuture<Hold> waiting = closing.mutex(name).acquireAsync(LONG_WAIT);
        closing.close();
        await("onLost", lost, patience());
        assertThatThrownBy(held::check).isInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> waiting.get(patience().toMillis(), TimeUnit.MILLISECONDS))
                .hasCauseInstanceOf(IllegalStateException.class);
        other.acquire(patience()).close();
        assertThatThrownBy(() -> closing.mutex(name).tryAcquire()).isInstanceOf(IllegalStateException.class);
    }

    @Rule
    void L17_aLockWhoseHolderStillWorks_outlastsItsClient_untilItExpires() throws Exception {
        Duration ttl = shortTtl().multipliedBy(2);
        LockClient closing = client(ttl);
        LockClient other = client(LONG_TTL);
        List<Function<LockClient, Mutex>> kinds = new ArrayList<>(List.of(locks -> locks.mutex(name)));
        if (closing.guarantees().promised().containsKey(LockGuarantee.READ_WRITE)) {
            kinds.add(locks -> locks.readWrite(name).write());
        }
        List<Hold> holds = new ArrayList<>();
        answer(inThread(() -> {
            for (Function<LockClient, Mutex> kind : kinds) {
                holds.add(kind.apply(closing).acquire(patience()));
            }
        }));
        List<CompletableFuture<Duration>> margins = new ArrayList<>();
        for (int i = 0; i < kinds.size(); i++) {
            long promisedUntil = System.nanoTime() + holds.get(i).remaining().toNanos();
            margins.add(kinds.get(i).apply(other).acquireAsync(LONG_WAIT).thenApply(next -> {
                next.close();
                return ofNanos(System.nanoTime() - promisedUntil);
            }));
        }
        Patiently.closeWithoutWaiting(closing);
        for (int i = 0; i < kinds.size(); i++) {
            assertThatThrownBy(holds.get(i)::check).isInstanceOf(LockLostException.class);
            assertThat(answer(margins.get(i)))
                    .as("from the end of %s to the next holder", holds.get(i))
                    .isPositive();
        }
    }

    @Rule
    void L16_aStoreThatHangsIsUnreachable_andBlocksNoCaller() throws Exception {
        OwnStore store = ownStore();
        Mutex mutex = client(store.open(), shortTtl()).mutex(name);
        mutex.acquire(patience()).close();
        DelegatingBackend watched = new DelegatingBackend(store.open());
        CountDownLatch repeated = new CountDownLatch(2);
        watched.onRequest(repeated::countDown);
        Mutex neverUsed = client(watched, shortTtl()).mutex(name + ":new");
        CompletableFuture<Hold> waiting;
        store.pause();
        try {
            CompletableFuture<Void> attempt = inThread(mutex::tryAcquire);
            waiting = neverUsed.acquireAsync(LONG_WAIT);
            assertThatThrownBy(() -> attempt.get(patience().toMillis(), TimeUnit.MILLISECONDS))
                    .hasCauseInstanceOf(LockUnreachableException.class);
            await("the request is repeated", repeated, patience());
        } finally {
            store.resume();
        }
        mutex.acquire(patience()).close();
        // The store now answers the first request and its repetition. They must not get in each other's way.
        waiting.get(patience().toMillis(), TimeUnit.MILLISECONDS).close();
    }

    @Rule
    void L28_aStoreThatIsDownIsNamedAtTheStart() {
        OwnStore store = ownStore();
        store.stop();
        assertThatThrownBy(store::open)
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining(store.address());
        store.start();
        store.open().close();
    }

    @Rule
    void L29_withoutAStore_aHoldLastsUntilItsDeadline() throws Exception {
        Duration ttl = shortTtl().multipliedBy(4);
        OwnStore store = ownStore();
        LockClient client = client(store.open(), ttl);
        Hold held = client.mutex(name).acquire(patience());
        CompletableFuture<Long> lostAt = new CompletableFuture<>();
        held.onLost(() -> lostAt.complete(System.nanoTime()));
        long deadline = System.nanoTime() + held.remaining().toNanos();
        held.check();
        store.stop();
        Duration early = ofNanos(deadline - lostAt.get(ttl.toMillis() * 5, TimeUnit.MILLISECONDS));
        assertThat(early).as("time from the loss to the deadline").isLessThan(ofMillis(1));
        assertThatThrownBy(held::check).isInstanceOf(LockLostException.class);
        assertThatThrownBy(client.mutex(name + ":other")::tryAcquire)
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining(name);
        store.start();
        try (Hold next = client.mutex(name).acquire(patience().multipliedBy(4))) {
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Rule
    void L30_aWaiterSurvivesAnOutage() throws Exception {
        OwnStore store = ownStore();
        Hold held = client(store.open(), shortTtl().multipliedBy(3)).mutex(name).acquire(patience());
        DelegatingBackend watched = new DelegatingBackend(store.open());
        CountDownLatch queued = new CountDownLatch(1);
        watched.onPending(candidacy -> queued.countDown());
        Mutex other = client(watched, shortTtl()).mutex(name);
        CompletableFuture<Hold> waiting = other.acquireAsync(patience().multipliedBy(4));
        await("the request is queued", queued, patience());
        store.stop();
        Duration longEnoughToAskAgain = patience().dividedBy(2);
        assertThatThrownBy(() -> other.acquire(longEnoughToAskAgain)).isInstanceOf(LockUnreachableException.class);
        assertThat(waiting).isNotCompletedExceptionally();
        if (waiting.isDone()) {
            throw new TooLate("The first holder's lock expired before the store was stopped", null);
        }
        store.start();
        try (Hold next = waiting.get(patience().toMillis() * 2, TimeUnit.MILLISECONDS)) {
            assertThat(next.token()).isGreaterThan(held.token());
        }
        assertThat(held.isHeld()).isFalse();
    }

    @Rule
    void L30_aWaitThatEndsDuringAnOutageReportsIt() throws Exception {
        Duration ttl = shortTtl().multipliedBy(4);
        String second = name + ":2";
        OwnStore store = ownStore();
        LockClient holder = client(store.open(), ttl);
        holder.mutex(name).acquire(patience());
        holder.mutex(second).acquire(patience());
        DelegatingBackend watched = new DelegatingBackend(store.open());
        CountDownLatch queued = new CountDownLatch(2);
        watched.onPending(candidacy -> queued.countDown());
        LockClient other = client(watched, ttl);
        // One second before the end of a wait, the client asks the store for the last time.
        long lastRequests =
                System.nanoTime() + FAR_BELOW_ANY_POLLING.minusSeconds(1).toNanos();
        List<CompletableFuture<?>> waiting = List.of(
                other.mutex(name).acquireAsync(FAR_BELOW_ANY_POLLING),
                inThread(() -> other.mutex(second).acquire(FAR_BELOW_ANY_POLLING)));
        await("both requests are queued", queued, patience());
        store.stop();
        TooLate.check(lastRequests, "the store is down before the last requests");
        for (CompletableFuture<?> each : waiting) {
            assertThatThrownBy(() -> each.get(patience().toMillis(), TimeUnit.MILLISECONDS))
                    .hasCauseInstanceOf(LockUnreachableException.class);
        }
        store.start();
    }

    @Rule
    void L60_anUnclosedClientDoesNotKeepItsProgramRunning() throws Exception {
        Set<Thread> before = nonDaemonThreads(Set.of());
        LockClient client = client(LONG_TTL);
        Hold held = client.mutex(name).acquire(patience());
        CompletableFuture<Hold> waiting = client(LONG_TTL).mutex(name).acquireAsync(LONG_WAIT);
        // Netty has one more thread, which all its users share. It ends after one idle second.
        long began = System.nanoTime();
        for (Set<Thread> added = nonDaemonThreads(before); !added.isEmpty(); added = nonDaemonThreads(before)) {
            TooLate.check(began + patience().toNanos(), "the end of %s, which are no daemon threads", added);
            Patiently.pause(began);
        }
        held.close();
        waiting.get(patience().toMillis(), TimeUnit.MILLISECONDS).close();
    }

    /** Leaves out the threads that JUnit starts for the other rules. */
    private static Set<Thread> nonDaemonThreads(Set<Thread> except) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon() && !except.contains(thread))
                .filter(thread -> !thread.getName().startsWith("junit-"))
                .collect(Collectors.toSet());
    }
}
