package io.coordkit.txn.coordinator;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.internal.DryRun;
import io.coordkit.internal.HiddenClients;
import io.coordkit.internal.ModuleVersions;
import io.coordkit.internal.ServiceFiles;
import io.coordkit.internal.Stores;
import io.coordkit.jdbc.internal.DriverLogin;
import io.coordkit.jdbc.internal.OwnPool;
import io.coordkit.jdbc.internal.UrlSource;
import io.coordkit.observe.CoordObserver;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.internal.RemoteServices;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchEndpointProvider;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnLog;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;

/**
 * Internal: reads the settings that all kinds of coordinators have. {@code TccCoordinator} and
 * {@code TwoPhaseCoordinator} list them.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class CoordinatorSettings {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /**
     * The maximum wait for an answer of the transaction log's database. It is much longer than a statement takes,
     * because a decision without an answer has an unknown outcome.
     */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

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
        Settings participants = settings.below("participants");
        Settings endpoints = settings.below("endpoints");
        for (String name : participants.names()) {
            BranchEndpoint endpoint = endpoint(
                    name,
                    participants.requireText(name),
                    RemoteServices.endpoint(name, endpoints),
                    builder.callTimeout());
            opened.push(endpoint::close);
            builder.participant(name, endpoint);
        }
        participants.refuseUnread();
        endpoints.refuseUnread();
        builder.log(log(prefix, settings, opened)).afterClose(() -> closeAll(opened));
    }

    private static TxnLog log(String prefix, Settings settings, Deque<Runnable> opened) {
        String uri = settings.text("log").orElseGet(() -> settings.requireText("jdbc-url"));
        Optional<Object> client = settings.client(uri);
        if (client.isPresent()) {
            if (client.get() instanceof DataSource dataSource) {
                return sqlLog(dataSource, settings);
            }
            throw new ConfigurationException(
                    prefix + ".log is '" + uri + "', but a transaction log needs a DataSource, and" + " this is a "
                            + client.get().getClass().getName());
        }
        if (uri.startsWith("jdbc:")) {
            OwnPool pool = OwnPool.open(
                    new UrlSource(uri, DriverLogin.of(settings, "", uri), CONNECT_TIMEOUT, ANSWER_TIMEOUT),
                    "coordkit-txn-log",
                    CoordinatorThreads.LOG_CONNECTIONS,
                    ANSWER_TIMEOUT,
                    "The database of the transaction log (" + prefix + ".log is '" + JdbcUrl.place(uri) + "')");
            opened.push(pool::close);
            return sqlLog(pool, settings);
        }
        URI directory = uri(uri, prefix + ".log");
        DryRun.end(settings);
        TxnLog files = Stores.opening(prefix).open(uri, settings, "", () -> FileTxnLog.open(directory));
        opened.push(files::close);
        return files;
    }

    private static TxnLog sqlLog(DataSource source, Settings settings) {
        Optional<String> schema = settings.text("schema");
        DryRun.end(settings);
        TxnLog log = schema.map(name -> SqlTxnLog.using(source, name)).orElseGet(() -> SqlTxnLog.using(source));
        HiddenClients.find(settings, HiddenClients.SERVICE, String.class)
                .ifPresent(service -> LogOwner.require(log, service));
        return log;
    }

    private static BranchEndpoint endpoint(String name, String address, Settings settings, Duration callTimeout) {
        Optional<Object> client = settings.client(address);
        if (client.isPresent()) {
            return client.get() instanceof BranchEndpoint local
                    ? new KeptOpen(local)
                    : StoreUri.using(
                            client.get(),
                            "participant '" + name + "'",
                            BranchEndpointProvider.class,
                            provider -> provider.using(client.get(), settings, callTimeout),
                            "txn-grpc");
        }
        URI uri = uri(address, "participant '" + name + "'");
        return ServiceLoader.load(BranchEndpointProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider ->
                        uri.getScheme() != null && provider.schemes().contains(uri.getScheme()))
                .findFirst()
                .orElseThrow(() -> ServiceFiles.notFound(
                        BranchEndpointProvider.class,
                        "No module on the class path reaches participant '" + name + "' by the scheme '"
                                + uri.getScheme() + "'; for grpc " + ModuleVersions.add("txn-grpc") + ", for http "
                                + ModuleVersions.add("txn-http")))
                .open(uri, settings, callTimeout);
    }

    /** An endpoint without its close method, because it belongs to the application. */
    private record KeptOpen(BranchEndpoint endpoint) implements BranchEndpoint, BranchAdmins {
        @Override
        public List<BranchAdmin> branchAdmins() {
            return BranchAdmins.of(List.of(endpoint));
        }

        @Override
        public CompletionStage<BranchReply> call(BranchCall call) {
            return endpoint.call(call);
        }

        @Override
        public CompletionStage<TryReply> tryForResult(BranchCall call) {
            return endpoint.tryForResult(call);
        }

        @Override
        public boolean mayBlock() {
            return endpoint.mayBlock();
        }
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
        while (!opened.isEmpty()) {
            opened.pop().run();
        }
    }
}
