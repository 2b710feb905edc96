package io.coordkit.txn.saga;

import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.logging.LogText;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.internal.SagaNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A caller's handle for one saga. Thread-safe.
 *
 * @param task runs the saga since its start; null if this process did not run it at once
 */
record RunHandle(
        SagaEngine engine,
        String id,
        String run,
        boolean isNew,
        @Nullable SagaTask task) implements SagaRun {
    /** Only the database shows what other processes do. */
    private static final Backoff POLLS = Backoff.forFailures(Duration.ofMillis(10), Duration.ofMillis(500));

    private static final Duration MAX_WAIT = Duration.ofDays(36_500);
    private static final Duration MAX_ARRIVAL = Duration.ofSeconds(30);

    @Override
    public SagaRow status() {
        return known().filter(row -> row.state.isFinished()).orElseGet(this::read);
    }

    private Optional<SagaRow> known() {
        return task == null ? Optional.empty() : task.latest();
    }

    private SagaRow read() {
        engine.requireOpen();
        return requireSame(engine.store.find(id).or(() -> engine.joined.uncommitted(id)));
    }

    /** Throws an {@link IllegalStateException} unless the row is that of this run. */
    SagaRow requireSame(Optional<SagaRow> found) {
        return found.filter(this::isSame).orElseThrow(this::notStored);
    }

    private boolean isSame(SagaRow row) {
        return row.start.run().equals(run);
    }

    private IllegalStateException notStored() {
        return new IllegalStateException("Saga '" + id + "' is not stored. Either the transaction of its start has not"
                + " committed, or the saga has finished and its retention is over");
    }

    @Override
    public SagaStatus await(Duration maxWait) throws InterruptedException {
        if (maxWait.isNegative()) {
            throw new IllegalArgumentException("maxWait must not be negative, was " + maxWait);
        }
        if (!maxWait.isZero() && engine.joined.uncommitted(id).isPresent()) {
            return Optional.of(read()).filter(RunHandle::hasStopped).orElseThrow(this::waitsForItself);
        }
        long end = System.nanoTime() + (maxWait.compareTo(MAX_WAIT) < 0 ? maxWait : MAX_WAIT).toNanos();
        Semaphore stopped = new Semaphore(0);
        engine.reports.addWaiter(run, stopped);
        BudgetPermit.awaitsSaga(true);
        try {
            for (int polls = 1; ; polls++) {
                Optional<SagaRow> here = polls == 1 && !maxWait.isZero() ? known() : Optional.empty();
                SagaRow row = here.orElseGet(this::status);
                long left = end - System.nanoTime();
                if (hasStopped(row) || (left <= 0 && here.isEmpty())) {
                    return row;
                }
                Duration pause = engine.running.containsKey(run) ? POLLS.longest() : POLLS.after(polls);
                var _ = stopped.tryAcquire(Math.min(left, pause.toNanos()), TimeUnit.NANOSECONDS);
            }
        } finally {
            BudgetPermit.awaitsSaga(false);
            engine.reports.removeWaiter(run, stopped);
        }
    }

    private static boolean hasStopped(SagaRow row) {
        return row.state.isFinished() || row.needsAttention();
    }

    private IllegalStateException waitsForItself() {
        return new IllegalStateException(
                "This thread cannot wait for saga '" + id + "', because its open transaction has"
                        + " started, signalled or cancelled that saga, which continues only after the commit. Wait after the"
                        + " transaction has ended, for example outside of @Transactional");
    }

    @Override
    public <R> Optional<R> result(SagaStep<?, R> step) {
        return new StoredVersion(status(), engine.registered).result(step);
    }

    @Override
    public boolean cancel(String reason) {
        JoinedCancel joined = joinedCancel(reason);
        if (LocalSteps.isInside(run)) { // the cancellation rolls this step back, so it cannot commit with it
            return cancelAlone(reason);
        }
        return engine.joined.joinOr(
                joined.toString(),
                transaction -> {
                    SagaRow before = joined.in(transaction);
                    return before.isCancellable() || !before.cause.isEmpty();
                },
                () -> cancelAlone(reason));
    }

    private JoinedCancel joinedCancel(String reason) {
        SagaNames.text("reason", reason);
        engine.requireOpen();
        return new JoinedCancel(engine, this, reason);
    }

    private boolean cancelAlone(String reason) {
        Optional<SagaChange> stored = engine.store.change(
                id,
                row -> isSame(row) && row.isCancellable()
                        ? Optional.of(new SagaChange(row).cancel(reason))
                        : Optional.empty());
        stored.ifPresent(engine::changed);
        return stored.isPresent() || !read().cause.isEmpty();
    }

    @Override
    public boolean cancel(Connection transaction, String reason) throws SQLException {
        return joinedCancel(reason).in(transaction).isCancellable();
    }

    @Override
    public boolean cancelInTransaction(String reason) {
        JoinedCancel joined = joinedCancel(reason);
        return engine.joined.demand(joined.toString(), joined::in).isCancellable();
    }

    @Override
    public void endWait(String step) throws InterruptedException {
        if (engine.joined.uncommitted(id).isPresent()) {
            throw waitsForItself();
        }
        long end = System.nanoTime() + MAX_ARRIVAL.toNanos();
        for (int polls = 1; ; polls++) {
            SagaRow seen = read();
            int index = seen.start.steps().indexOf(step);
            if (index < 0 || !seen.start.steps().get(index).waits()) {
                throw new IllegalArgumentException(seen + " has no sleep and no signal with the name '"
                        + LogText.brief(LogText.excerpt(step)) + "'");
            }
            if (!seen.isGoingForward() || seen.needsAttention() || seen.stepNo > index || System.nanoTime() - end > 0) {
                throw new IllegalStateException(seen + " does not wait at step '" + step + "'"
                        + (seen.lastError.isEmpty() ? "" : ": " + seen.lastError));
            }
            Optional<SagaChange> stored = engine.store.change(
                    id,
                    row -> row.awaited()
                            .filter(slot -> isSame(row) && slot.step() == index && !row.needsAttention())
                            .map(slot -> new SagaChange(row)
                                    .waitIsOver(slot.until(slot.readMs()))
                                    .release(Duration.ZERO)));
            if (stored.isPresent()) {
                engine.changed(stored.get());
                return;
            }
            TimeUnit.NANOSECONDS.sleep(POLLS.after(polls).toNanos());
        }
    }

    @Override
    public String toString() {
        return "SagaRun[" + id + "]";
    }
}
