package io.coordkit.txn.outbox;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.OutboxSetting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.assembly.OutboxProvider;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.Peer;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.jdbc.internal.source.DatabaseSetting;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.outbox.spi.DestinationProvider;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Creates an outbox from settings. */
class SettingsOutboxProvider implements OutboxProvider {
    private static final DatabaseSetting DATABASE =
            new DatabaseSetting("database", SqlOutbox.DATABASE, "coordkit-outbox", Duration.ofSeconds(30));
    private static final int CONNECTIONS = 10;

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SettingsOutboxProvider {}

    @Override
    public Supplier<Outbox> prepare(
            Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
        try {
            Duration callTimeout = OutboxSetting.CALL_TIMEOUT.get(settings);
            SqlOutbox.Builder builder = SqlOutbox.builder(OutboxSetting.DATABASE.open(
                            settings, uri -> DATABASE.open(uri, settings, CONNECTIONS, opened)))
                    .service(ServiceClaims.Service.of(settings, context, OutboxSetting.OTHER_SERVICES))
                    .observer(observer)
                    .callTimeout(callTimeout);
            StoreSetting.SCHEMA.find(settings).ifPresent(builder::schema);
            OutboxSetting.POLL_INTERVAL.find(settings).ifPresent(builder::pollInterval);
            OutboxSetting.LEASE.find(settings).ifPresent(builder::lease);
            OutboxSetting.RETRY_FIRST.find(settings).ifPresent(builder::retryFirst);
            OutboxSetting.RETRY_MAX.find(settings).ifPresent(builder::retryMax);
            OutboxSetting.INBOX_RETENTION.find(settings).ifPresent(builder::inboxRetention);
            OutboxSetting.CONCURRENCY.find(settings).ifPresent(builder::concurrency);
            Map<String, Destination> destinations = new TreeMap<>();
            Peer.forEach(
                    settings,
                    context,
                    "destinations",
                    peer -> destinations.put(
                            MessageLimits.name("destination", peer.name()),
                            destination(peer, context, callTimeout, opened)));
            settings.refuseUnread();
            return () -> deliverTo(builder.open(context, () -> PartProvider.closeAll(opened)), destinations);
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

    private static Destination destination(Peer peer, PartContext context, Duration timeout, Deque<Runnable> opened) {
        if (peer.client() instanceof Destination ofApplication) {
            return ofApplication;
        }
        DestinationProvider.Remote remote = peer.connect(
                "destination",
                DestinationProvider.class,
                DestinationProvider::schemes,
                (provider, uri) -> context.inform(provider).open(uri, peer.settings(), timeout),
                (provider, client) -> provider.using(client, peer.settings(), timeout));
        opened.push(remote::close);
        return remote;
    }
}
