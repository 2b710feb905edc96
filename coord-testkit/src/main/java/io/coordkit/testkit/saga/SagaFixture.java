package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * The base class of {@link SagaContract}, with the methods by which a test supplies its database and its saga engine.
 * Each test has definitions, IDs and a participant of its own.
 */
public abstract class SagaFixture {
    /** How long a test gives something that must not happen. It is several times the interval of polls and retries. */
    private static final Duration MOMENT = Duration.ofMillis(300);

    /** The name of this test's definitions and participant, and the ID of its first saga. */
    final String id = "t" + UUID.randomUUID().toString().replace("-", "");

    private final List<Sagas> processes = new ArrayList<>();
    private final List<ThreadGate> gates = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    ScriptedSteps steps;

    /** For subclasses. */
    protected SagaFixture() {}

    /**
     * Returns a source of at least 20 connections with auto-commit. Tests may use one database in turn, but not at the
     * same time.
     */
    protected abstract DataSource database();

    /** Opens an engine with the settings that {@code docs/reference/settings.md} lists below {@code coordkit.sagas}. */
    protected abstract Sagas open(Settings settings);

    /**
     * Opens one more saga engine, by calling the given function with a data source. By default, that is
     * {@link #database}. Override this method to give each engine its own pool.
     */
    protected Sagas connect(Function<DataSource, Sagas> engine) {
        return engine.apply(database());
    }

    /** Returns the name by which local steps find a table of the test. By default, it has no schema. */
    protected String qualified(String table) {
        return table;
    }

    /** Returns how long a test waits for an event. Tests of broken implementations shorten it. */
    protected Duration patience() {
        return Duration.ofMinutes(1);
    }

    @BeforeEach
    final void createSteps() throws SQLException {
        try (Connection connection = database().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS saga_effect (saga VARCHAR(64), effect VARCHAR(64))");
        }
        steps = new ScriptedSteps(id, qualified("saga_effect"));
    }

    @AfterEach
    final void closeAll() {
        gates.forEach(ThreadGate::open);
        processes.forEach(Sagas::close);
    }

    /** Opens an engine as another process would. It polls and retries quickly, and its lease does not end. */
    final Sagas process(Saga<?> saga, String... keysAndValues) {
        return process(new DatabaseLink(), saga, keysAndValues);
    }

    final Sagas process(DatabaseLink link, Saga<?> saga, String... keysAndValues) {
        Map<String, String> values = new HashMap<>(Map.of(
                "database", "app:db",
                "poll-interval", "PT0.05S",
                "retry-first", "PT0.02S",
                "retry-max", "PT0.1S",
                "max-attempts", "1000000",
                "lease", "PT1H",
                "call-timeout", "PT1H"));
        values.put("participants." + id, "app:participant");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            values.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        Sagas sagas = connect(source -> open(new Settings("coordkit.sagas.", values)
                .withClients(Map.of("db", link.to(source), "participant", steps))));
        processes.add(sagas);
        return sagas.register(saga);
    }

    /** Opens a process that has none of this test's definitions, so that it sees only what is stored. */
    final Sagas bystander() {
        return process(Saga.named(id + "-other", 1, Codec.text()).then(steps.local("other")));
    }

    /** Returns a definition without steps. */
    final Saga<String> saga(int version) {
        return Saga.named(id, version, Codec.text());
    }

    /** Returns a gate that opens at the end of the test at the latest. */
    final ThreadGate gate() {
        ThreadGate gate = new ThreadGate();
        gates.add(gate);
        return gate;
    }

    /** Returns a gate at which the first attempt of a call waits. */
    final ThreadGate hold(String call) {
        ThreadGate gate = gate();
        steps.first(call, gate::pass);
        return gate;
    }

    final void await(String what, BooleanSupplier condition) {
        Patiently.await(what, patience(), condition);
    }

    final void awaitArrival(ThreadGate gate) {
        await("a call at the gate", gate::isReached);
    }

    final void awaitAttempts(String call, int attempts) {
        await("attempt " + attempts + " of " + call, () -> steps.count(call) >= attempts);
    }

    /** Waits until the saga has finished, and checks how. */
    final SagaStatus awaitEnd(SagaRun run, SagaState expected) throws InterruptedException {
        SagaStatus status = run.await(patience());
        assertThat(status.state()).as("%s after %s", status, steps.calls).isEqualTo(expected);
        assertThat(status.step()).isEmpty();
        assertThat(status.needsAttention()).isFalse();
        return status;
    }

    /** Waits until the saga needs attention, and checks where. */
    final void awaitAttention(SagaRun run, SagaState expected, String step) throws InterruptedException {
        SagaStatus status = run.await(patience());
        assertThat(status.needsAttention()).as("%s needs attention", status).isTrue();
        assertAt(status, expected, step);
    }

    static void assertAt(SagaStatus status, SagaState state, String step) {
        assertThat(status.state()).as("%s", status).isEqualTo(state);
        assertThat(status.step()).hasValue(step);
    }

    /** Gives the engines a moment, and checks that these are all calls so far. */
    final void assertOnlyCalls(String... expected) throws InterruptedException {
        pauseAMoment();
        assertThat(steps.calls).containsExactly(expected);
    }

    static void pauseAMoment() throws InterruptedException {
        Thread.sleep(MOMENT.toMillis());
    }

    static SagaRun find(Sagas sagas, String sagaId) {
        return sagas.find(sagaId).orElseThrow(() -> new AssertionError("Saga " + sagaId + " is not stored"));
    }

    static SagaDetails details(Sagas sagas, String sagaId) {
        return sagas.admin().show(sagaId).orElseThrow(() -> new AssertionError("Saga " + sagaId + " is not stored"));
    }

    /** The calls of local steps whose writes are committed, in any order. */
    final List<String> effects(String sagaId) throws SQLException {
        try (Connection connection = database().getConnection();
                PreparedStatement query =
                        connection.prepareStatement("SELECT effect FROM saga_effect WHERE saga = ?")) {
            query.setString(1, sagaId);
            try (ResultSet rows = query.executeQuery()) {
                List<String> effects = new ArrayList<>();
                while (rows.next()) {
                    effects.add(rows.getString(1));
                }
                return effects;
            }
        }
    }
}
