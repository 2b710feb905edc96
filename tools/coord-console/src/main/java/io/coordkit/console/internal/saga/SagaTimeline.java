package io.coordkit.console.internal.saga;

import io.coordkit.console.internal.section.Timeline;
import io.coordkit.console.internal.section.Timeline.Bar;
import io.coordkit.console.internal.section.Timeline.Lane;
import io.coordkit.console.internal.section.Timeline.Mark;
import io.coordkit.console.internal.section.Timeline.Tone;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws a saga. Its actions go down from left to right. After an abort, the compensations go up again. */
final class SagaTimeline {
    private final SagaDetails saga;
    private final List<SagaDetails.Step> steps;
    private final boolean hasAborted;

    private SagaTimeline(SagaDetails saga) {
        this.saga = saga;
        this.steps = saga.steps();
        this.hasAborted = !saga.abortCause().isEmpty();
    }

    static Timeline of(SagaDetails saga) {
        SagaTimeline drawing = new SagaTimeline(saga);
        return new Timeline(
                new Mark("Started", saga.started()),
                saga.finished().map(time -> new Mark("Ended", time)).orElse(new Mark("End", null)),
                IntStream.range(0, drawing.steps.size()).mapToObj(drawing::lane).toList());
    }

    /** Counts the steps before this one that have a bar. An early signal can follow a step that is left out. */
    private int column(int number) {
        return (int)
                steps.stream().limit(number).filter(step -> !isLeftOut(step)).count();
    }

    private Stream<SagaDetails.Step> after(int number) {
        return steps.stream().skip(number + 1L).filter(step -> !isLeftOut(step));
    }

    private boolean isLeftOut(SagaDetails.Step step) {
        return step.state().equals("pending") && (hasAborted || saga.state().isFinished());
    }

    private Lane lane(int number) {
        SagaDetails.Step step = steps.get(number);
        boolean isCurrent = saga.step().filter(step.name()::equals).isPresent();
        String about = (step.participant().isEmpty() ? step.kind() : step.kind() + ", " + step.participant())
                + (step.role().equals("step") ? "" : ", cannot be undone");
        boolean isLeftOut = isLeftOut(step);
        return new Lane(
                step.name(),
                Timeline.withFailures(about, isCurrent ? saga.attempts() : 0),
                isLeftOut ? "not run" : SagaViews.state(saga, step).toString(),
                "",
                isLeftOut ? List.of() : bars(number, step));
    }

    private List<Bar> bars(int number, SagaDetails.Step step) {
        boolean isSleep = step.kind().equals(SagaWaits.SLEEP);
        String label = isSleep || step.kind().equals(SagaWaits.SIGNAL) ? step.kind() : "action";
        Bar done = new Bar(label, Tone.DONE, column(number));
        Bar undecided = new Bar(label, Tone.OPEN, column(number));
        Bar active = new Bar(label, current(), column(number));
        Bar accepted = SagaWaits.isUnreadable(saga) && saga.step().equals(Optional.of(step.name())) ? active : done;
        // The saga may have aborted before the answer to its last action came.
        boolean mayBeOpen = !SagaWaits.holdsSignal(step)
                && after(number).allMatch(later -> later.state().equals(SagaWaits.SIGNALLED));
        List<Bar> bars = switch (step.state()) {
            case "done", SagaWaits.SIGNALLED ->
                saga.state().equals(SagaState.COMPENSATING)
                        ? List.of(accepted, compensation(number, Tone.OPEN))
                        : List.of(accepted);
            case "running", "waiting" -> List.of(active);
            case "compensating" ->
                saga.stoppedCall().filter(call -> !call.isCompensation()).isPresent()
                        ? List.of(active, compensation(number, Tone.OPEN))
                        : List.of(mayBeOpen ? undecided : done, compensation(number, current()));
            case "compensated" -> List.of(done, compensation(number, Tone.UNDONE));
            case "no effect" -> List.of(new Bar(SagaViews.state(saga, step).toString(), Tone.UNDONE, column(number)));
            default -> List.of(undecided);
        };
        return isSleep ? bars.subList(0, 1) : bars; // a sleep has no compensation
    }

    private Bar compensation(int number, Tone tone) {
        long earlier = after(number)
                .filter(step ->
                        !step.state().equals("no effect") && !step.kind().equals(SagaWaits.SLEEP))
                .count();
        return new Bar("compensation", tone, column(steps.size()) + (int) earlier);
    }

    private Tone current() {
        return SagaAdvice.isStopped(saga) ? Tone.STOPPED : saga.needsAttention() ? Tone.FAILED : Tone.RUNNING;
    }
}
