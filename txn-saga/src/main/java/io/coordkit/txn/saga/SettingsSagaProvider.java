package io.coordkit.txn.saga;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.SagaSetting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.ParticipantProvider;
import io.coordkit.internal.assembly.Peer;
import io.coordkit.internal.assembly.SagaProvider;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.jdbc.internal.source.DatabaseSetting;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.internal.SagaEndpointProvider;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Opens sagas from settings. */
class SettingsSagaProvider implements SagaProvider, ParticipantProvider {
    private static final DatabaseSetting DATABASE =
            new DatabaseSetting("database", SagaStore.DATABASE, "coordkit-sagas", Duration.ofSeconds(60));

    /** The connections of an own pool in addition to those of local steps. */
    private static final int OTHER_CONNECTIONS = 8;

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SettingsSagaProvider {}

    @Override
    public Supplier<Sagas> prepare(
            Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
        Duration callTimeout = SagaSetting.CALL_TIMEOUT.get(settings);
        SqlSagas.Builder builder = database(settings, SagaSetting.THREADS.get(settings) + OTHER_CONNECTIONS, opened)
                .service(ServiceClaims.Service.of(settings, context, SagaSetting.OTHER_SERVICES))
                .observer(observer);
        try {
            Duration first = SagaSetting.RETRY_FIRST.get(settings);
            SagaSetting.THREADS.find(settings).ifPresent(builder::threads);
            builder.callTimeout(callTimeout)
                    .retry(RetrySchedule.DEFAULTS.withWaits(
                            first, SagaSetting.RETRY_MAX.atLeast(first).get(settings)));
            SagaSetting.LEASE.find(settings).ifPresent(builder::lease);
            SagaSetting.POLL_INTERVAL.find(settings).ifPresent(builder::pollInterval);
            SagaSetting.RETENTION.find(settings).ifPresent(builder::retention);
            SagaSetting.MAX_ATTEMPTS.find(settings).ifPresent(builder::maxAttempts);
            SagaSetting.PERMITS.find(settings).ifPresent(builder::permits);
            Peer.forEach(
                    settings,
                    context,
                    "participants",
                    peer -> builder.participant(peer.name(), endpoint(peer, callTimeout, opened)));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("coordkit.sagas: " + e.getMessage(), e);
        }
        return () -> builder.open(context, () -> PartProvider.closeAll(opened));
    }

    @Override
    public boolean takes(ParticipantSteps<?, ?> steps) {
        return steps instanceof ActionSteps;
    }

    @Override
    public <Q, R> GuardedSagaParticipant openParticipant(
            DataSource database,
            ParticipantType<Q, R> type,
            ParticipantSteps<Q, R> steps,
            Settings settings,
            PartContext context,
            Map<String, InquiryEndpoint> logs) {
        ActionSteps<Q, R> code = (ActionSteps<Q, R>) steps;
        GuardedSagaParticipantBuilder builder = new GuardedSagaParticipantBuilder(
                database, new ParticipantLogic<>(type, code.action(), code.compensation()));
        ParticipantSetting.THREADS.find(settings).ifPresent(builder::threads);
        StoreSetting.SCHEMA.find(settings).ifPresent(builder::schema);
        GuardedSagaParticipantBuilder.RETENTION.find(settings).ifPresent(builder::retention);
        return builder.open(context);
    }

    private static SqlSagas.Builder database(Settings settings, int connections, Deque<Runnable> opened) {
        SqlSagas.Builder builder = SqlSagas.builder(
                SagaSetting.DATABASE.open(settings, uri -> DATABASE.open(uri, settings, connections, opened)));
        StoreSetting.SCHEMA.find(settings).ifPresent(builder::schema);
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
