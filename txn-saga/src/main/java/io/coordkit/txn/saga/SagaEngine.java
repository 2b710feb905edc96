package io.coordkit.txn.saga;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.concurrent.BoundedClose;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.jdbc.internal.notify.Hint;
import io.coordkit.jdbc.internal.runner.CallerTransactions;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.Saga;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts that run the sagas of one process, and their life cycle. Thread-safe.
 *
 * <p>A saga has an owner only while its steps run. The owner's lease tells other processes when they may take over. It
 * is no part of safety, which rests on the epoch alone; see {@link SagaTable}. Source: Garcia-Molina and Salem, "Sagas",
 * SIGMOD 1987.
 */
final class SagaEngine {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    final String owner = newOwner();
    final SagaStore store;
    final SagaOptions options;
    final SagaReports reports;
    final LocalSteps localSteps;
    final UserCodeRunner runner;
    final CallerTransactions transactions;
    final JoinedCalls joined;
    final HookRunner hook;
    final WorkGate gate = WorkGate.forStartedWork("The engine of the sagas");
    final SagaDispatcher dispatcher;
    final SqlSagaAdmin admin;
    final CrashSuspects suspects = new CrashSuspects();

    /** The registered definitions, by their key. */
    final Map<String, RegisteredDefinition<?>> registered = new ConcurrentHashMap<>();

    /** The number of tasks of each run. A cancelled saga has two while its former call has not returned. */
    final Map<String, Integer> running = new ConcurrentHashMap<>();

    private final Map<String, SharedPool> pools = new ConcurrentHashMap<>();
    private final Map<List<String>, StepPool> stepPools = new ConcurrentHashMap<>();
    private final SagaMaintenance maintenance;
    private final BackgroundLoop renewals;

    /** Held while the lease is written, so that no renewal follows the close. */
    private final ReentrantLock leaseLock = new ReentrantLock();

    private final AtomicBoolean isClosed = new AtomicBoolean();

    SagaEngine(SagaStore store, SagaOptions options, CoordObserver observer) {
        this.store = store;
        this.options = options;
        this.reports = new SagaReports(observer);
        this.runner = new UserCodeRunner(store.client(), options.framework());
        this.transactions = new CallerTransactions(runner, store.dialect());
        this.joined = new JoinedCalls(store.client(), transactions);
        this.hook = store.client().hook();
        this.localSteps = new LocalSteps(store.sagas(), runner);
        this.dispatcher = new SagaDispatcher(this, store, options.pollInterval());
        this.admin = new SqlSagaAdmin(store, registered, this::changed);
        this.maintenance = new SagaMaintenance(store, options, admin, reports);
        this.renewals = new BackgroundLoop(
                store.client().threads(),
                "coordkit-saga-lease",
                "Sagas: could not renew the lease of this process",
                options.lease().dividedBy(4),
                () -> renew(List.of()));
    }

    private static String newOwner() {
        String host = Objects.requireNonNullElse(System.getenv("HOSTNAME"), "").replaceAll("[^A-Za-z0-9.-]", "");
        return ProcessHandle.current().pid() + "@" + host.substring(0, Math.min(host.length(), 50)) + "#"
                + HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
    }

    void start() {
        runner.reserve();
        store.executor().reserve();
        renewals.start();
        dispatcher.start();
        maintenance.start();
    }

    <I> RegisteredDefinition<I> define(Saga<I> saga) {
        StepList steps = StepList.of(saga);
        if (!steps.waits().isEmpty()) {
            store.waits().state().require(saga + " has a step that waits, and so");
        }
        if (steps.entries().stream().anyMatch(step -> step.kind() == StepList.Kind.LOCAL)) {
            runner.requireUsable();
        }
        for (String participant : steps.participants()) {
            if (!options.participants().containsKey(participant)) {
                throw new ConfigurationException(saga + " calls participant '" + participant + "', which is not"
                        + " configured. " + Remedy.addSagaParticipant(participant));
            }
        }
        return new RegisteredDefinition<>(
                saga,
                RegisteredDefinition.keyOf(saga, steps),
                steps,
                steps.entries().stream().map(step -> pool(saga, step)).toList());
    }

