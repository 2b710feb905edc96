package io.coordkit.txn.coordinator;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.Peer;
import io.coordkit.jdbc.internal.DatabaseSetting;
import io.coordkit.observe.CoordObserver;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchEndpointProvider;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnLog;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Internal: reads the settings that all kinds of coordinators have. {@code TccCoordinator} and
 * {@code TwoPhaseCoordinator} list them.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class CoordinatorSettings {

    /**
     * The maximum wait for an answer of the transaction log's database. It is much longer than a statement takes,
     * because a decision without an answer has an unknown outcome.
     */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private static final DatabaseSetting LOG =
            new DatabaseSetting("log", "The database of the transaction log", "coordkit-txn-log", ANSWER_TIMEOUT);

    private CoordinatorSettings() {}

    /**
     * Configures the builder from the settings. Opens the transaction log and the endpoints of participants. They are
     * closed together with the coordinator.
     *
     * @param prefix the prefix of the settings' names, for messages
     * @param opened gets a task for each opened object, which closes that object
     */
    public static <B extends CoordinatorBuilder<B>> void apply(
            B builder, String prefix, Settings settings, CoordObserver observer, Deque<Runnable> opened) {
        builder.observer(observer);
        try {
            RetrySchedule retry = RetrySchedule.DEFAULTS;
            builder.retry(retry.withWaits(
                    settings.duration("retry-first").orElse(retry.first()),
                    settings.duration("retry-max").orElse(retry.max())));
            settings.duration("call-timeout").ifPresent(builder::callTimeout);
            settings.duration("log-timeout").ifPresent(builder::logTimeout);
            settings.text("home").ifPresent(builder::home);
            settings.text("name").ifPresent(builder::name);
            settings.text("replaces").ifPresent(builder::replaces);
            settings.duration("lease").ifPresent(builder::lease);
            settings.duration("retention").ifPresent(builder::retention);
            settings.integer("max-attempts").ifPresent(builder::maxAttempts);
            settings.integer("permits").ifPresent(builder::permits);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(prefix + ": " + e.getMessage(), e);
        }
        Peer.forEach(
                settings,
                "participants",
                peer -> builder.participant(peer.name(), endpoint(peer, builder.callTimeout(), opened)));
        Supplier<TxnLog> opener = log(prefix, settings, opened);
        PartContext context = settings.context();
        if (!context.isCheck()) {
            TxnLog log = opener.get();
            opened.push(log::close);
            builder.log(log).afterClose(() -> closeAll(opened));
            if (log instanceof TransactionalLog) { // only one process can open a log in files
                new PartSettings(context.service()).ownerOfLog(context.part()).ifPresent(builder::owner);
            }
        }
    }

    private static Supplier<TxnLog> log(String prefix, Settings settings, Deque<Runnable> opened) {
        String uri = settings.text("log").orElseGet(() -> settings.requireText("jdbc-url"));
        if (uri.startsWith("jdbc:") || settings.client(uri).isPresent()) {
            DataSource source = LOG.open(uri, settings, CoordinatorThreads.LOG_CONNECTIONS, opened);
            Optional<String> schema = settings.text("schema");
            return () -> SqlTxnLog.open(source, schema, settings.context());
        }
        URI directory = uri(uri, prefix + ".log");
        return () -> {
            TxnLog files = FileTxnLog.open(directory);
            settings.context().orNamed(prefix).usesStore(uri, settings, "");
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
            throw new ConfigurationException(whose + " has a malformed URI '" + JdbcUrl.place(text) + "': "
                    + e.getReason() + " at index " + e.getIndex());
        }
    }

    /** Runs the tasks that close what was opened. The object that was opened last is closed first. */
    public static void closeAll(Deque<Runnable> opened) {
        PartProvider.closeAll(opened);
    }
}
