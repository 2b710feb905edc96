package io.coordkit.txn.saga;

import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.txn.saga.StepNotes.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the sagas that this process can continue: those that are due, those whose signal has come, and those whose
 * owner has died or lost them. It hands them to their pools, whose threads claim them.
 *
 * <p>A process takes the oldest sagas first. If several processes did that with one backlog, each would try to claim each
 * saga. So a process that has met a competitor reads longer pages, and chooses from them at random. Thread-safe.
 */
final class SagaDispatcher {
    private static final Duration FIRST_LOOK = Duration.ofMillis(10);

    /** A signal is usually the last write of a short transaction. */
    private static final Duration FIRST_LOOK_FOR_SIGNAL = Duration.ofMillis(2);

    /** Many requests in a row share one scan. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(5);

    /** Sagas whose waits end within this time share one scan. */
    private static final long SHARED_MS = 25;

    /** Few sagas are stored under the {@link RegisteredDefinition#invertedKey}, so all its steps share one page. */
    private static final int SETTLED_PAGE = 100;

    private static final int PAGE_FACTOR_IN_COMPETITION = 8;

    private final SagaEngine engine;
    private final SagaStore store;
    private final SignalScan signals;
    private final Duration interval;
    private final BackgroundLoop loop;

    /** A claim of an earlier epoch fails, so it must not stand in for a later one. */
    private record Claim(String run, long epoch) {}

    /** The claims that were handed to a pool, and are not made yet. */
    private final Set<Claim> handedOver = ConcurrentHashMap.newKeySet();

    /** Before this time, the loop looks only for signals. */
    private final AtomicLong nextScan = new AtomicLong(System.nanoTime());

    /** When a saga was last stored in a transaction whose commit this process cannot see. */
    private volatile long lastHint;

    /** When this process last wanted to claim a saga that another one had just claimed. */
    private volatile long lastCompetition;

    // Only the loop's thread uses these fields.
    private long lastOrphanScan;
    private long lastBacklog;

    SagaDispatcher(SagaEngine engine, SagaStore store, Duration interval) {
        this.engine = engine;
        this.store = store;
        this.signals = new SignalScan(engine, store);
        this.interval = interval;
        this.loop = new BackgroundLoop(
                store.client().threads(),
                "coordkit-saga-dispatcher",
                "Sagas: could not look for sagas that are due",
                interval,
                this::scan);
        this.lastHint = System.nanoTime() - interval.toNanos();
        this.lastOrphanScan = lastHint;
        this.lastCompetition = lastHint;
        this.lastBacklog = lastHint;
    }

    void start() {
        loop.start();
    }

    void wake() {
        scanIn(Duration.ZERO);
    }

    /** Another process has sent a signal. All processes with its definition hear that, so each reads only the signals. */
    void hinted() {
        loop.wakeIn(Duration.ZERO);
    }

    private void scanIn(Duration delay) {
        long wanted = System.nanoTime() + delay.toNanos();
        nextScan.updateAndGet(before -> wanted - before < 0 ? wanted : before);
        loop.wakeIn(delay);
    }

    /** Call this when a saga begins to wait. The usual scans find it in time if it waits for longer than their interval. */
    void wakeIn(long millis) {
        scanIn(Duration.ofMillis(Math.min(millis, interval.toMillis())));
    }

    /** Scans after pauses that double, until they are as long as the usual interval. */
    void expectCommit() {
        lastHint = System.nanoTime();
        scanIn(FIRST_LOOK);
    }

    void expectSignal() {
        expectCommit();
        scanIn(FIRST_LOOK_FOR_SIGNAL);
    }

    /** Call this after the commit of a signal, with its saga if that was waiting. The saga then needs no scan. */
    void signalled(SagaQueues.@Nullable Candidate waiter) {
        if (waiter == null || !engine.isRunning()) {
            wake();
        } else {
            handOver(waiter, false);
        }
    }

    /** Spares a database that fails. */
    void backOff() {
        loop.pause(interval);
    }

    void stop() {
        loop.stop();
    }

    private void scan() {
        if (engine.registered.isEmpty() || !engine.isRunning()) {
            return;
        }
        long now = System.nanoTime();
        long left = nextScan.getAndUpdate(due -> due - now <= 0 ? now + interval.toNanos() : due) - now;
        if (signals.scan(saga -> handOver(saga, false))) {
            wake();
        }
        if (left > 0) {
            loop.pause(MIN_PAUSE);
            loop.wakeIn(Duration.ofNanos(left));
            return;
        }
        if (now - lastOrphanScan >= interval.toNanos() / 2) {
            lastOrphanScan = now;
            handOverOrphans();
        }
        boolean competes = isRecent(lastCompetition);
        List<SagaQueues.Candidate> found = new ArrayList<>(due(competes ? PAGE_FACTOR_IN_COMPETITION : 1));
        found.sort(Comparator.comparingLong(SagaQueues.Candidate::dueInMs));
        if (competes) {
            long due = found.stream().filter(saga -> saga.dueInMs() <= 0).count();
            Collections.shuffle(found.subList(0, (int) due));
        }
        for (SagaQueues.Candidate saga : found) {
            if (saga.dueInMs() > 0) {
                wakeIn(Math.max(saga.dueInMs(), SHARED_MS));
                break;
            }
            handOver(saga, false);
        }
        loop.pause(MIN_PAUSE);
        long sinceHint = now - lastHint;
        if (sinceHint < interval.toNanos()) {
            scanIn(Duration.ofNanos(Math.max(sinceHint, FIRST_LOOK.toNanos())));
        }
    }

