package io.coordkit.testkit.lock;

import static java.time.Duration.ofNanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.testkit.time.Stutter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tests how a lock is renewed and lost, and how its holder is told of the loss. Part of {@link LockBackendContract}.
 */
abstract class LossRules extends HoldingRules {
    @Rule
    void L8_aLossIsReportedBeforeTheNextGrant() throws Exception {
        Duration ttl = shortTtl().multipliedBy(5); // the safety margin is only one hundredth of the TTL
        DelegatingBackend cut = new DelegatingBackend(openBackend());
        try (Stutter stutter = Stutter.measuring()) {
            Hold held = client(cut, ttl).mutex(name).acquire(patience());
            CompletableFuture<Long> lostAt = new CompletableFuture<>();
            held.onLost(() -> lostAt.complete(System.nanoTime()));
            cut.cutRenewals();
            client(ttl).mutex(name).acquire(ttl.plus(patience()));
            long grantedAt = System.nanoTime();
            assertThat(held.isHeld()).isFalse();
            assertThatThrownBy(held::check)
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining(name);
            assertThatThrownBy(held::reenter).isInstanceOf(LockLostException.class);
            // Two threads run one after the other before onLost is called, and other threads compete for the processor.
            Duration after = ofNanos(lostAt.get(patience().toMillis(), TimeUnit.MILLISECONDS) - grantedAt);
            if (after.compareTo(stutter.worst().multipliedBy(10)) >= 0) {
                throw new TooLate(
                        "onLost was called " + after + " after the next grant, on a machine that paused for up to "
                                + stutter.worst(),
                        null);
            }
        }
    }

    @Rule
    void L9_aDeadHolderBlocksForOneTtl() throws Exception {
        Duration ttl = shortTtl();
        answer(backend().stand(name, ttl, () -> {}).request());
        long start = System.nanoTime();
        Mutex other = client(ttl).mutex(name);
        if (other.tryAcquire(ttl.multipliedBy(10)).isEmpty()) {
            throw new TooLate("Not within ten TTLs: the lock of a dead holder is free", null);
        }
        Duration took = ofNanos(System.nanoTime() - start);
        System.out.println("L9: the next holder came " + took.toMillis() + " ms after a dead one with TTL " + ttl);
    }

    @Rule
    @InSurroundings
    void L10_aHoldMissingInTheStoreIsReportedLost() throws Exception {
        Duration ttl = shortTtl();
        Hold held = client(ttl).mutex(name).acquire(patience());
        CountDownLatch lost = new CountDownLatch(1);
        held.onLost(lost::countDown);
        loseFromStore(name);
        await("onLost", lost, ttl.multipliedBy(5));
        assertThatThrownBy(held::check).isInstanceOf(LockLostException.class);
        CountDownLatch late = new CountDownLatch(1);
        held.onLost(late::countDown);
        await("onLost that is registered after the loss", late, patience());
    }

    @Rule
    void L19_nothingIsRenewedAfterTheClose() throws Exception {
        Duration ttl = shortTtl().multipliedBy(3);
        DelegatingBackend counting = new DelegatingBackend(openBackend());
        AtomicInteger atRelease = new AtomicInteger(-1);
        counting.onAbandon(answer -> {
            atRelease.compareAndSet(-1, counting.renewals());
            return answer;
        });
        LockClient client = client(counting, ttl);
        Hold held = client.mutex(name).acquire(patience());
        Mutex other = client(LONG_TTL).mutex(name);
        Patiently.await("a renewal", patience(), () -> counting.renewals() > 0);
        held.close(); // the next renewal would be due after a third of the TTL
        Hold next = other.acquire(patience());
        assertThat(client.mutex(name).tryAcquire(ttl.dividedBy(2))).isEmpty();
        next.check();
        assertThat(counting.renewals()).as("renewals after the close").isEqualTo(atRelease.get());
    }

    @Rule
    void L20_callInterruptsItsBodyOnLoss() throws Exception {
        Mutex mutex = client(shortTtl()).mutex(name);
        assertThat(mutex.<Long, RuntimeException>call(patience(), Hold::token)).isPositive();
        CountDownLatch never = new CountDownLatch(1);
        List<CompletableFuture<Void>> losing = new ArrayList<>();
        assertThatThrownBy(() -> mutex.call(patience(), hold -> {
                    losing.add(inThread(() -> loseFromStore(name))); // the interrupt may come at any time
                    return never.await(patience().toMillis(), TimeUnit.MILLISECONDS);
                }))
                .isInstanceOf(LockLostException.class)
                .hasSuppressedException(new InterruptedException());
        assertThat(Thread.interrupted()).as("the interrupt status afterwards").isFalse();
        answer(losing.get(0));
        mutex.acquire(patience()).close();
    }

    @Rule
    void L24_theFirstCheckAfterAPauseReportsTheLoss() throws Exception {
        Hold held;
        CountDownLatch lost;
        do { // again if the lock expires before the timers are paused
            PausableScheduler time = new PausableScheduler();
            LockRuntime paused = new LockRuntime(time, Executors.newCachedThreadPool(), CoordObserver.NONE);
            held = client(openBackend(), options(shortTtl()), paused)
                    .mutex(name)
                    .acquire(patience());
            lost = new CountDownLatch(1);
            held.onLost(lost::countDown);
            time.pause();
        } while (!held.isHeld());
        client(shortTtl()).mutex(name).acquire(patience());
        assertThat(lost.getCount())
                .as("calls of onLost to come, while timers are paused")
                .isEqualTo(1);
        assertThatThrownBy(held::check).isInstanceOf(LockLostException.class).hasMessageContaining(name);
        assertThat(held.isHeld()).isFalse();
        await("onLost after the check", lost, patience());
    }
}
