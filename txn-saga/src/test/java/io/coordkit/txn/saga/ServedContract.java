package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.config.Settings;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.internal.SagaEndpointProvider;
import io.coordkit.txn.spi.BranchReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The contract for a participant on H2 behind a server. Its client comes from a provider, as with settings. */
abstract class ServedContract extends GuardedContract {
    static final String SECRET = "the-same-secret-on-both-sides";
    static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final ParticipantType<String, byte[]> STOCK =
            ParticipantType.of("stock", Codec.text(), Codec.bytes());
    private static final SagaStep<String, byte[]> RESERVE = remote("step");

    /** Its input is the name of the step that refuses. */
    private static final Saga<String> ORDER = Saga.named("order", 1, Codec.text())
            .step(RESERVE)
            .pivot(remote("pivot"))
            .then(remote("then"));

    private final List<Runnable> closings = new ArrayList<>();

    private static SagaStep<String, byte[]> remote(String name) {
        return SagaStep.remote(name, STOCK, (step, refusing) -> refusing.equals(name) ? "refuse" : "2 apples");
    }

    /** Starts a server, and returns its URI. */
    abstract URI serve(Map<String, SagaEndpoint> participants) throws IOException;

    final void afterTheTest(Runnable closing) {
        closings.add(closing);
    }

    @AfterEach
    final void closeServers() {
        closings.forEach(Runnable::run);
    }

    private URI served(ParticipantType<String, byte[]> type) {
        SagaEndpoint participant = guarded(type).open();
        afterTheTest(participant::close);
        try {
            return serve(Map.of(type.name(), participant));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected final SagaEndpoint openParticipant(ParticipantType<String, byte[]> type) {
        return client(served(type), SECRET);
    }

    private static SagaEndpoint client(URI uri, String secret) {
        return ServiceLoader.load(SagaEndpointProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.schemes().contains(uri.getScheme()))
                .findFirst()
                .orElseThrow()
                .openForSagas(uri, new Settings("endpoints.", Map.of("secret", secret)), Duration.ofMinutes(1));
    }

    @Test
    final void aWrongSecret_andAnUnknownName_runNothing() throws Exception {
        URI uri = served(ParticipantType.of("other", Codec.text(), Codec.bytes()));
        SagaCall call = SagaCall.of(run, "reserve", "id", "checkout", "other", Instant.now());
        try (SagaEndpoint stranger = client(uri, "another-secret-of-the-tests");
                SagaEndpoint client = client(uri, SECRET)) {
            assertThatThrownBy(() -> get(stranger.act(call))).hasMessageContaining("secret");
            assertRefused(get(client.act(call(run, "reserve"))).reply(), BranchReply.Code.UNKNOWN_PARTICIPANT);
            assertRefused(get(client.forget("stock", List.of(run))), BranchReply.Code.UNKNOWN_PARTICIPANT);
        }
        assertThat(effects(call)).isEmpty();
    }

    private Sagas sagasFromSettings(URI participant, String secret) {
        Coordkit coordkit = Patiently.open(() -> Coordkit.open(CoordkitConfig.fromMap(Map.of(
                        "coordkit.sagas.database",
                        "app:database",
                        "coordkit.sagas.participants.stock",
                        participant.toString(),
                        "coordkit.sagas.endpoints.secret",
                        secret,
                        "coordkit.sagas.call-timeout",
                        "PT1M",
                        "coordkit.sagas.max-attempts",
                        1,
                        "coordkit.sagas.poll-interval",
                        "PT0.1S"))
                .withClients(Map.of("database", database()))));
        closings.add(0, coordkit::close);
        return coordkit.sagas().register(ORDER);
    }

    /** Returns the state of each step at the participant, and whether its row may be deleted some day. */
    private List<String> guardRows(SagaRun saga) {
        try (Connection connection = database().getConnection()) {
            return Statements.on(connection)
                    .list(
                            row -> row.getString(1) + " " + row.getInt(2) + (row.getLong(3) > 0 ? " ended" : ""),
                            "SELECT step, state, ended_ms FROM coordkit_saga_guard WHERE saga_id = ? ORDER BY step",
                            saga.id());
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitRows(SagaRun saga, String... rows) {
        Patiently.await(
                "the rows " + List.of(rows), MAX_WAIT, () -> guardRows(saga).equals(List.of(rows)));
    }

    @Test
    final void sagasFromSettings_callTheParticipant_andReportOnlyTheirEnds() throws Exception {
        Sagas sagas = sagasFromSettings(served(STOCK), SECRET);

        SagaRun stuck = sagas.start(ORDER, run + "-stuck", "then");
        assertThat(stuck.await(MAX_WAIT).needsAttention()).isTrue();
        SagaRun refused = sagas.start(ORDER, run + "-refused", "pivot");
        SagaRun done = sagas.start(ORDER, run + "-done", "none");

        assertThat(refused.await(MAX_WAIT).state()).isEqualTo(SagaState.COMPENSATED);
        assertThat(refused.status().businessCode()).isEqualTo("sold-out");
        assertThat(done.await(MAX_WAIT).state()).isEqualTo(SagaState.COMPLETED);
        assertThat(done.result(RESERVE).orElseThrow()).hasSize(36);
        awaitRows(refused, "pivot 2 ended", "step 3 ended");
        awaitRows(done, "pivot 1 ended", "step 1 ended", "then 1 ended");
        assertThat(guardRows(stuck)).containsExactly("pivot 1", "step 1");

        String revision = sagas.admin().show(stuck.id()).orElseThrow().revision();
        assertThat(sagas.admin().abandon(stuck.id(), revision, "operator", "repaired by hand"))
                .isTrue();
        awaitRows(stuck, "pivot 1 ended", "step 1 ended");
    }

    @Test
    final void aSagaWithAWrongSecret_neitherRunsNorAborts() throws Exception {
        String wrong = "another-secret-of-the-tests";
        Sagas sagas = sagasFromSettings(served(STOCK), wrong);

        SagaRun saga = sagas.start(ORDER, run, "none");

        assertThat(saga.await(MAX_WAIT).needsAttention()).isTrue();
        assertThat(saga.status().state()).isEqualTo(SagaState.RUNNING);
        assertThat(sagas.admin().show(run).orElseThrow().lastError())
                .contains("secret")
                .doesNotContain(wrong);
        assertThat(guardRows(saga)).isEmpty();
    }

    @Test
    final void aRepeat_arrivesAsOne() throws Exception {
        List<Boolean> seen = new CopyOnWriteArrayList<>();
        URI uri = serve(Map.of("stock", new ScriptedParticipant((call, acts) -> {
            seen.add(call.isRepeat());
            return ScriptedParticipant.done();
        })));
        try (SagaEndpoint client = client(uri, SECRET)) {
            get(client.act(call(run, "reserve")));
            get(client.compensate(call(run, "reserve").withRepeat(true)));
        }
        assertThat(seen).containsExactly(false, true);
    }
}
