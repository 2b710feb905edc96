package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.notify.Hint;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.saga.internal.SagaNames;
import io.coordkit.txn.Codec;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.internal.TxnCommands;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One signal on its way to a slot. Not thread-safe.
 *
 * <p>It reads the saga's row, but never locks or writes it. That would roll back a running step, or deadlock with it. The
 * row may be out of date, which is safe: an abort is final, and so is the point after which a saga cannot abort. Only on
 * MySQL, a caller that cannot get a second connection locks the row, because it has no other way to read it.
 */
final class SentSignal {
    private final SagaEngine engine;
    private final String id;
    private final SagaSignal<?> signal;
    private final SignalValue<?> value;

    /** The saga, if it was waiting for just this signal. */
    private volatile SagaQueues.@Nullable Candidate waiter;

    private volatile Hint hint = Hint.NONE;
    private @Nullable SagaRow receiver;

    <V> SentSignal(SagaEngine engine, String id, SagaSignal<V> signal, V value) {
        engine.requireOpen();
        this.engine = engine;
        this.id = SagaNames.id(id);
        this.signal = signal;
        this.value = new SignalValue<>(signal, value);
    }

    /** How a sender reads the slot before it writes. */
    private interface SlotReader {
        Optional<WaitSlot> read(SagaRow saga, int step) throws SQLException;
    }

    /** Works in a transaction, and in auto-commit mode. */
    SignalOutcome store(Statements sql) throws SQLException {
        return storeAfterReading(sql, "");
    }

    /**
     * On MySQL, a plain query would start the caller's snapshot, perhaps before the caller takes its locks. So another
     * connection reads the saga and its slot.
     */
    SignalOutcome storeForCaller(Statements sql) throws SQLException {
        SagaStore store = engine.store;
        if (!store.dialect().startsSnapshotAtFirstRead()) {
            return store(sql);
        }
        Optional<Sighting> seen = store.besideCaller(this::look);
        if (seen.isEmpty()) {
            return storeAfterReading(sql, " FOR UPDATE");
        }
        if (seen.get().isStarting()) { // the lock is free only if this transaction has started the saga
            return storeAfterReading(sql, " FOR UPDATE" + store.sagas().skipLocked);
        }
        return store(sql, seen.get().saga(), (saga, step) -> seen.get().slot());
    }

    /** @param isStarting whether only an open transaction has the saga */
    private record Sighting(Optional<SagaRow> saga, Optional<WaitSlot> slot, boolean isStarting) {}

    private Sighting look(SqlSession other) throws SQLException {
        Optional<SagaRow> saga = find(other, "");
        if (saga.isEmpty()) {
            // A locking read of a missing saga would lock a gap, and so block the starts of other sagas.
            return new Sighting(saga, Optional.empty(), engine.store.sagas().existsUncommitted(other, id));
        }
        int step = saga.get().start.steps().indexOf(signal.name());
        return new Sighting(saga, engine.store.waits().find(other, saga.get(), step, false), false);
    }

    private Optional<SagaRow> find(Statements sql, String lock) throws SQLException {
        return engine.store.sagas().select(sql, false, " WHERE id = ?" + lock, id).stream()
                .findFirst();
    }

    private SignalOutcome storeAfterReading(Statements sql, String lock) throws SQLException {
        return store(sql, find(sql, lock), (saga, step) -> engine.store.waits().find(sql, saga, step, !lock.isEmpty()));
    }

    private SignalOutcome store(Statements sql, Optional<SagaRow> found, SlotReader slots) throws SQLException {
        if (found.isEmpty()) {
            return SignalOutcome.NO_SUCH_SAGA;
        }
        try {
            return store(sql, found.get(), stepOf(found.get()), slots);
        } catch (SQLException e) {
            throw SagaStore.explained(
                    e,
                    this + " cannot be sent in this transaction. Probably another sender or the saga itself has changed"
                            + " its step");
        }
    }

    private int stepOf(SagaRow saga) {
        StepList steps = saga.start.steps();
        int step = steps.indexOf(signal.name());
        if (step < 0 || !steps.get(step).isSignal()) {
            throw new IllegalArgumentException(
                    saga + " has no step for the signal '" + signal.name()
                            + "'. Its signals are "
                            + steps.entries().stream()
                                    .filter(StepList.Entry::isSignal)
                                    .map(StepList.Entry::name)
                                    .toList()
                            + ". Send each saga only the signals of its version. If you have renamed this one, send the old one");
        }
        Optional<String> refusal = new StoredVersion(saga, engine.registered)
                .codecOf(step)
                .filter(own -> !own.equals(signal.codec()))
                .flatMap(own -> WaitStep.refusal(own, value.bytes).or(() -> lackedProperty(own)));
        if (refusal.isPresent()) {
            throw new IllegalArgumentException(this + " was not sent. " + refusal.get());
        }
        return step;
    }

