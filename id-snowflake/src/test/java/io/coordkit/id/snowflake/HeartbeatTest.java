package io.coordkit.id.snowflake;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final int LEASES = 20;

    private final Heartbeat heartbeat = new Heartbeat();
    private final List<Counted> leases = new ArrayList<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    private final class Counted implements Heartbeat.Lease {
        final AtomicInteger renewals = new AtomicInteger();
        final BooleanSupplier store;

        Counted(BooleanSupplier store) {
            this.store = store;
        }

        @Override
        public boolean renew() {
            threads.add(Thread.currentThread());
            renewals.incrementAndGet();
            return store.getAsBoolean();
        }

        @Override
        public long pauseNanos() {
            return Duration.ofMillis(10).toNanos();
        }
    }

    private void lease(BooleanSupplier store) {
        for (int i = 0; i < LEASES; i++) {
            leases.add(new Counted(store));
        }
        synchronized (heartbeat) { // so that each lease has its first turn before any has a second one
            leases.forEach(heartbeat::add);
        }
    }

    private static boolean slowly(boolean answer) {
        LockSupport.parkNanos(Duration.ofMillis(30).toNanos());
        return answer;
    }

    private void awaitRenewals(int each) {
        Patiently.await("the renewals", MAX_WAIT, () -> leases.stream().allMatch(one -> one.renewals.get() >= each));
    }

    private long liveThreads() {
        return threads.stream().filter(Thread::isAlive).count();
    }

    @AfterEach
    void threadsEndWithTheLastLease() {
        leases.forEach(heartbeat::remove);
        Patiently.await("the end of all threads", MAX_WAIT, () -> liveThreads() == 0);
    }

    @Test
    void aStoreThatHangs_takesOneThreadForThreeLeases() {
        lease(() -> slowly(false));

        awaitRenewals(2);

        assertThat(liveThreads()).isBetween(4L, 7L);
    }

    @Test
    void threeRenewalsThatNeverEnd_delayNoOther() {
        CompletableFuture<Boolean> answers = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        lease(() -> calls.incrementAndGet() > 3 || answers.join());
        try {
            awaitRenewals(1);
        } finally {
            answers.complete(true);
        }
    }

    @Test
    void oneSlowSuccessOfEachLease_takesNoMoreThreads() {
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger atOnce = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        lease(() -> {
            if (calls.incrementAndGet() <= LEASES) {
                most.accumulateAndGet(atOnce.incrementAndGet(), Math::max);
                slowly(true);
                atOnce.decrementAndGet();
            }
            return true;
        });

        awaitRenewals(2);

        assertThat(most).hasValueLessThanOrEqualTo(7);
    }

    @Test
    void aSlowStore_getsMoreThreads_whileRenewalsAreDue() {
        AtomicBoolean isSlow = new AtomicBoolean(true);
        lease(() -> !isSlow.get() || slowly(true));
        Patiently.await("more threads", MAX_WAIT, () -> liveThreads() > LEASES / 2);

        isSlow.set(false);

        Patiently.await("fewer threads", MAX_WAIT, () -> liveThreads() <= 3);
    }

    @Test
    void anErrorOrAnInterrupt_harmsNoLaterRenewal() {
        AtomicInteger interrupted = new AtomicInteger();
        lease(() -> {
            interrupted.addAndGet(Thread.currentThread().isInterrupted() ? 1 : 0);
            Thread.currentThread().interrupt();
            throw new OutOfMemoryError();
        });

        awaitRenewals(3);

        assertThat(interrupted).hasValue(0);
    }
}
