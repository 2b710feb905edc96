package io.coordkit.txn.saga;

import io.coordkit.CoordException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.saga.SagaRow.Attention;
import io.coordkit.txn.saga.StepNotes.Note;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call to another service that has succeeded after its process lost the saga. Usually the next owner gets the same
 * answer. But an operator who has checked the call before that success must look again. Immutable.
 *
 * @param caller the row for which the call was made
 */
record LateSuccess(SagaRow caller, boolean isCompensation) {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);

    void report(SagaEngine engine) {
        try {
            engine.store.change(caller.id(), this::change).ifPresent(engine::changed);
        } catch (CoordException e) {
            log.error(
                    "{}: {} has succeeded late, which could not be stored. If you have settled it, check it again:"
                            + " {}. {}",
                    caller,
                    call(),
                    LogText.brief(e),
                    Runbook.SAGA.see());
        }
    }

    private Optional<SagaChange> change(SagaRow row) {
        if (!row.start.run().equals(caller.start.run())) {
            return Optional.empty();
        }
        SagaChange change = new SagaChange(row);
        boolean hasAnother = row.attention == Attention.LATE_SUCCESS;
        if (row.notes.get(caller.stepNo, Note.SETTLED) > caller.note(Note.SETTLED)) {
            String text = call() + " has succeeded after an operator settled it";
            if (!hasAnother) {
                change.after.notes = row.notes.with(0, Note.WAS_STOPPED, row.needsAttention() ? 1 : 0);
            }
            return Optional.of(change.stop(Attention.LATE_SUCCESS, hasAnother ? row.lastError + ". " + text : text)
                    .by("late-success", "Coordkit", text));
        }
        if (row.needsAttention() && !hasAnother && row.stepNo == caller.stepNo && row.done == caller.done) {
            change.after.lastError = call() + " has succeeded after the saga stopped";
            return Optional.of(change); // the new revision rejects a resolution that rests on an earlier check
        }
        return Optional.empty();
    }

    private String call() {
        boolean hasKey = caller.current().kind() == StepList.Kind.OUTSIDE;
        return (isCompensation ? "The compensation" : "The action") + " of step '"
                + caller.current().name() + "'"
                + (hasKey ? " with key " + CallKeys.external(caller, isCompensation) : "");
    }

    /** An operator has removed the late effect. */
    static SagaChange settled(SagaRow row) {
        SagaChange change = new SagaChange(row);
        change.after.notes = row.notes.with(0, Note.WAS_STOPPED, 0);
        return row.notes.get(0, Note.WAS_STOPPED) > 0 && !row.state.isFinished()
                ? change.stop(Attention.STOPPED, "The saga had stopped before the late call succeeded")
                : change.resume();
    }
}
