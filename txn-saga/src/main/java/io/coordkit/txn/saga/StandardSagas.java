package io.coordkit.txn.saga;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.saga.internal.SagaNames;
import io.coordkit.txn.Payload;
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
        return engine.joined.joinOr(startOf(id), transaction -> startJoined(transaction, row, input), () -> {
            UndoableStep.requireSagaOutside(row.id());
            return startAlone(registered, row, input);
        });
    }

    @Override
    public <I> SagaRun startIndependently(Saga<I> definition, String id, I input) {
        RegisteredDefinition<?> registered = definitionOf(definition);
        return startAlone(registered, newRow(registered, definition, id, input), input);
    }

    private SagaRun startJoined(Connection transaction, SagaRow row, Object input) throws SQLException {
        // Only the work of an XA participant is still uncommitted when its caller aborts.
        boolean isUndoneByAbort = TransactionScope.active()
                .filter(open -> open.kind() == OwnTransaction.Kind.PARTICIPANT && open.owns(transaction))
                .isPresent();
        if (!isUndoneByAbort) {
            UndoableStep.requireSagaOutside(row.id());
        }
        return startAndWake(transaction, row, input);
    }

    private SagaRun startAlone(RegisteredDefinition<?> registered, SagaRow row, Object input) {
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
        SagaRun run = startIn(transaction, newRow(definitionOf(definition), definition, id, input), input);
        engine.dispatcher.expectCommit();
        return run;
    }

    @Override
    public <I> SagaRun startInTransaction(Saga<I> definition, String id, I input) {
        SagaRow row = newRow(definitionOf(definition), definition, id, input);
        return engine.joined.demand(startOf(id), transaction -> startAndWake(transaction, row, input));
    }

    private SagaRun startAndWake(Connection transaction, SagaRow row, Object input) throws SQLException {
        SagaRun run = startIn(transaction, row, input);
        engine.transactions.afterCommit(transaction, engine.dispatcher::wake);
        return run;
    }

    private SagaRun startIn(Connection transaction, SagaRow row, Object input) throws SQLException {
        SagaRow stored = engine.transactions.store(
                transaction, startOf(row.id()), sql -> engine.store.insertForCaller(sql, row));
        engine.joined.stored(transaction, stored);
        return handle(row, input, stored, null);
    }

    private static String startOf(String id) {
        return "The start of saga '" + id + "'";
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
        return engine.joined.joinOr(
                sent.toString(), transaction -> signalIn(transaction, sent), () -> signalAlone(sent));
    }

    private SignalOutcome signalAlone(SentSignal sent) {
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
        return engine.joined.demand(sent.toString(), transaction -> signalIn(transaction, sent));
    }

    private SignalOutcome signalIn(Connection transaction, SentSignal sent) throws SQLException {
        SignalOutcome outcome = engine.transactions.store(transaction, sent.toString(), sent::storeForCaller);
        if (outcome.equals(SignalOutcome.ACCEPTED)) {
            engine.transactions.afterCommit(transaction, sent::wakeSaga);
            engine.joined.stored(transaction, sent.receiver());
        }
        return outcome;
    }

    @Override
    public Optional<SagaRun> find(String id) {
        engine.requireOpen();
        return engine.store
                .find(SagaNames.id(id))
                .or(() -> engine.joined.uncommitted(id))
                .map(this::handle);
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
