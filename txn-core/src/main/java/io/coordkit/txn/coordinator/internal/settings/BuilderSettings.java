package io.coordkit.txn.coordinator.internal.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.Peer;
import io.coordkit.jdbc.internal.source.DatabaseSetting;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.coordinator.CoordinatorBuilder;
import io.coordkit.txn.coordinator.internal.CoordinatorThreads;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.internal.BranchEndpointProvider;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnLog;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Reads the settings that all kinds of coordinators have. */
public final class BuilderSettings {

    /**
     * The maximum wait for an answer of the transaction log's database. It is much longer than a statement takes,
     * because a decision without an answer has an unknown outcome.
     */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private static final DatabaseSetting LOG =
            new DatabaseSetting("log", "The database of the transaction log", "coordkit-txn-log", ANSWER_TIMEOUT);

    private BuilderSettings() {}

    /**
     * Configures the builder from the settings. Opens the transaction log and the endpoints of participants. They are
     * closed together with the coordinator.
     *
     * @param prefix the prefix of the settings' names, for messages
     * @param opened gets a task for each opened object, which closes that object
     * @param owner gets the service to which the log must belong, if there is one
     */
    public static <B extends CoordinatorBuilder<B>> void apply(
            B builder,
            String prefix,
            Settings settings,
            PartContext context,
            CoordObserver observer,
            Deque<Runnable> opened,
            Consumer<String> owner) {
        builder.observer(observer);
        Duration first = TccSetting.RETRY_FIRST.get(settings);
        builder.retry(RetrySchedule.DEFAULTS.withWaits(
                first, TccSetting.RETRY_MAX.atLeast(first).get(settings)));
        TccSetting.CALL_TIMEOUT.find(settings).ifPresent(builder::callTimeout);
        TccSetting.LOG_TIMEOUT.find(settings).ifPresent(builder::logTimeout);
        TccSetting.OWN_WRITES_AS_CALLER.find(settings).ifPresent(builder::ownWritesAsCaller);
        TccSetting.AWAIT_PHASE2.find(settings).ifPresent(builder::awaitPhase2);
        TccSetting.HOME.find(settings).ifPresent(builder::home);
        TccSetting.NAME.find(settings).ifPresent(builder::name);
        TccSetting.REPLACES.find(settings).ifPresent(builder::replaces);
        TccSetting.LEASE.find(settings).ifPresent(builder::lease);
        TccSetting.RETENTION.find(settings).ifPresent(builder::retention);
        TccSetting.MAX_ATTEMPTS.find(settings).ifPresent(builder::maxAttempts);
        TccSetting.PERMITS.find(settings).ifPresent(builder::permits);
        Peer.forEach(
                settings,
                context,
                "participants",
                peer -> builder.participant(
                        peer.name(), endpoint(peer, TccSetting.CALL_TIMEOUT.get(settings), opened)));
        Supplier<TxnLog> opener = log(prefix, settings, context, opened);
        if (!context.isCheck()) {
            TxnLog log = opener.get();
            opened.push(log::close);
            builder.log(log).afterClose(() -> PartProvider.closeAll(opened));
            if (log instanceof TransactionalLog) { // only one process can open a log in files
                new PartSettings(context.service()).ownerOfLog(context.part()).ifPresent(owner);
            }
        }
    }

    private static Supplier<TxnLog> log(String prefix, Settings settings, PartContext context, Deque<Runnable> opened) {
        Setting<String> address = TccSetting.LOG.orAlias(settings, TccSetting.JDBC_URL);
        String uri = address.get(settings);
        if (uri.startsWith("jdbc:") || address.open(settings, settings::client).isPresent()) {
            DataSource source = LOG.open(uri, settings, CoordinatorThreads.LOG_CONNECTIONS, opened);
            Optional<String> schema = StoreSetting.SCHEMA.find(settings);
            return () -> SqlTxnLog.open(source, schema, context);
        }
        URI directory = uri(uri, prefix + "." + address.name());
        return () -> {
            TxnLog files = address.open(settings, any -> FileTxnLog.open(directory));
            context.orNamed(prefix).usesStore(uri, settings, "");
            return files;
        };
    }

    private static BranchEndpoint endpoint(Peer peer, Duration timeout, Deque<Runnable> opened) {
        if (peer.client() instanceof BranchEndpoint ofApplication) {
            return ofApplication;
        }
        BranchEndpoint endpoint = peer.connect(
                "participant",
                BranchEndpointProvider.class,
                BranchEndpointProvider::schemes,
                (provider, uri) -> provider.open(uri, peer.settings(), timeout),
                (provider, client) -> provider.using(client, peer.settings(), timeout));
        opened.push(endpoint::close);
        return endpoint;
    }

    private static URI uri(String text, String whose) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw new ConfigurationException(
                    whose + " has a malformed URI: " + e.getReason() + " at index " + e.getIndex());
        }
    }
}
