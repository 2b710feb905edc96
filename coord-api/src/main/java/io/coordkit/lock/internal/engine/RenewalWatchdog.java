package io.coordkit.lock.internal.engine;

import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Renews every lock that a client holds, a third of the TTL after the last renewal. Renewals that are due together are
 * sent in one batch. The watchdog also marks locks as lost when their deadline passes. One timer serves all locks. It
 * ticks four times per renewal interval, and only while the client holds a lock. Mutexes with a {@link FixedLease} are
 * not renewed. They get a {@link LeasePoll} instead, and have timers of their own for their deadlines. Thread-safe.
 */
final class RenewalWatchdog {
    private final LockEngine client;
    private final Duration tick;
    private final Duration interval;
    private final Map<LockRequest, LockDriver> watched = new ConcurrentHashMap<>();
    private final Map<LockRequest, LeasePoll> leases = new ConcurrentHashMap<>();
    private final AtomicBoolean ticking = new AtomicBoolean();

    RenewalWatchdog(LockEngine client) {
        this.client = client;
        this.tick = client.timing.watchdogTick();
        this.interval = client.timing.renewalInterval();
    }

    void watch(LockRequest request, LockDriver lock) {
        if (lock.id().isRenewed()) {
            watched.put(request, lock);
        } else {
            leases.put(request, new LeasePoll(lock, request, interval));
        }
        startTicking();
    }

    void unwatch(LockRequest request) {
        watched.remove(request);
        leases.remove(request);
    }

    /** Marks the lock as lost when its deadline passes, unless it is renewed before. */
    private void atDeadline(LockRequest request, LockDriver lock) {
        client.runtime.scheduler().schedule(request.remaining(), () -> lock.update(LockState::loseIfExpired));
    }

    private void startTicking() {
        if (ticking.compareAndSet(false, true)) {
            client.runtime.scheduler().schedule(tick, this::tick);
        }
    }

    private void tick() {
        try {
            long now = client.timing.now();
            renewAndExpire(now);
            leases.values().forEach(poll -> poll.sendIfDue(now));
            client.threadLocks.forgetEndedThreads();
        } finally { // also after a failure, because every renewal needs a tick
            ticking.set(false);
            if (!watched.isEmpty() || !leases.isEmpty()) {
                startTicking();
            }
        }
    }

    private void renewAndExpire(long now) {
        List<LockRequest> due = new ArrayList<>();
        List<LockDriver> locks = new ArrayList<>();
        watched.forEach((request, lock) -> {
            if (lock.compute(state -> state.startRenewal(request, now, interval))) {
                due.add(request);
                locks.add(lock);
            }
            if (request.remaining().compareTo(tick) <= 0) {
                atDeadline(request, lock);
            }
        });
        if (!due.isEmpty()) {
            renew(due, locks, now);
        }
    }

    private void renew(List<LockRequest> due, List<LockDriver> locks, long sentAt) {
        List<CompletionStage<Renewal>> renewals;
        try {
            renewals = client.backend.renew(
                    due.stream().map(LockRequest::candidacy).toList());
        } catch (RuntimeException | Error e) { // a backend must not throw; all these renewals count as failed
            renewals = Collections.nCopies(due.size(), CompletableFuture.failedStage(e));
        }
        for (int i = 0; i < due.size(); i++) {
            LockRequest request = due.get(i);
            LockDriver lock = locks.get(i);
            var _ = renewals.get(i)
                    .whenComplete(
                            (renewal, error) -> lock.update(state -> state.renewed(request, sentAt, renewal, error)));
        }
    }
}
