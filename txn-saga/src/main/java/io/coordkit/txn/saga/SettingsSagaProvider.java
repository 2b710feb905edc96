package io.coordkit.txn.saga;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.internal.ApplicationFramework;
import io.coordkit.internal.DryRun;
import io.coordkit.jdbc.internal.DriverLogin;
import io.coordkit.jdbc.internal.OwnPool;
import io.coordkit.jdbc.internal.UrlSource;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.saga.spi.SagaEndpointProvider;
import io.coordkit.saga.spi.SagaProvider;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.internal.ParticipantProvider;
import io.coordkit.txn.internal.RemoteServices;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import javax.sql.DataSource;

/** Opens sagas from settings. {@link SqlSagas} lists the settings. */
public final class SettingsSagaProvider implements SagaProvider, ParticipantProvider {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

    /** The connections of an own pool in addition to those of local steps. */
    private static final int OTHER_CONNECTIONS = 8;

    /** Called by {@link ServiceLoader}. */
    public SettingsSagaProvider() {}

    @Override
    public Sagas open(Settings settings, CoordObserver observer) {
        return opening(opened -> {
            Optional<Integer> threads = settings.number("threads", 1, 1_000).map(Long::intValue);
            Duration callTimeout = settings.duration("call-timeout").orElse(SqlSagas.DEFAULT_CALL_TIMEOUT);
            SqlSagas.Builder builder = database(
                            settings, threads.orElse(SqlSagas.DEFAULT_THREADS) + OTHER_CONNECTIONS, opened)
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
                Settings participants = settings.below("participants");
                Settings endpoints = settings.below("endpoints");
                for (String name : participants.names()) {
                    builder.participant(
                            name,
                            endpoint(
                                    name,
                                    participants.requireText(name),
                                    RemoteServices.endpoint(name, endpoints),
                                    callTimeout,
                                    opened));
                }
                participants.refuseUnread();
                endpoints.refuseUnread();
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException("coordkit.sagas: " + e.getMessage(), e);
            }
            DryRun.end(settings);
            return builder.open(ApplicationFramework.of(settings), () -> closeAll(opened));
        });
    }

    @Override
    public SagaAdmin openAdmin(Settings settings) {
        return opening(opened -> database(settings, 2, opened).openAdmin(() -> closeAll(opened)));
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
        return builder.open();
    }

    private static <T> T opening(Function<Deque<Runnable>, T> open) {
        Deque<Runnable> opened = new ConcurrentLinkedDeque<>();
        try {
            return open.apply(opened);
        } catch (RuntimeException e) {
            closeAll(opened);
            throw e;
        }
    }

    private static void closeAll(Deque<Runnable> opened) {
        for (Runnable close = opened.poll(); close != null; close = opened.poll()) {
            close.run();
        }
    }

    private static SqlSagas.Builder database(Settings settings, int connections, Deque<Runnable> opened) {
        SqlSagas.Builder builder = SqlSagas.builder(source(settings, connections, opened));
        settings.text("schema").ifPresent(builder::schema);
        return builder;
    }

    private static DataSource source(Settings settings, int connections, Deque<Runnable> opened) {
        String uri = settings.requireText("database");
        Optional<Object> client = settings.client(uri);
        if (client.isPresent() && client.get() instanceof DataSource source) {
            return source;
        }
        if (!uri.startsWith("jdbc:")) {
            throw new ConfigurationException(
                    settings.fullKey("database") + " must be a JDBC URL, or app: with the name of a DataSource");
        }
        OwnPool pool = OwnPool.open(
                new UrlSource(uri, DriverLogin.of(settings, "", uri), CONNECT_TIMEOUT, ANSWER_TIMEOUT),
                "coordkit-sagas",
                connections,
                ANSWER_TIMEOUT,
                SagaStore.DATABASE + " (" + settings.fullKey("database") + " is '" + JdbcUrl.place(uri) + "')");
        opened.push(pool::close);
        return pool;
    }

    private static SagaEndpoint endpoint(
            String name, String address, Settings settings, Duration callTimeout, Deque<Runnable> opened) {
        String what = "participant '" + name + "'";
        Optional<Object> client = settings.client(address);
        if (client.isPresent() && client.get() instanceof SagaEndpoint ofApplication) {
            return ofApplication;
        }
        SagaEndpoint endpoint = client.isPresent()
                ? StoreUri.using(
                        client.get(),
                        what,
                        SagaEndpointProvider.class,
                        provider -> provider.usingForSagas(client.get(), settings, callTimeout),
                        "txn-grpc, txn-http")
                : byUri(what, address, settings, callTimeout);
        opened.push(endpoint::close);
        return endpoint;
    }

    private static SagaEndpoint byUri(String what, String address, Settings settings, Duration callTimeout) {
        StoreUri<SagaEndpointProvider> uri = StoreUri.of(
                "URI of " + what,
                address,
                SagaEndpointProvider.class,
                SagaEndpointProvider::schemes,
                "grpc://payments:7002",
                "txn-grpc, txn-http");
        try {
            return uri.provider().openForSagas(new URI(uri.text()), settings, callTimeout);
        } catch (URISyntaxException e) {
            throw new ConfigurationException(
                    "The URI of " + what + " is malformed: " + e.getReason() + " at index " + e.getIndex());
        }
    }
}
