package io.coordkit.console.internal.saga;

import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.RewordedCell;
import io.coordkit.console.internal.section.RowCells;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.AttentionCause;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Turns sagas into rows and details. Texts from steps lose their passwords here. */
final class SagaViews {
    static final List<String> COLUMNS =
            List.of("id", "name", "version", "state", "step", "age", "attempts", "waits for", "until");
    static final List<String> OF_VERSIONS = List.of("name", "version", "open", "needing attention", "without process");

    private static final List<String> OF_STEPS = List.of("step", "state", "kind", "role", "participant");
    private static final List<String> OF_CHANGES = List.of("time", "action", "operator", "reason");

    private SagaViews() {}

    static String name(SagaState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /** A saga that needs attention keeps its stored state, and so does its step. But no process works on them. */
    private static Object state(SagaDetails saga, String stored) {
        if (!saga.needsAttention()) {
            return stored.equals("running") && SagaWaits.isHealthy(saga) ? new RewordedCell(stored, "waiting") : stored;
        }
        String halt = SagaAdvice.isStopped(saga) ? "stopped" : SagaWaits.isOverdue(saga) ? "overdue" : "failed";
        return switch (stored) {
            case "running", "waiting" -> new RewordedCell(stored, halt);
            case "compensating" -> new RewordedCell(stored, halt + " while compensating");
            default -> stored;
        };
    }

    /** The step at which a saga has aborted has the state "no effect". People read why it has ended. */
    static Object state(SagaDetails saga, SagaDetails.Step step) {
        if (!step.state().equals("no effect")) {
            return state(saga, step.state());
        }
        String words = switch (step.kind()) {
            case SagaWaits.SLEEP -> "aborted";
            case SagaWaits.SIGNAL -> saga.abortCause().equals("timeout") ? "timed out" : "aborted";
            default -> saga.abortCause().equals("refused") ? "refused" : "aborted";
        };
        return new RewordedCell(step.state(), words);
    }

    static SectionRow row(SagaDetails saga) {
        RowCells cells = new RowCells()
                .put("id", saga.id())
                .put("name", saga.name())
                .put("version", saga.version())
                .put("state", state(saga, name(saga.state())))
                .putIfPresent("step", saga.step())
                .put("age", saga.age())
                .put("attempts", saga.attempts())
                .putIfPresent("waits for", saga.waitsFor().map(wait -> wait.isForSignal() ? "signal" : "time"))
                .putIfPresent("until", SagaWaits.until(saga));
        String error = saga.lastError().isEmpty() ? "The saga needs attention" : SecretMasking.hide(saga.lastError());
        return new SectionRow(
                saga.id(),
                saga.revision(),
                cells.toMap(),
                actions(saga),
                saga.needsAttention() ? error : "",
                saga.attentionSince().or(saga::finished).orElse(saga.started()),
                SagaWaits.takesSignal(saga)
                        || saga.stoppedCall()
                                .filter(call -> !call.isCompensation())
                                .isPresent());
    }

    static SectionRow row(SagaAdmin.Version version, List<MissingDefinition> missing) {
        RowCells cells = new RowCells()
                .put("name", version.name())
                .put("version", version.version())
                .put("open", version.open())
                .put("needing attention", version.needingAttention())
                .put("without process", version.withoutProcess());
        String causes = missing.stream()
                .filter(each -> each.name().equals(version.name()) && each.version() == version.version())
                .map(MissingDefinition::text)
                .reduce((first, second) -> first + ". " + second)
                .orElse("No running process has registered version " + version.version()
                        + " with the steps of its open sagas. Start one that has");
        String attention = version.withoutProcess() == 0 ? "" : causes + ". " + Runbook.MISSING_DEFINITION.see();
        return new SectionRow(version.name() + " " + version.version(), "", cells.toMap(), List.of(), attention, null);
    }

    static List<String> actions(SagaDetails saga) {
        List<String> actions = new ArrayList<>();
        if (saga.stoppedCall().filter(call -> call.canSettle(true)).isPresent()) {
            actions.add(Advice.TOOK_EFFECT);
        }
        if (saga.stoppedCall().filter(call -> call.canSettle(false)).isPresent()) {
            actions.add(SagaWaits.isUnreadable(saga) ? SagaSection.DISCARD : Advice.NO_EFFECT);
        }
        if (SagaWaits.takesSignal(saga)) {
            actions.add(SagaSection.SIGNAL);
        }
        if (!saga.state().isFinished()) {
            if (SagaWaits.isUnreadable(saga)) {
                actions.add(SagaSection.RETRY);
            } else if (saga.isRetrySafe() && (saga.needsAttention() || saga.attempts() > 0)) {
                actions.add(SagaAdvice.isStopped(saga) ? SagaSection.RESUME : SagaSection.RETRY);
            }
            if (SagaAdvice.isRefusedByGuard(saga)) {
                actions.add(SagaSection.RETRY_CHECKED);
            }
            if (!SagaAdvice.isStopped(saga) && SagaWaits.hasCall(saga)) {
                actions.add(Advice.STOP);
            }
            if (saga.isCancellable()) {
                actions.add(SagaSection.CANCEL);
            }
            actions.add(SagaSection.ABANDON);
        }
        return actions;
    }

    static ItemDetail detail(SagaDetails saga) {
        Optional<MissingDefinition> missing =
                saga instanceof MissingDefinition.Item item ? item.missingDefinition() : Optional.empty();
        RowCells facts = new RowCells()
                .put("started", saga.started())
                .putIfPresent("deadline", saga.deadline())
                .putIfPresent("finished", saga.finished())
                .put("abort cause", saga.abortCause())
                .put("business code", saga.businessCode())
                .put("reason", SecretMasking.hide(saga.reason()))
                .put("last error", saga.needsAttention() ? "" : SecretMasking.hide(saga.lastError()))
                .putIfPresent("stopped", saga.attentionSince())
                .putIfPresent(
                        "next attempt",
                        saga.nextAttempt().filter(any -> saga.waitsFor().isEmpty() && missing.isEmpty()))
                .put("process", saga.owner())
                .put("trace id", saga.traceId())
                .put("revision", saga.revision());
        boolean mayBeStuck = !saga.state().isFinished() && !SagaWaits.isHealthy(saga);
        return new ItemDetail(
                row(saga),
                facts.toMap(),
                List.of(
                        new ItemDetail.Part(
                                "steps",
                                OF_STEPS,
                                saga.steps().stream()
                                        .map(step -> step(saga, step))
                                        .toList(),
                                true),
                        new ItemDetail.Part(
                                "changes",
                                OF_CHANGES,
                                saga.changes().stream().map(SagaViews::change).toList())),
                missing.isPresent()
                        ? Runbook.MISSING_DEFINITION
                        : saga.needsAttention() ? Runbook.SAGA : mayBeStuck ? Runbook.UNFINISHED_SAGA : null,
                new Guide(
                        missing.isPresent() && !saga.needsAttention()
                                ? "No running process can run this saga"
                                : cause(saga),
                        SecretMasking.hide(saga.lastError()),
                        SagaTimeline.of(saga),
                        SagaAdvice.of(saga, missing)));
    }

    private static String cause(SagaDetails saga) {
        if (saga.needsAttention()) {
            return saga instanceof AttentionCause.Item item ? item.cause() : "The saga needs attention";
        }
        if (SagaWaits.isHealthy(saga)) {
            return SagaWaits.describe(saga);
        }
        return "The saga is " + name(saga.state())
                + saga.step().map(step -> " at step '" + step + "'").orElse("")
                + (saga.attempts() > 0 && !saga.state().isFinished() ? ", and repeats a call that has failed" : "");
    }

    private static Map<String, Object> step(SagaDetails saga, SagaDetails.Step step) {
        return new RowCells()
                .put("step", step.name())
                .put("state", state(saga, step))
                .put("kind", step.kind())
                .put("role", step.role())
                .put("participant", step.participant())
                .toMap();
    }

    private static Map<String, Object> change(SagaDetails.Change change) {
        return Map.of(
                "time",
                change.time(),
                "action",
                change.action(),
                "operator",
                change.who(),
                "reason",
                SecretMasking.hide(change.why()));
    }
}
