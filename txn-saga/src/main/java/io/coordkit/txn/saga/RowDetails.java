package io.coordkit.txn.saga;

import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.txn.internal.AttentionCause;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A row as an operator sees it. Immutable.
 *
 * @param missing asks the database, so only the tools that show the answer pay for it
 */
record RowDetails(SagaRow row, Supplier<Optional<MissingDefinition>> missing)
        implements SagaDetails, AttentionCause.Item, MissingDefinition.Item {
    private static final Pattern TRACE = Pattern.compile("00-([0-9a-f]{32})-.*");

    private record StoredStep(String name, String kind, String role, String participant, String state)
            implements SagaDetails.Step {}

    private record StoredChange(Instant time, String action, String who, String why) implements SagaDetails.Change {}

    private record StoredWait(boolean isForSignal, Optional<Instant> until) implements SagaDetails.Wait {}

    RowDetails(SagaRow row) {
        this(row, Optional::empty);
    }

    @Override
    public Optional<MissingDefinition> missingDefinition() {
        return missing.get();
    }

    @Override
    public String revision() {
        long signals = row.slots.stream().filter(WaitSlot::isFilled).count();
        return row.start.run().substring(0, 8) + "." + SagaRow.STATES.indexOf(row.state) + "." + (row.stepNo + 1) + "."
                + (row.needsAttention() ? row.epoch : 0) + (signals == 0 ? "" : "." + signals);
    }

    @Override
    public Optional<SagaDetails.Wait> waitsFor() {
        return row.awaited()
                .map(slot -> new StoredWait(
                        row.current().isSignal(), time(slot.untilMs()).filter(until -> slot.isOpen())));
    }

    @Override
    public List<SagaDetails.Step> steps() {
        List<SagaDetails.Step> steps = new ArrayList<>();
        for (StepList.Entry step : row.start.steps().entries()) {
            steps.add(new StoredStep(
                    step.name(),
                    step.isSignal()
                            ? "signal"
                            : step.waits() ? "sleep" : step.kind().name().toLowerCase(Locale.ROOT),
                    step.role().name().toLowerCase(Locale.ROOT),
                    step.participant(),
                    stateOf(steps.size())));
        }
        return List.copyOf(steps);
    }

    private String stateOf(int step) {
        if (step < Math.min(row.stepNo, row.done)) {
            return "done";
        }
        if (step == row.stepNo) {
            return stateOfCurrent();
        }
        if (step >= row.done && hasSignal(step)) {
            // An aborting saga visits such steps after the step of the abort, the last one first.
            boolean isVisiting = !row.cause.isEmpty()
                    && (row.stepNo < row.done || row.current().isSignal());
            return isVisiting && step > row.stepNo ? "compensated" : "signalled";
        }
        if (row.cause.isEmpty() || step > row.done) {
            return "pending";
        }
        return step < row.done ? "compensated" : "no effect";
    }

    private String stateOfCurrent() {
        if (!row.current().waits()) {
            return row.state.isFinished() ? "unknown" : row.isCompensating() ? "compensating" : "running";
        }
        if (hasSignal(row.stepNo)) {
            return row.isCompensating() ? "compensating" : "signalled";
        }
        return row.awaited().isPresent() ? "waiting" : row.isGoingForward() ? "running" : "no effect";
    }

    private boolean hasSignal(int step) {
        return row.slot(step).filter(WaitSlot::isFilled).isPresent();
    }

    @Override
    public List<SagaDetails.Change> changes() {
        return row.changes
                .lines()
                .map(line -> line.split("\t", -1))
                .<SagaDetails.Change>map(parts ->
                        new StoredChange(Instant.ofEpochMilli(Long.parseLong(parts[0])), parts[1], parts[2], parts[3]))
                .toList();
    }

    @Override
    public Instant started() {
        return Instant.ofEpochMilli(row.start.startedMs());
    }

    @Override
    public Duration age() {
        return Duration.ofMillis(Math.max(0, row.clock.millis() - row.start.startedMs()));
    }

    @Override
    public Optional<Instant> finished() {
        return time(row.dueMs).filter(end -> row.state.isFinished());
    }

    @Override
    public Optional<Instant> deadline() {
        return time(row.start.deadlineMs());
    }

    @Override
    public Optional<Instant> attentionSince() {
        return time(row.attentionMs);
    }

    @Override
    public Optional<Instant> nextAttempt() {
        return time(row.dueMs).filter(due -> !row.state.isFinished() && !row.isOwned() && !row.needsAttention());
    }

    private static Optional<Instant> time(long millis) {
        return millis == SagaRow.NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    @Override
    public String traceId() {
        Matcher trace = TRACE.matcher(row.start.trace());
        return trace.matches() ? trace.group(1) : "";
    }

    @Override
    public String cause() {
        return SagaCauses.text(row);
    }

    @Override
    public boolean isCancellable() {
        return row.isCancellable();
    }

    @Override
    public boolean isRetrySafe() {
        return row.attention.isRetrySafe();
    }

    @Override
    public Optional<SagaDetails.Call> stoppedCall() {
        return row.needsAttention() ? Optional.of(new StuckCall(row)) : Optional.empty();
    }

    @Override
    public int attempts() {
        return row.attempts;
    }

    @Override
    public String lastError() {
        return row.lastError;
    }

    @Override
    public String owner() {
        return row.owner;
    }

    @Override
    public String id() {
        return row.id();
    }

    @Override
    public String name() {
        return row.name();
    }

    @Override
    public int version() {
        return row.version();
    }

    @Override
    public SagaState state() {
        return row.state;
    }

    @Override
    public Optional<String> step() {
        return row.step();
    }

    @Override
    public boolean needsAttention() {
        return row.needsAttention();
    }

    @Override
    public String abortCause() {
        return row.cause;
    }

    @Override
    public String reason() {
        return row.reason;
    }

    @Override
    public String businessCode() {
        return row.businessCode;
    }

    @Override
    public String toString() {
        return row.toString();
    }
}
