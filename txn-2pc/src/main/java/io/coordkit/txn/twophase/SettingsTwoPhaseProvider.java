package io.coordkit.txn.twophase;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.config.internal.TwoPhaseSetting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.assembly.TwoPhaseProvider;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.WatchedSource;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.WrappedUrls;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.EmbeddedFiles;
import io.coordkit.jdbc.internal.xa.FreshXaSource;
import io.coordkit.jdbc.internal.xa.HikariSettings;
import io.coordkit.observe.CoordObserver;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.XaAccess;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/**
 * Opens a {@link TwoPhaseCoordinator} from the application's settings. The coordinator opens its transaction log
 * itself, and closes it at the end.
 */
class SettingsTwoPhaseProvider implements TwoPhaseProvider {
    private static final String PREFIX = "coordkit.two-phase";
    private static final int MOST_CONNECTIONS = 1000;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SettingsTwoPhaseProvider {}

    @Override
    public Supplier<TwoPhase> prepare(
            Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
        TwoPhaseCoordinator.Builder builder = TwoPhaseCoordinator.builder();
        try {
            TwoPhaseSetting.SCAN_EVERY.find(settings).ifPresent(builder::scanEvery);
            TwoPhaseSetting.ONE_PHASE.find(settings).filter(wanted -> wanted).ifPresent(wanted -> builder.onePhase());
            if (TwoPhaseSetting.LAZY_BEGIN.get(settings)) {
                builder.lazyBegin();
            }
            builder.lastResource(TwoPhaseSetting.LAST_RESOURCE.get(settings));
            builder.lastResourceOnMySql(TwoPhaseSetting.LAST_RESOURCE_ON_MYSQL.get(settings));
            builder.keepLocks(TwoPhaseSetting.KEEP_LOCKS.get(settings));
            Optional<String> schema = StoreSetting.SCHEMA.find(settings);
            Settings databases = settings.below("databases");
            Set<String> names = new TreeSet<>(databases.names());
            names.addAll(context.service().xaDatabases.keySet());
            for (String name : names) {
                Settings own = databases.below(name);
                XaDatabase database = database(name, own, context, url -> url);
                TwoPhaseSetting.SCHEMA
                        .find(own)
                        .or(() -> schema)
                        .ifPresentOrElse(
                                chosen -> builder.database(database, chosen), () -> builder.database(database));
                own.refuseUnread();
            }
            databases.refuseUnread();
            builder.configure(PREFIX, settings, context, observer, opened);
            TccSetting.NAME.find(settings).ifPresent(name -> builder.name(apartFromTcc(name, context)));
            return () -> builder.open(context);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(PREFIX + ": " + e.getMessage(), e);
        }
    }

    /** Both coordinators may have the name of their pod. On one log, the second one would then replace the first. */
    private static String apartFromTcc(String name, PartContext context) {
        boolean isTaken =
                new PartSettings(context.service()).of("tcc").text("name").equals(Optional.of(name));
        return isTaken ? BranchXid.fittingName("", name + "+xa") : name;
    }

    @Override
    public XaAccess access(Settings settings, LogAccess log) {
        PartContext context = PartContext.inspecting("two-phase");
        Settings all = settings.below("databases");
        List<DetachedDatabases.Database> databases = new ArrayList<>();
        for (String name : all.names()) {
            Settings own = all.below(name);
            databases.add(new DetachedDatabases.Database(
                    database(name, own, context, url -> EmbeddedFiles.existing(url, false)),
                    database(name, own, context, url -> EmbeddedFiles.existing(url, true)),
                    TwoPhaseSetting.SCHEMA.find(own).or(() -> StoreSetting.SCHEMA.find(settings))));
        }
        return new DetachedDatabases(databases, TccSetting.HOME.get(settings), TccSetting.REPLACES.find(settings), log);
    }

