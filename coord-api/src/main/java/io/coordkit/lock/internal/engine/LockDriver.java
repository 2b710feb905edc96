package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.LockAcquired;
import io.coordkit.observe.CoordEvent.LockCallFailed;
import io.coordkit.observe.CoordEvent.LockLost;
import io.coordkit.observe.CoordEvent.LockReleased;
import io.coordkit.time.Scheduler.Scheduled;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One lock in one client. It changes the {@link LockState} in one transition at a time. Then it carries out the actions
 * that the transition has requested: calls to the store, answers to waiters, timers, callbacks, events and log lines.
 *
 * <p>Transitions run under a guard, which is a local lock. The actions run after the guard is released, so that no code
 * of the backend or of the user runs under it. The {@link LockEntry} decides which callers share a driver.
 */
final class LockDriver implements LockEffects {
    private static final Logger log = LoggerFactory.getLogger(LockDriver.class);
    private static final int LOGGED_NAMES = 10;

    private final LockId id;
    private final LockEngine client;
    private final LockEntry entry;
    private final LockTiming timing;
    private final ReentrantLock guard = new ReentrantLock();
    private final EffectQueue effects = new EffectQueue();
    private final LockState state;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable LockRequest watched;
    /** Whether a call of the request that has ended last had failed. */
    private volatile boolean hasFailed;

    /** The last hold that a blocking call has returned. */
    private volatile @Nullable LockHold received;

    private volatile @Nullable Thread closedBy;

    LockDriver(LockId id, LockEngine client, LockEntry entry) {
        this.id = id;
        this.client = client;
        this.entry = entry;
        LockPolicy policy = LockPolicy.of(
                id, client.options, client.timing, client.runtime.scheduler(), client.backend.keepsOrder());
        this.timing = policy.timing();
        this.state = new LockState(policy, effects, this::newCandidacy, this::takeSuccessor);
    }

    private Candidacy newCandidacy(LockRequest request) {
        return id.newCandidacy(client.backend, client.options.ttl(), () -> woken(request), timing, request::isReceived);
    }

    private void woken(LockRequest request) {
        Optional<String> loss = request.isReceived() ? request.candidacy().knownLoss() : Optional.empty();
        update(now -> {
            if (loss.isPresent() && now.stillHolds(request)) {
                now.lose(loss.get());
            }
            now.woken(request);
        });
    }

    LockId id() {
        return id;
    }

    LockEngine client() {
        return client;
    }

    LockEntry entry() {
        return entry;
    }

    LockTiming timing() {
        return timing;
    }

    void received(LockHold hold) {
        received = hold;
    }

    /** Returns whether the current thread has acquired the lock, and that hold is still open. */
    boolean isHeldByThisThread() {
        LockHold last = received;
        return last != null && last.belongsTo(Thread.currentThread()) && last.isHeld();
    }

    /** Calls {@link LockState#shutDown}. An idle holder counts as stopped at once. Idempotent. */
    void shutDown(Thread closer) {
        closedBy = closer;
        update(now -> {
            now.shutDown();
            now.stopIf(given -> given.isIdle(closer));
        });
    }

    boolean isClosedBy(Thread thread) {
        return thread.equals(closedBy);
    }

    /** Returns whether the process has begun to exit. */
    boolean isExiting() {
        return client.exit.hasBegun();
    }

    String name() {
        return id.name();
    }

    /** Returns the name for log lines. */
    String label() {
        return id.label();
    }

    /** Returns as many names as suit one log line. */
    static List<String> someLabels(Stream<LockDriver> locks) {
        return locks.limit(LOGGED_NAMES).map(LockDriver::label).toList();
    }

