package io.coordkit.txn.outbox;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.internal.ApplicationFramework;
import io.coordkit.internal.DryRun;
import io.coordkit.internal.ModuleVersions;
import io.coordkit.internal.ServiceFiles;
import io.coordkit.jdbc.internal.DriverLogin;
import io.coordkit.jdbc.internal.OwnPool;
import io.coordkit.jdbc.internal.UrlSource;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.outbox.spi.DestinationProvider;
import io.coordkit.outbox.spi.OutboxProvider;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.internal.RemoteServices;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import javax.sql.DataSource;

/** Creates an outbox from settings. {@link SqlOutbox} lists the settings. */
public final class SettingsOutboxProvider implements OutboxProvider {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);
    private static final int CONNECTIONS = 10;

    /** Called by {@link ServiceLoader}. */
    public SettingsOutboxProvider() {}

    @Override
    public Outbox open(Settings settings, CoordObserver observer) {
        Deque<Runnable> opened = new ArrayDeque<>();
        Runnable closeAll = () -> {
            while (!opened.isEmpty()) {
                opened.pop().run();
            }
        };
        try {
            Duration callTimeout = settings.duration("call-timeout").orElse(SqlOutbox.Builder.CALL_TIMEOUT);
            SqlOutbox.Builder builder = SqlOutbox.builder(database(settings, opened))
                    .observer(observer)
                    .callTimeout(callTimeout);
            settings.text("schema").ifPresent(builder::schema);
            settings.duration("poll-interval").ifPresent(builder::pollInterval);
            settings.duration("lease").ifPresent(builder::lease);
            settings.duration("retry-first").ifPresent(builder::retryFirst);
            settings.duration("retry-max").ifPresent(builder::retryMax);
            settings.duration("inbox-retention").ifPresent(builder::inboxRetention);
            settings.integer("concurrency").ifPresent(builder::concurrency);
            Map<String, Destination> destinations = destinations(settings, callTimeout, opened);
            settings.refuseUnread();
            DryRun.end(settings);
            Outbox outbox = builder.open(ApplicationFramework.of(settings), closeAll);
            try {
                destinations.forEach(outbox::deliverTo);
            } catch (RuntimeException e) {
                outbox.close();
                throw e;
            }
            return outbox;
        } catch (RuntimeException e) {
            closeAll.run();
            throw e instanceof IllegalArgumentException
                    ? new ConfigurationException("coordkit.outbox: " + e.getMessage(), e)
                    : e;
        }
    }

    private static DataSource database(Settings settings, Deque<Runnable> opened) {
        String address = settings.requireText("database");
        Optional<Object> client = settings.client(address);
        if (client.isPresent() && client.get() instanceof DataSource source) {
            return source;
        }
        String setting = settings.fullKey("database") + " is '" + JdbcUrl.place(address) + "'";
        if (!address.startsWith("jdbc:")) {
            throw new ConfigurationException(
                    setting + ", but must be a JDBC URL, or app: and the name of a DataSource");
        }
        OwnPool pool = OwnPool.open(
                new UrlSource(address, DriverLogin.of(settings, "", address), CONNECT_TIMEOUT, ANSWER_TIMEOUT),
                "coordkit-outbox",
                CONNECTIONS,
                ANSWER_TIMEOUT,
                SqlOutbox.DATABASE + " (" + setting + ")");
        opened.push(pool::close);
        return pool;
    }

    private static Map<String, Destination> destinations(Settings all, Duration callTimeout, Deque<Runnable> opened) {
        Settings addresses = all.below("destinations");
        Settings endpoints = all.below("endpoints");
        Map<String, Destination> destinations = new TreeMap<>();
        for (String name : addresses.names()) {
            String address = addresses.requireText(MessageLimits.name("destination", name));
            Optional<Object> client = addresses.client(address);
            if (client.isPresent() && client.get() instanceof Destination function) {
                destinations.put(name, function);
                continue;
            }
            String what = "destination '" + name + "'";
            DestinationProvider.Remote remote = client.isPresent()
                    ? StoreUri.using(
                            client.get(),
                            what,
                            DestinationProvider.class,
                            provider -> provider.using(client.get(), endpoints, callTimeout),
                            "txn-grpc")
                    : remote(what, address, RemoteServices.endpoint(name, endpoints), callTimeout);
            opened.push(remote::close);
            destinations.put(name, remote);
        }
        addresses.refuseUnread();
        endpoints.refuseUnread();
        return destinations;
    }

    private static DestinationProvider.Remote remote(String what, String address, Settings endpoints, Duration limit) {
        URI uri;
        try {
            uri = new URI(address);
        } catch (URISyntaxException e) {
            throw new ConfigurationException(
                    what + " has a malformed URI '" + JdbcUrl.place(address) + "': " + e.getReason());
        }
        String scheme = Objects.requireNonNullElse(uri.getScheme(), "");
        return ServiceLoader.load(DestinationProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.schemes().contains(scheme))
                .findFirst()
                .orElseThrow(() -> ServiceFiles.notFound(
                        DestinationProvider.class,
                        "No module on the class path reaches " + what + " by the scheme '" + scheme + "'; for grpc "
                                + ModuleVersions.add("txn-grpc") + ", for http " + ModuleVersions.add("txn-http")
                                + ", for kafka "
                                + ModuleVersions.add("coord-kafka")))
                .open(uri, endpoints, limit);
    }
}