    private boolean isRecent(long nanoTime) {
        return System.nanoTime() - nanoTime < interval.toNanos();
    }

    /** Reads the leases last, because a process has its lease before its first saga. */
    private void handOverOrphans() {
        List<SagaQueues.Candidate> owned = store.callIdempotent(store.queues()::running);
        Set<String> living = owned.isEmpty() ? Set.of() : store.callIdempotent(store.processes()::livingOwners);
        owned.stream()
                .filter(saga -> saga.owner().equals(engine.owner)
                        ? !engine.running.containsKey(saga.run())
                        : !living.contains(saga.owner()))
                .forEach(saga -> handOver(
                        saga, !saga.owner().equals(engine.owner) && ProcessTable.hasDied(saga.owner(), living)));
    }

    /** Reads the pages of all definitions together. */
    private List<SagaQueues.Candidate> due(int pageFactor) {
        Map<List<String>, Integer> limits = new LinkedHashMap<>();
        engine.registered.values().forEach(definition -> limits.putAll(pagesOf(definition, pageFactor)));
        if (limits.isEmpty()) {
            return List.of();
        }
        StatementSetting setting =
                isRecent(lastBacklog) ? SagaQueues.forBacklog(store.dialect()) : StatementSetting.NONE;
        List<SagaQueues.Candidate> found = store.callIdempotent(
                sql -> sql.sendingFirst(setting, () -> store.queues().due(sql, limits, interval)));
        found.stream()
                .filter(saga -> saga.dueInMs() <= 0)
                .flatMap(saga -> Stream.ofNullable(definitionOf(saga))
                        .map(definition -> definition.pools().get(saga.stepNo())))
                .collect(Collectors.groupingBy(pool -> pool, Collectors.counting()))
                .forEach((pool, count) -> {
                    if (count > pool.permits()) {
                        lastBacklog = System.nanoTime();
                        pool.callWhenFree();
                    }
                });
        return found;
    }

    /** A page is longer than its pool has permits, so that a backlog shows and brings another scan. */
    private static Map<List<String>, Integer> pagesOf(RegisteredDefinition<?> definition, int pageFactor) {
        Map<List<String>, Integer> limits = new LinkedHashMap<>();
        List<String> settled = new ArrayList<>();
        for (int step = 0; step < definition.pools().size(); step++) {
            StepPool pool = definition.pools().get(step);
            if (pool.hasRoom()) {
                limits.put(List.of(SagaQueues.waiting(definition.key(), step)), pageFactor * pool.permits() + 1);
                settled.add(SagaQueues.waiting(RegisteredDefinition.invertedKey(definition.key()), step));
            } else {
                pool.callWhenFree();
            }
        }
        if (!settled.isEmpty()) {
            limits.put(settled, SETTLED_PAGE);
        }
        return limits;
    }

    private @Nullable RegisteredDefinition<?> definitionOf(SagaQueues.Candidate saga) {
        return engine.registered.get(
                engine.registered.containsKey(saga.plan())
                        ? saga.plan()
                        : RegisteredDefinition.invertedKey(saga.plan()));
    }

    private void handOver(SagaQueues.Candidate saga, boolean hasOwnerDied) {
        RegisteredDefinition<?> definition = definitionOf(saga);
        Claim wanted = new Claim(saga.run(), saga.epoch());
        if (definition == null || handedOver.contains(wanted)) {
            return;
        }
        StepPool pool = definition.pools().get(saga.stepNo());
        if (!pool.tryEnter(true)) {
            pool.callWhenFree();
            return;
        }
        handedOver.add(wanted);
        SagaTask task = new SagaTask(engine, definition, saga.run(), pool);
        task.start(() -> {
            try {
                return engine.isRunning() ? claim(saga, definition, task, hasOwnerDied) : Optional.empty();
            } finally {
                handedOver.remove(wanted);
            }
        });
    }

    private Optional<SagaRow> claim(
            SagaQueues.Candidate saga, RegisteredDefinition<?> definition, SagaTask task, boolean hasOwnerDied) {
        boolean isOrphan = !saga.owner().isEmpty();
        Optional<SagaChange> claimed = store.call(sql -> {
            Optional<SagaRow> stored = store.sagas().find(sql, saga.id());
            if (!isOrphan
                    && stored.filter(row -> row.isOwned() && !row.owner.equals(engine.owner))
                            .isPresent()) {
                lastCompetition = System.nanoTime();
            }
            Optional<SagaChange> change = stored.filter(
                            row -> row.start.run().equals(saga.run()) && row.epoch == saga.epoch())
                    .map(row -> claimOrPostpone(row, task, hasOwnerDied));
            if (change.isPresent() && !isOrphan && change.get().after.isOwned()) {
                signals.takeWithClaim(sql, definition, change.get());
            }
            boolean isClaimed = change.isPresent()
                    && (!isOrphan || store.sagas().isFree(sql, saga.id()))
                    && store.sagas().write(sql, change.get());
            return isClaimed ? change : Optional.empty();
        });
        claimed.filter(change -> isOrphan).ifPresent(change -> engine.reports.takenOver(change.before));
        claimed.filter(change -> !change.after.isOwned()).ifPresent(engine::changed);
        return claimed.map(change -> change.after);
    }

    /** A suspect that waits for its turn never has an owner, so that it is not counted if this process dies. */
    private SagaChange claimOrPostpone(SagaRow row, SagaTask task, boolean hasOwnerDied) {
        SagaChange change = hasOwnerDied ? new SagaChange(row).count(Note.DEATHS) : new SagaChange(row);
        return task.mustWaitForTurn(change.after) ? change.release(CrashSuspects.pause()) : change.claim(engine.owner);
    }
}