    /** Codecs read leniently, so the step would take a property that the sender calls otherwise for 0. */
    private <T> Optional<String> lackedProperty(Codec<T> own) {
        try {
            return signal.codec() instanceof ExactReader<?> sender
                            && own instanceof ExactReader
                            && !sender.hasAllProperties(own.write(own.read(value.bytes.clone())))
                    ? Optional.of("Its class lacks a property of the step's class. Give both the same SagaSignal")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("Its class does not fit the step's class. Give both the same SagaSignal");
        }
    }

    private SignalOutcome store(Statements sql, SagaRow saga, int step, SlotReader slots) throws SQLException {
        WaitTable waits = engine.store.waits();
        boolean isEarly = saga.isGoingForward()
                && saga.start.steps().get(step).waiting() == StepList.Waiting.BARE_SIGNAL
                && saga.canAbortBefore(step);
        // A retry must take no lock. Where the update would take one, a query comes first.
        if (saga.isGoingForward()
                && !isEarly
                && SagaQueues.locksOnlyChangedRows(sql.dialect())
                && fill(sql, saga, step)) {
            return SignalOutcome.ACCEPTED;
        }
        Optional<WaitSlot> slot = slots.read(saga, step);
        if (slot.filter(WaitSlot::isOpen).isPresent()) {
            if (!saga.isGoingForward()) {
                // Another sender may have seen the saga before its abort. Only the slot can decide between the two.
                if (waits.close(sql, saga, step)) {
                    return SignalOutcome.TOO_LATE;
                }
            } else if (isEarly) {
                return SignalOutcome.TOO_EARLY;
            } else if (fill(sql, saga, step)) {
                return SignalOutcome.ACCEPTED;
            }
            slot = waits.find(sql, saga, step, true);
        }
        return slot.map(first -> compare(saga, first))
                .orElse(SignalOutcome.NO_SUCH_SAGA); // the purge deletes the slots first
    }

    private boolean fill(Statements sql, SagaRow saga, int step) throws SQLException {
        receiver = saga;
        hint = engine.hintFor(saga);
        waiter = saga.stepNo == step && !saga.isOwned() && saga.attention.takesSignals()
                ? new SagaQueues.Candidate(id, saga.start.run(), saga.epoch, saga.start.plan(), step, "", 0)
                : null;
        return engine.store.waits().fill(sql, saga, step, value.bytes, hint);
    }

    private SignalOutcome compare(SagaRow saga, WaitSlot slot) {
        if (slot.state() == WaitSlot.State.CLOSED) {
            return SignalOutcome.TOO_LATE;
        }
        Codec<?> own =
                new StoredVersion(saga, engine.registered).codecOf(slot.step()).orElse(signal.codec());
        SignalValue.Match match = value.compare(own, slot.value().toByteArray());
        if (match == SignalValue.Match.SAME) {
            return SignalOutcome.REPEATED;
        }
        boolean isTyped = slot.state() == WaitSlot.State.FILLED_BY_HAND; // even its identity may be mistyped
        if (isTyped || match == SignalValue.Match.UNKNOWN) {
            throw new IllegalStateException(this + " cannot be compared with the stored value, which "
                    + (isTyped ? "an operator has typed" : "has another format")
                    + ". It may be a repeat, so it is neither taken nor rejected. Compare the two by hand, and undo this"
                    + " one only if it stands for another event: " + TxnCommands.saga("show", id, "--data"));
        }
        return SignalOutcome.DIFFERENT;
    }

    /** The saga that has accepted this signal. */
    SagaRow receiver() {
        return Objects.requireNonNull(receiver);
    }

    /** Call this after the commit of an accepted signal. It only saves time, because scans find the signal too. */
    void wakeSaga() {
        hint.committed();
        engine.dispatcher.signalled(waiter);
    }

    @Override
    public String toString() {
        return "The signal '" + signal.name() + "' for saga '" + id + "'";
    }
}