    private static XaDatabase database(
            String name, Settings settings, PartContext context, UnaryOperator<String> address) {

        Duration answerTimeout = TwoPhaseSetting.ANSWER_TIMEOUT.get(settings);
        ServiceDescription service = context.service();
        XADataSource source = service.xaDatabases.get(name);
        if (source == null) {
            source = TwoPhaseSetting.JDBC_URL.open(
                    settings, url -> source(name, address.apply(url), answerTimeout, settings, context));
        } else {
            new PartSettings(service).refuseIfSet("two-phase.databases." + name + ".jdbc-url");
        }
        XaDatabase database = XaDatabase.of(name, source)
                .withAnswerTimeout(answerTimeout)
                .withIdleTimeout(TwoPhaseSetting.IDLE_TIMEOUT.get(settings));
        Optional<HikariSettings> pool = FreshXaSource.poolOf(source);
        int usual = Math.clamp(pool.map(HikariSettings::size).orElse(0), database.maxConnections(), MOST_CONNECTIONS);
        return database.withMaxConnections(
                        TwoPhaseSetting.MAX_CONNECTIONS.find(settings).orElse(usual))
                .withPatience(pool.map(HikariSettings::patience)
                        .map(wait -> Collections.min(List.of(wait, Duration.ofHours(1))))
                        .orElse(database.patience()));
    }

    private static XADataSource source(
            String name, String url, Duration answerTimeout, Settings settings, PartContext context) {
        Optional<Object> client = settings.client(url);
        if (client.isEmpty()) {
            WrappedUrls.requireWellFormed(url);
            String bounded = JdbcUrl.bounded(url, CONNECT_TIMEOUT, answerTimeout);
            DriverLogin login = DriverLogin.of(settings, "", url);
            XADataSource fresh = new FreshXaSource(() -> source(name, bounded, login), null);
            try {
                XADataSource checked = source(name, bounded, login);
                return login.rotates() ? fresh : checked;
            } catch (ConfigurationException e) {
                if (e.getCause() instanceof ClassNotFoundException && context.isReadOnly()) {
                    return fresh; // a tool needs the driver only when it asks this database
                }
                throw e;
            }
        }
        Object given = client.get() instanceof DataSource bean
                ? JoiningSource.behind(bean).map(JoiningSource::pool).orElse(WatchedSource.bare(bean))
                : client.get();
        if (given instanceof XADataSource own) {
            return own;
        }
        HikariSettings pool = (given instanceof DataSource plain
                        ? HikariSettings.of(plain)
                        : Optional.<HikariSettings>empty())
                .orElseThrow(() -> new ConfigurationException(PREFIX + ".databases." + name + ".jdbc-url is '"
                        + LogText.excerpt(url) + "', but two-phase commit needs a HikariDataSource with a URL, or an"
                        + " XADataSource. This is a " + given.getClass().getName() + ". Write the database's URL"
                        + " instead, and wrap the bean with XaDatabase.joining"));
        Supplier<XADataSource> sources =
                () -> source(name, JdbcUrl.bounded(pool.url(), CONNECT_TIMEOUT, answerTimeout), pool.login());
        var _ = sources.get();
        return new FreshXaSource(sources, pool);
    }

    /** Creates the data source by reflection, because the application chooses the JDBC driver. */
    private static XADataSource source(String name, String url, DriverLogin login) {
        String type = Dialect.all()
                .flatMap(dialect -> dialect.xaDataSource(url).stream())
                .findFirst()
                .orElseThrow(() -> new ConfigurationException(PREFIX + ".databases." + name
                        + ".jdbc-url must begin with jdbc:postgresql:, jdbc:mysql: (for MySQL and MariaDB),"
                        + " jdbc:mariadb: or jdbc:h2:, was '" + JdbcUrl.place(url) + "'"));
        try {
            Object source = Class.forName(type).getConstructor().newInstance();
            set(source, "setUrl", url);
            Properties account = login.properties();
            String user = account.getProperty("user", "");
            if (!user.isEmpty()) {
                set(source, "setUser", user);
            }
            if (!user.isEmpty() || login.rotates()) {
                set(source, "setPassword", account.getProperty("password", ""));
            }
            return (XADataSource) source;
        } catch (ClassNotFoundException e) {
            throw new ConfigurationException(
                    PREFIX + ".databases." + name + " needs the class " + type + ": add its JDBC driver to the class"
                            + " path. For coordctl, that is the folder coordctl/lib",
                    e);
        } catch (ReflectiveOperationException e) {
            throw new ConfigurationException(
                    PREFIX + ".databases." + name + " has a setting that its driver refuses: "
                            + SecretMasking.hide(String.valueOf(cause(e).getMessage())),
                    SecretMasking.hide(cause(e)));
        }
    }

    private static Throwable cause(ReflectiveOperationException e) {
        return e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e;
    }

    private static void set(Object source, String setter, String value) throws ReflectiveOperationException {
        source.getClass().getMethod(setter, String.class).invoke(source, value);
    }
}