    private StepPool pool(Saga<?> saga, StepList.Entry step) {
        String name = switch (step.kind()) {
            case LOCAL -> "local";
            case REMOTE -> "remote-" + step.participant();
            case OUTSIDE -> "outside-" + saga.name() + "/" + step.name();
        };
        ShareLimit limit = switch (step.kind()) {
            case LOCAL -> options.localSteps();
            case REMOTE -> options.remoteSteps();
            case OUTSIDE -> options.outsideSteps();
        };
        SharedPool threads = pools.computeIfAbsent(
                name, same -> new SharedPool(store.client().threads(), "coordkit-saga-" + name, limit));
        return stepPools.computeIfAbsent(
                List.of(name, saga.name(), step.name()),
                same -> new StepPool(threads, limit.usual(), dispatcher::wake));
    }

    /** Renews the lease. It covers the added definitions before this process runs their sagas. */
    void renew(List<RegisteredDefinition<?>> added) {
        leaseLock.lock();
        try {
            Set<String> keys = new HashSet<>(registered.keySet());
            added.forEach(definition -> keys.add(definition.key()));
            keys.addAll(keys.stream().map(RegisteredDefinition::invertedKey).toList());
            if (!keys.isEmpty() && !isClosed()) {
                store.callIdempotent(sql -> {
                    store.processes().renew(sql, owner, keys, options.lease());
                    return true;
                });
                added.forEach(definition -> registered.put(definition.key(), definition));
                added.stream()
                        .filter(definition ->
                                definition.steps().entries().stream().anyMatch(StepList.Entry::isSignal))
                        .forEach(definition -> store.hints().listen(definition.key(), dispatcher::hinted));
            }
        } finally {
            leaseLock.unlock();
        }
    }

    /** Returns the hint for a signal to this saga. Other processes need none if this one can continue the saga. */
    Hint hintFor(SagaRow saga) {
        String key = saga.start.plan();
        return registered.containsKey(key) && isRunning()
                ? Hint.NONE
                : store.hints().forQueue(key);
    }

    /** Stores a change of the owner, and returns it. Empty if this process has lost the saga. */
    Optional<SagaChange> store(SagaChange change) {
        return store.call(sql -> store.write(sql, change)) ? Optional.of(change) : Optional.empty();
    }

    /** Call this once for each stored change. */
    void changed(SagaChange change) {
        reports.changed(change);
        if (change.after.state.isFinished()) {
            maintenance.sagaFinished();
        } else if (!change.after.isOwned()) {
            dispatcher.wakeIn(change.dueInMs);
        }
    }

    boolean isClosed() {
        return isClosed.get();
    }

    /** Whether steps may begin. */
    boolean isRunning() {
        return gate.isOpen() && options.framework().isRunning();
    }

    void requireOpen() {
        if (isClosed()) {
            throw new IllegalStateException("The sagas of this process are closed");
        }
    }

    /** Returns false if the engine was closed before. */
    boolean close() {
        gate.close();
        if (isClosed.getAndSet(true)) {
            return false;
        }
        dispatcher.stop();
        maintenance.stop();
        renewals.stop();
        pools.values().forEach(SharedPool::shutDown);
        // The waiting tasks now release their sagas, unless they are behind a step that hangs.
        long deadline = System.nanoTime() + (gate.hasExpiredWork() ? 0 : CLOSE_WAIT.toNanos());
        try {
            for (SharedPool pool : pools.values()) {
                pool.awaitEnd(Duration.ofNanos(deadline - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        store.hints().close();
        BoundedClose.run(store.client().threads(), "sagas", CLOSE_WAIT, this::leave);
        return true;
    }

    private void leave() {
        leaseLock.lock();
        try {
            store.call(sql -> store.processes().leave(sql, owner, !running.isEmpty() || gate.hasExpiredWork()));
        } catch (CoordException e) {
            log.warn(
                    "Other processes continue the sagas of this one only after its lease of {}: {}",
                    LogText.duration(options.lease()),
                    LogText.brief(e));
        } finally {
            leaseLock.unlock();
            runner.release();
            store.executor().release();
        }
    }
}
