package io.coordkit.txn.saga;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.saga.internal.SagaNames;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.internal.PayloadChecks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Registers definitions, starts sagas and sends signals. Thread-safe. */
final class StandardSagas implements Sagas, WorkGate.Owner {
    private final SagaEngine engine;
    private final Runnable afterClose;

    private final SagaRegistry registry;

    /** Not for a start in the caller's transaction. That is one of the step's own writes, which its undo knows. */
    private final UndoableStep.Warnings insideSteps = new UndoableStep.Warnings();

    StandardSagas(SagaEngine engine, ServiceClaims claims, Runnable afterClose) {
        this.engine = engine;
        this.registry = new SagaRegistry(engine, claims);
        this.afterClose = afterClose;
    }

    @Override
    public Sagas register(Saga<?>... definitions) {
        registry.register(List.of(definitions));
        engine.dispatcher.wake();
        return this;
    }

    @Override
    public <I> SagaRun start(Saga<I> definition, String id, I input) {
        RegisteredDefinition<?> registered = definitionOf(definition);
        SagaRow row = newRow(registered, definition, id, input);
        engine.transactions.requireNoJoinedBody("sagas.start", "Call startInTransaction");
        insideSteps.began("Saga", id);
        StepPool pool = registered.pools().get(0);
        if (!pool.tryEnter(false)) {
            SagaRun waiting = handle(row, input, engine.store.insert(row), null);
            pool.callWhenFree();
            return waiting;
        }
        // The saga is inserted with its owner, so it needs no claim.
        SagaTask task = new SagaTask(engine, registered, row.start.run(), pool);
        row.owner = engine.owner;
        row.calledMs = row.canBeginEarly() ? 0 : SagaRow.NEVER;
        SagaRun run = null;
        try {
            run = handle(row, input, engine.store.insert(row), task);
            return run;
        } finally {
            if (run != null && run.isNew()) {
                task.start(row);
            } else {
                task.end();
            }
        }
    }

    @Override
    public <I> SagaRun start(Connection transaction, Saga<I> definition, String id, I input) throws SQLException {
        SagaRun run = startIn(transaction, definition, id, input);
        engine.dispatcher.expectCommit();
        return run;
    }

    @Override
    public <I> SagaRun startInTransaction(Saga<I> definition, String id, I input) {
        try {
            Connection current = engine.currentTransaction(
                    "Saga '" + LogText.brief(LogText.excerpt(id)) + "' cannot start", "start");
            SagaRun run = startIn(current, definition, id, input);
            engine.transactions.afterCommit(current, engine.dispatcher::wake);
            return run;
        } catch (SQLException e) {
            throw new TxnException(
                    "Saga '" + id + "' could not be stored: " + SqlFailureKind.reason(e)
                            + ". Roll the transaction back",
                    e);
        }
    }

    private <I> SagaRun startIn(Connection transaction, Saga<I> definition, String id, I input) throws SQLException {
        SagaRow row = newRow(definitionOf(definition), definition, id, input);
        SagaRow stored = engine.transactions.store(
                transaction, "The start of saga '" + id + "'", sql -> engine.store.insertForCaller(sql, row));
        return handle(row, input, stored, null);
    }

    private RegisteredDefinition<?> definitionOf(Saga<?> definition) {
        engine.requireOpen();
        engine.gate.markAwaited();
        return registry.definitionOf(definition);
    }

    private static <I> SagaRow newRow(RegisteredDefinition<?> registered, Saga<I> definition, String id, I input) {
        byte[] bytes = PayloadChecks.writeReadable(definition.input(), Objects.requireNonNull(input, "input"));
        if (bytes.length > Payload.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "The input of a saga may take 1 MiB, but has " + bytes.length + " bytes");
        }
        return registered.newRow(SagaNames.id(id), bytes.clone());
    }

    /** The version may differ, because a start may be retried after an upgrade. */
    private SagaRun handle(SagaRow wanted, Object input, SagaRow stored, @Nullable SagaTask task) {
        if (stored.start.run().equals(wanted.start.run())) {
            engine.reports.started(wanted);
            return new RunHandle(engine, wanted.id(), wanted.start.run(), true, task);
        }
        new StoredVersion(stored, engine.registered).requireSameStart(wanted, input);
        return handle(stored);
    }

    private SagaRun handle(SagaRow stored) {
        return new RunHandle(engine, stored.id(), stored.start.run(), false, null);
    }

    @Override
    public <V> SignalOutcome signal(String id, SagaSignal<V> signal, V value) {
        SentSignal sent = new SentSignal(engine, id, signal, value);
        SignalOutcome outcome = engine.store.call(sent::store);
        if (outcome.equals(SignalOutcome.ACCEPTED)) {
            sent.wakeSaga();
        }
        return outcome;
    }

    @Override
    public <V> SignalOutcome signal(Connection transaction, String id, SagaSignal<V> signal, V value)
            throws SQLException {
        SignalOutcome outcome = signalIn(transaction, new SentSignal(engine, id, signal, value));
        if (outcome.equals(SignalOutcome.ACCEPTED)) {
            engine.dispatcher.expectSignal();
        }
        return outcome;
    }

    @Override
    public <V> SignalOutcome signalInTransaction(String id, SagaSignal<V> signal, V value) {
        SentSignal sent = new SentSignal(engine, id, signal, value);
        try {
            return signalIn(engine.currentTransaction(sent + " cannot be sent", "signal"), sent);
        } catch (SQLException e) {
            throw new TxnException(
                    sent + " could not be stored: " + SqlFailureKind.reason(e) + ". Roll the transaction back", e);
        }
    }

    private SignalOutcome signalIn(Connection transaction, SentSignal sent) throws SQLException {
        SignalOutcome outcome = engine.transactions.store(transaction, sent.toString(), sent::storeForCaller);
        if (outcome.equals(SignalOutcome.ACCEPTED)) {
            engine.transactions.afterCommit(transaction, sent::wakeSaga);
        }
        return outcome;
    }

    @Override
    public Optional<SagaRun> find(String id) {
        engine.requireOpen();
        return engine.store.find(SagaNames.id(id)).map(this::handle);
    }

    @Override
    public SagaAdmin admin() {
        engine.requireOpen();
        return engine.admin;
    }

    @Override
    public WorkGate gate() {
        return engine.gate;
    }

    @Override
    public void close() {
        if (engine.close()) {
            afterClose.run();
        }
    }
}
