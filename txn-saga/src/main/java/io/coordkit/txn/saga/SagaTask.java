package io.coordkit.txn.saga;

import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.txn.saga.StepNotes.Note;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one saga while this process owns it. The task ends when the saga has finished or must wait. It also ends if the
 * database fails. The {@link SagaDispatcher} then finds a saga that this process owns but does not run.
 *
 * <p>A task has a permit of one {@link StepPool} at a time. Only that pool's thread uses it, except for {@link #latest}.
 */
final class SagaTask {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);

    /** Before a call to another service, an older proof of the ownership is renewed. */
    private static final Duration FRESH = Duration.ofSeconds(1);

    private final SagaEngine engine;
    private final RegisteredDefinition<?> definition;
    private final String run;
    private StepPool pool;
    /** A slow database must not make the task renew its proof for ever. */
    private boolean hasJustBegun;

    private volatile @Nullable SagaRow latest;
    private volatile boolean hasEnded;

    /** @param pool where the caller has taken a permit for this task */
    SagaTask(SagaEngine engine, RegisteredDefinition<?> definition, String run, StepPool pool) {
        this.engine = engine;
        this.definition = definition;
        this.run = run;
        this.pool = pool;
        engine.running.merge(run, 1, Integer::sum);
    }

    /** The row that this task has stored last. Empty if the task has ended before its saga. */
    Optional<SagaRow> latest() {
        return Optional.ofNullable(latest).filter(row -> row.state.isFinished() || (row.isOwned() && !hasEnded));
    }

    /** Runs a saga that this process owns. */
    void start(SagaRow row) {
        latest = row;
        start(() -> Optional.of(row));
    }

    /** @param claim runs on the pool's thread, and returns the row if this process owns it now */
    void start(Supplier<Optional<SagaRow>> claim) {
        if (!pool.execute(() -> runAndEnd(claim))) {
            end();
        }
    }

    private void runAndEnd(Supplier<Optional<SagaRow>> claim) {
        boolean hasMoved = false;
        try {
            hasMoved = claim.get().map(row -> inTrace(row, () -> runHere(row))).orElse(false);
        } catch (RuntimeException e) {
            if (!engine.isClosed()) {
                log.warn(
                        "The progress of a saga of '{}' could not be stored. It continues when the database answers: {}",
                        definition.saga().name(),
                        LogText.brief(e));
            }
            engine.dispatcher.backOff();
        } finally {
            if (!hasMoved) {
                end();
            }
        }
    }

    /** Returns true if the task continues in another pool. */
    private boolean runHere(SagaRow first) {
        SagaRow row = first;
        while (row.isOwned()) {
            StepPool needed = definition.pools().get(row.stepNo);
            Optional<SagaChange> instead = beforeCall(row);
            if (instead.isEmpty() && !needed.equals(pool) && needed.tryEnter(false)) {
                pool.leave();
                pool = needed;
                if (!pool.continueHere()) {
                    start(row);
                    return true;
                }
            }
            Optional<SagaChange> stored = instead.isPresent() ? engine.store(instead.get()) : proceed(row, needed);
            if (stored.isEmpty()) {
                return false;
            }
            if (row.note(Note.DEATHS) > stored.get().after.note(Note.DEATHS)) {
                engine.suspects.leave(this);
            }
            row = stored.get().after;
            latest = row;
            engine.changed(stored.get());
        }
        return false;
    }

    /** Returns a change that must take the place of the next call. */
    private Optional<SagaChange> beforeCall(SagaRow row) {
        if (row.isPartlyDone()) {
            return Optional.of(new StuckCall(row).partlyDone());
        }
        if (row.isOverdue()) {
            return Optional.of(new SagaChange(row).abort("deadline", "The saga has passed its deadline"));
        }
        if (!engine.isRunning() || row.needsAttention()) {
            return Optional.of(new SagaChange(row).release(Duration.ZERO));
        }
        if (row.note(Note.DEATHS) >= CrashSuspects.MAX_DEATHS) {
            return Optional.of(new SagaChange(row)
                    .stop(
                            SagaRow.Attention.FAILED,
                            CrashSuspects.MAX_DEATHS + " processes have died or lost their lease during this call. It"
                                    + " probably kills its process, for example by using up the memory"));
        }
        return mustWaitForTurn(row)
                ? Optional.of(new SagaChange(row).release(CrashSuspects.pause()))
                : Optional.empty();
    }

    /** Takes the turn among the {@link CrashSuspects}, if the next call needs it and it is free. */
    boolean mustWaitForTurn(SagaRow row) {
        int deaths = row.note(Note.DEATHS);
        return deaths < CrashSuspects.MAX_DEATHS && !row.isOverdue() && !engine.suspects.admit(this, deaths);
    }

    private Optional<SagaChange> proceed(SagaRow row, StepPool needed) {
        if (!needed.equals(pool)) {
            return engine.store(new SagaChange(row).release(Duration.ZERO));
        }
        boolean mustBegin = row.mustBegin()
                || (row.current().kind() != StepList.Kind.LOCAL
                        && !hasJustBegun
                        && row.writtenAfter.plus(FRESH).isBefore(Instant.now()));
        hasJustBegun = mustBegin;
        // A tracer of the pool may have cleared the MDC at the last statement.
        return mustBegin ? engine.store(new SagaChange(row).begin()) : inTrace(row, () -> attempt(row));
    }

    private static <T> T inTrace(SagaRow row, Supplier<T> work) {
        return new LogContext(row.id(), row.start.trace()).call(work);
    }

    private Optional<SagaChange> attempt(SagaRow row) {
        StepAttempt<?> attempt = new StepAttempt<>(engine, definition.saga(), row);
        if (row.current().kind() != StepList.Kind.LOCAL || row.isAtWait()) {
            return attempt.run();
        }
        BooleanSupplier isWanted = () -> engine.isRunning() && !row.isOverdue();
        try (BudgetPermit permit =
                engine.options.budget().take(pool.connections, 0, isWanted).orElse(null)) {
            return permit != null ? permit.run(attempt::run) : engine.store(new SagaChange(row).release(Duration.ZERO));
        }
    }

    /** Gives up the task's permit. Call this only for a task that was not started. */
    void end() {
        hasEnded = true;
        engine.suspects.leave(this);
        engine.running.computeIfPresent(run, (same, count) -> count == 1 ? null : count - 1);
        pool.leave();
    }
}