    /**
     * Completes when no caller in this client waits for the lock or holds it, and its release in the store is complete.
     */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Returns a future that completes when each release that these drivers have begun has reached a stage. */
    static CompletableFuture<?> releasesOf(
            Stream<LockDriver> locks, Function<LockRequest, CompletableFuture<?>> stage) {
        return CompletableFuture.allOf(locks.flatMap(lock -> lock.compute(LockState::releases).stream())
                .map(stage)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Calls {@link LockState#join}. No new request is sent to the store until {@code turn} is complete. */
    boolean join(Waiter waiter, CompletableFuture<?> turn) {
        waiter.waitsAt(this);
        if (turn.isDone()) {
            return compute(now -> now.join(waiter));
        }
        boolean joined = compute(now -> now.joinDelayed(waiter));
        var _ = turn.whenComplete((done, failure) -> update(LockState::endDelay));
        return joined;
    }

    private Optional<Waiter> takeSuccessor() {
        for (LockDriver later : entry.successorsOf(this)) {
            Optional<Waiter> taken = takeWaiterOf(later);
            if (taken.isPresent()) {
                return taken;
            }
        }
        return Optional.empty();
    }

    /** Runs under the guard, and takes that of a driver which has come later. So the guards have an order. */
    private Optional<Waiter> takeWaiterOf(LockDriver later) {
        later.guard.lock();
        try {
            Optional<Waiter> taken = later.state.giveUpDelayed();
            taken.ifPresent(waiter -> {
                waiter.waitsAt(this);
                effects.add(to -> later.update(LockState::endDelay));
            });
            return taken;
        } finally {
            later.guard.unlock();
        }
    }

    /** Changes the state of the driver that has this waiter now. */
    static void update(Waiter waiter, Consumer<LockState> transition) {
        boolean done = false;
        while (!done) {
            LockDriver lock = waiter.driver();
            done = lock.compute(now -> {
                boolean isHere = waiter.driver() == lock;
                if (isHere) {
                    transition.accept(now);
                }
                return isHere;
            });
        }
    }

    /** Changes the state, then carries out the requested actions. */
    void update(Consumer<LockState> transition) {
        List<Consumer<LockEffects>> due;
        guard.lock();
        try {
            transition.accept(state);
            due = afterTransition();
        } finally {
            guard.unlock();
        }
        due.forEach(this::carryOut);
    }

    /** Changes the state, then carries out the requested actions, and returns the result of the transition. */
    <T> T compute(Function<LockState, T> transition) {
        T result;
        List<Consumer<LockEffects>> due;
        guard.lock();
        try {
            result = transition.apply(state);
            due = afterTransition();
        } finally {
            guard.unlock();
        }
        due.forEach(this::carryOut);
        return result;
    }

    /**
     * Tells the watchdog whether this client holds the lock, and returns the requested actions. This runs under the
     * guard, so that the watchdog hears of grants and losses in the right order.
     */
    private List<Consumer<LockEffects>> afterTransition() {
        LockRequest owned = state.owned();
        if (owned != watched) {
            if (watched != null) {
                client.watchdog.unwatch(watched);
            }
            if (owned != null) {
                client.watchdog.watch(owned, this);
            }
            watched = owned;
        }
        return effects.takeAll();
    }

    /**
     * Carries out one action. If it fails, the failure is logged, and the other actions still run. Otherwise callers
     * could wait for the lock forever.
     */
    private void carryOut(Consumer<LockEffects> effect) {
        try {
            effect.accept(this);
        } catch (RuntimeException | Error e) {
            log.error("Lock '{}': an internal action failed; continuing. {}", label(), Runbook.INTERNAL_TASK.see(), e);
        }
    }

    @Override
    public void request(LockRequest request, boolean once) {
        Candidacy candidacy = request.candidacy();
        Supplier<CompletionStage<Answer>> call = once ? candidacy::requestOnce : candidacy::request;
        var _ = callStore(call).whenComplete((answer, error) -> {
            boolean behindOthers = candidacy.isBehindOthers();
            update(now -> {
                if (behindOthers && answer instanceof Answer.Pending) {
                    now.behindOthers();
                }
                now.answered(request, answer, error);
            });
            if (answer instanceof Answer.Pending) {
                entry.queued(this);
            }
        });
    }

    @Override
    public void release(LockRequest request) {
        entry.releases(request);
        var _ = callStore(request.candidacy()::abandon)
                .whenComplete((done, error) -> update(now -> {
                    hasFailed = error != null || request.failures().last() != null;
                    now.releaseAnswered(request, error);
                }));
    }

    /**
     * Calls the backend. If the backend throws an exception, which its contract forbids, this counts as a failed
     * answer.
     */
    static <T> CompletionStage<T> callStore(Supplier<CompletionStage<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedStage(e);
        }
    }

    @Override
    public void schedule(RetryTimer timer, Duration delay, Consumer<LockState> transition) {
        timer.start(client.runtime.scheduler(), delay, () -> update(transition));
    }

    @Override
    public void acquired(Waiter waiter, LockOwnership ownership, boolean handedOver) {
        try {
            if (!handedOver) {
                entry.granted(this, ownership);
            }
            Duration waited = client.timing.since(waiter.startedAt());
            observe(new LockAcquired(id.name(), ownership.token(), waited, handedOver));
        } finally {
            waiter.acquired(new LockHold(this, ownership));
        }
        if (!handedOver) {
            entry.delivered();
        }
    }

    @Override
    public void lost(LockOwnership ownership, List<Runnable> listeners, String reason) {
        boolean closes = reason.equals(LockState.CLIENT_CLOSED);
        boolean guardsWork = ownership.guardsWork();
        Duration held = client.timing.since(ownership.since());
        if (guardsWork && !closes) {
            log.warn(
                    "Lock '{}' with token {} was lost after {}: {}. Its holder must stop. Resources that check the"
                            + " token refuse its writes",
                    label(),
                    ownership.token(),
                    LogText.duration(held),
                    reason);
        } else {
            log.debug("Lock '{}' with token {} was lost: {}", label(), ownership.token(), reason);
        }
        // In the store, the lock may still belong to this client. It is released there after the onLost actions, or
        // after one TTL if they take longer. The actions of a lease may rely on the rest of that lease. A client that
        // closes also waits until the holder has stopped.
        CompletableFuture<Void> stopped = closes ? ownership.stopped() : CompletableFuture.completedFuture(null);
        Runnable release = () -> {
            var _ = stopped.thenRun(() -> update(now -> ownership.request().release()));
        };
        if (listeners.isEmpty()) {
            release.run();
        } else {
            Duration limit = Collections.max(
                    List.of(client.options.ttl(), ownership.request().remaining()));
            Scheduled atLimit = client.runtime.scheduler().schedule(limit, release);
            runCallback(() -> {
                listeners.forEach(this::runLogged);
                atLimit.cancel();
                release.run();
            });
        }
        observe(
                guardsWork
                        ? new LockLost(id.name(), ownership.token(), reason)
                        : new LockReleased(id.name(), ownership.token(), held));
    }

    @Override
    public void runListener(Runnable listener) {
        runCallback(() -> runLogged(listener));
    }

    void runCallback(Runnable callback) {
        try {
            client.runtime.callbacks().execute(callback);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            // The executor is closed or full, or the process cannot start another thread. So use the current one.
            callback.run();
        }
    }

    private void runLogged(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException | Error e) {
            log.error("Lock '{}': an onLost action failed. {}", label(), Runbook.APPLICATION_CODE.see(), e);
        }
    }

    @Override
    public void observe(CoordEvent event) {
        client.observer.on(event);
    }

    @Override
    public void callFailed(LockRequest request, String call, Throwable failure, boolean first) {
        String message = LogText.brief(failure);
        if (first && client.claimWarning()) {
            String valid = call.equals("renew")
                    ? "; the lock stays valid for another " + LogText.duration(request.remaining())
                    : "";
            log.warn(
                    "Lock '{}': the call '{}' to the store failed ({}). It is repeated{}",
                    label(),
                    call,
                    message,
                    valid);
        }
        observe(new LockCallFailed(id.name(), call, message));
    }

    @Override
    public void releaseUnacknowledged() {
        if (client.claimWarning()) {
            log.warn("Lock '{}': the store never acknowledged the release. The lock has expired there by now", label());
        }
    }

    @Override
    public void retired() {
        entry.retired(this, !hasFailed);
        ended.complete(null);
    }
}
