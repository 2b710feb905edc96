package io.coordkit.txn.saga;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.SagaSetting;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.Peer;
import io.coordkit.jdbc.internal.DatabaseSetting;
import io.coordkit.jdbc.internal.ServiceClaims;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.saga.spi.SagaEndpointProvider;
import io.coordkit.saga.spi.SagaProvider;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.internal.ParticipantProvider;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Opens sagas from settings. {@link SqlSagas} lists the settings. */
public final class SettingsSagaProvider implements SagaProvider, ParticipantProvider, PartProvider<Sagas> {
    private static final DatabaseSetting DATABASE =
            new DatabaseSetting("database", SagaStore.DATABASE, "coordkit-sagas", Duration.ofSeconds(60));

    /** The connections of an own pool in addition to those of local steps. */
    private static final int OTHER_CONNECTIONS = 8;

    /** Called by {@link ServiceLoader}. */
    public SettingsSagaProvider() {}

    @Override
    public Sagas open(Settings settings, CoordObserver observer) {
        return PartProvider.open(this, settings, observer);
    }

    /** Internal: applications should not call this method. */
    @Override
    public Supplier<Sagas> prepare(Settings settings, CoordObserver observer, Deque<Runnable> opened) {
        Optional<Integer> threads = settings.number("threads", 1, 1_000).map(Long::intValue);
        Duration callTimeout = settings.duration("call-timeout").orElse(SqlSagas.DEFAULT_CALL_TIMEOUT);
        SqlSagas.Builder builder = database(
                        settings, threads.orElse(SqlSagas.DEFAULT_THREADS) + OTHER_CONNECTIONS, opened)
                .service(ServiceClaims.Service.of(settings, SagaSetting.OTHER_SERVICES))
                .observer(observer);
        try {
            RetrySchedule retry = SqlSagas.DEFAULT_RETRY;
            threads.ifPresent(builder::threads);
            builder.callTimeout(callTimeout)
                    .retry(retry.withWaits(
                            settings.duration("retry-first").orElse(retry.first()),
                            settings.duration("retry-max").orElse(retry.max())));
            settings.duration("lease").ifPresent(builder::lease);
            settings.duration("poll-interval").ifPresent(builder::pollInterval);
            settings.duration("retention").ifPresent(builder::retention);
            settings.integer("max-attempts").ifPresent(builder::maxAttempts);
            settings.integer("permits").ifPresent(builder::permits);
            Peer.forEach(
                    settings,
                    "participants",
                    peer -> builder.participant(peer.name(), endpoint(peer, callTimeout, opened)));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("coordkit.sagas: " + e.getMessage(), e);
        }
        return () -> builder.open(settings.context(), () -> PartProvider.closeAll(opened));
    }

    @Override
    public SagaAdmin openAdmin(Settings settings) {
        Deque<Runnable> opened = new ConcurrentLinkedDeque<>();
        return PartProvider.orClose(
                opened, () -> database(settings, 2, opened).openAdmin(() -> PartProvider.closeAll(opened)));
    }

    /** Internal: applications should not call this method. */
    @Override
    public boolean takes(ParticipantSteps<?, ?> steps) {
        return steps instanceof ActionSteps;
    }

    /** Internal: applications should not call this method. */
    @Override
    public <Q, R> GuardedSagaParticipant openParticipant(
            DataSource database,
            ParticipantType<Q, R> type,
            ParticipantSteps<Q, R> steps,
            Settings settings,
            Map<String, InquiryEndpoint> logs) {
        ActionSteps<Q, R> code = (ActionSteps<Q, R>) steps;
        GuardedSagaParticipantBuilder builder = new GuardedSagaParticipantBuilder(
                database, new ParticipantLogic<>(type, code.action(), code.compensation()));
        settings.number("threads", 1, Integer.MAX_VALUE).map(Long::intValue).ifPresent(builder::threads);
        settings.text("schema").ifPresent(builder::schema);
        try {
            settings.duration("retention").ifPresent(builder::retention);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(settings.fullKey(String.valueOf(e.getMessage())), e);
        }
        return builder.open(settings.context());
    }

    private static SqlSagas.Builder database(Settings settings, int connections, Deque<Runnable> opened) {
        SqlSagas.Builder builder =
                SqlSagas.builder(DATABASE.open(settings.requireText("database"), settings, connections, opened));
        settings.text("schema").ifPresent(builder::schema);
        return builder;
    }

    private static SagaEndpoint endpoint(Peer peer, Duration timeout, Deque<Runnable> opened) {
        if (peer.client() instanceof SagaEndpoint ofApplication) {
            return ofApplication;
        }
        SagaEndpoint endpoint = peer.connect(
                "participant",
                SagaEndpointProvider.class,
                SagaEndpointProvider::schemes,
                (provider, uri) -> provider.openForSagas(uri, peer.settings(), timeout),
                (provider, client) -> provider.usingForSagas(client, peer.settings(), timeout));
        opened.push(endpoint::close);
        return endpoint;
    }
}
