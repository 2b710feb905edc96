package io.coordkit.txn.saga;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaEvent;
import io.coordkit.saga.SagaStatus;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the log, the observer and the waiting callers of this process what has been stored. Thread-safe. */
final class SagaReports {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);

    private final CoordObserver observer;
    final boolean isObserved;
    final StackTraces traces = new StackTraces();

    /** The callers that wait, by the run of their saga. A list is replaced, and never changed. */
    private final Map<String, List<Semaphore>> waiters = new ConcurrentHashMap<>();

    private final Throttle.PerKey busyWarnings = new Throttle.PerKey(System::nanoTime);

    SagaReports(CoordObserver observer) {
        this.observer = observer.guarded().forBackend("saga");
        this.isObserved = !observer.guarded().equals(CoordObserver.NONE.guarded());
    }

    private record Started(SagaStatus saga) implements SagaEvent.Started {}

    private record Counted(List<SagaAdmin.Version> versions) implements SagaEvent.Counted {}

    private record TakenOver(SagaStatus saga) implements SagaEvent.TakenOver {}

    private record Aborted(SagaStatus saga) implements SagaEvent.Aborted {}

    private record Finished(SagaStatus saga, Duration sinceStart) implements SagaEvent.Finished {}

    private record NeedsAttention(SagaStatus saga, String error) implements SagaEvent.NeedsAttention {}

    private record StepCalled(
            SagaStatus saga, String step, boolean isCompensation, int attempt, String outcome, Duration took)
            implements SagaEvent.StepCalled {}

    void started(SagaRow row) {
        observer.on(new Started(row));
    }

    void called(SagaRow row, boolean isCompensation, String outcome, Duration took) {
        observer.on(new StepCalled(row, row.current().name(), isCompensation, row.attempts + 1, outcome, took));
    }

    /** Warns once a minute for each participant, because a backlog has many sagas. */
    void busy(String participant) {
        if (busyWarnings.tryPass(participant)) {
            log.warn("Participant '{}' is busy. Sagas repeat their calls until it has capacity", participant);
        }
    }

    void counted(List<SagaAdmin.Version> versions) {
        observer.on(new Counted(versions));
    }

    void takenOver(SagaRow row) {
        log.info("{} was left by process {}. This process continues it", row, row.owner);
        observer.on(new TakenOver(row));
    }

    void changed(SagaChange change) {
        SagaRow row = change.after;
        if (change.before.cause.isEmpty() && !row.cause.isEmpty()) {
            observer.on(new Aborted(row));
        }
        if (row.state.isFinished() && !change.before.state.isFinished()) {
            observer.on(new Finished(row, Duration.ofMillis(row.now() - row.start.startedMs())));
        } else if (row.needsAttention() && row.attention != change.before.attention) {
            log.error(
                    "{} waits for an operator: {}. {}. To see what to do, run: {}",
                    row,
                    row.lastError,
                    Runbook.SAGA.see(),
                    TxnCommands.saga("show", row.id()));
            observer.on(new NeedsAttention(row, row.lastError));
        }
        if (row.state.isFinished() || row.needsAttention()) {
            waiters.getOrDefault(row.start.run(), List.of()).forEach(Semaphore::release);
        }
    }

    /** Wakes the waiter when this process stores that the saga has finished or needs attention. */
    void addWaiter(String run, Semaphore waiter) {
        waiters.merge(
                run,
                List.of(waiter),
                (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    }

    void removeWaiter(String run, Semaphore waiter) {
        waiters.computeIfPresent(run, (same, old) -> {
            List<Semaphore> rest =
                    old.stream().filter(other -> !other.equals(waiter)).toList();
            return rest.isEmpty() ? null : rest;
        });
    }
}
