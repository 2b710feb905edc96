package io.coordkit.txn.outbox;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.OutboxSetting;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.Peer;
import io.coordkit.jdbc.internal.DatabaseSetting;
import io.coordkit.jdbc.internal.ServiceClaims;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.outbox.spi.DestinationProvider;
import io.coordkit.outbox.spi.OutboxProvider;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Creates an outbox from settings. {@link SqlOutbox} lists the settings. */
public final class SettingsOutboxProvider implements OutboxProvider, PartProvider<Outbox> {
    private static final DatabaseSetting DATABASE =
            new DatabaseSetting("database", SqlOutbox.DATABASE, "coordkit-outbox", Duration.ofSeconds(30));
    private static final int CONNECTIONS = 10;

    /** Called by {@link ServiceLoader}. */
    public SettingsOutboxProvider() {}

    @Override
    public Outbox open(Settings settings, CoordObserver observer) {
        return PartProvider.open(this, settings, observer);
    }

    /** Internal: applications should not call this method. */
    @Override
    public Supplier<Outbox> prepare(Settings settings, CoordObserver observer, Deque<Runnable> opened) {
        try {
            Duration callTimeout = settings.duration("call-timeout").orElse(SqlOutbox.Builder.CALL_TIMEOUT);
            SqlOutbox.Builder builder = SqlOutbox.builder(
                            DATABASE.open(settings.requireText("database"), settings, CONNECTIONS, opened))
                    .service(ServiceClaims.Service.of(settings, OutboxSetting.OTHER_SERVICES))
                    .observer(observer)
                    .callTimeout(callTimeout);
            settings.text("schema").ifPresent(builder::schema);
            settings.duration("poll-interval").ifPresent(builder::pollInterval);
            settings.duration("lease").ifPresent(builder::lease);
            settings.duration("retry-first").ifPresent(builder::retryFirst);
            settings.duration("retry-max").ifPresent(builder::retryMax);
            settings.duration("inbox-retention").ifPresent(builder::inboxRetention);
            settings.integer("concurrency").ifPresent(builder::concurrency);
            Map<String, Destination> destinations = new TreeMap<>();
            Peer.forEach(
                    settings,
                    "destinations",
                    peer -> destinations.put(
                            MessageLimits.name("destination", peer.name()), destination(peer, callTimeout, opened)));
            settings.refuseUnread();
            return () -> deliverTo(builder.open(settings.context(), () -> PartProvider.closeAll(opened)), destinations);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("coordkit.outbox: " + e.getMessage(), e);
        }
    }

    private static Outbox deliverTo(Outbox outbox, Map<String, Destination> destinations) {
        try {
            destinations.forEach(outbox::deliverTo);
            return outbox;
        } catch (Throwable e) {
            outbox.close();
            throw e;
        }
    }

    private static Destination destination(Peer peer, Duration timeout, Deque<Runnable> opened) {
        if (peer.client() instanceof Destination ofApplication) {
            return ofApplication;
        }
        DestinationProvider.Remote remote = peer.connect(
                "destination",
                DestinationProvider.class,
                DestinationProvider::schemes,
                (provider, uri) -> provider.open(uri, peer.settings(), timeout),
                (provider, client) -> provider.using(client, peer.settings(), timeout));
        opened.push(remote::close);
        return remote;
    }
}
