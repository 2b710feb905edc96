package io.coordkit.internal.assembly;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * What a part knows beside the texts of its settings. The released interfaces of providers take only {@link Settings}, so
 * the settings carry it.
 *
 * <p>This is no record, because the javadoc of JDK 17 crashes on public methods that take an internal record.
 */
public final class PartContext {
    private final ServiceDescription service;
    private final String part;
    private final Purpose purpose;

    /** Why a part is opened. */
    public enum Purpose {
        RUN,
        /**
         * For an operator's tool. Opening and reading create nothing, and need no right to write. The checks of the store's
         * safety are skipped too. So what was opened must never be used to acquire locks, worker numbers or ranges of ids.
         */
        INSPECT,
        /** As {@link #INSPECT}, only to check the settings. Tables may be missing. */
        CHECK
    }

    PartContext(ServiceDescription service, String part, Purpose purpose) {
        this.service = service;
        this.part = part;
        this.purpose = purpose;
    }

    public ServiceDescription service() {
        return service;
    }

    /** Such as {@code locks} or {@code ids.order.floor}; empty if the application opens the part by itself. */
    public String part() {
        return part;
    }

    /** For a part that the application opens by itself. */
    public static PartContext alone() {
        return new PartContext(new ServiceDescription(null), "", Purpose.RUN);
    }

    /** Returns the same settings for an operator's tool. */
    public static Settings inspecting(Settings settings) {
        PartContext context = settings.context();
        return context.isReadOnly()
                ? settings
                : settings.withContext(new PartContext(context.service, context.part, Purpose.INSPECT));
    }

    public boolean isReadOnly() {
        return purpose != Purpose.RUN;
    }

    public boolean isCheck() {
        return purpose == Purpose.CHECK;
    }

    /** Empty for a service without a name. */
    public Optional<String> serviceName() {
        return new PartSettings(service).serviceName();
    }

    /** An object that is the same for all parts of one kit or Spring application. They are all opened for one tenant. */
    public Object kit() {
        return service.stores;
    }

    /** Returns the only object of a type for all parts of one kit or Spring application. */
    public <T> T shared(Class<T> type, Supplier<T> create) {
        return service.stores.shared(type, create);
    }

    /** Returns true only once for all parts of a kit, so that they do not all log the same advice. */
    public boolean isFirstToReport(String advice) {
        return service.reported.add(advice);
    }

    /** The user's setting for pools whose size cannot be read; 0 if there is none. */
    public int poolSize() {
        return CommonSetting.POOL_SIZE.find(new PartSettings(service).all()).orElse(0);
    }

    /**
     * Returns the schemas in which a part looks for its tables. On the kit's database, the first connection decides for all
     * parts. A later one may still have the schema of its last tenant, as in Quarkus.
     *
     * @param sql a connection of the source
     */
    public List<String> searchPath(DataSource source, Statements sql) throws SQLException {
        List<String> path = sql.dialect().searchPath(sql);
        if (source != service.database || path.isEmpty()) {
            return path;
        }
        String url = String.valueOf(sql.connection().getMetaData().getURL());
        return service.searchPaths.computeIfAbsent(url, first -> path);
    }

    public ApplicationFramework framework() {
        return Objects.requireNonNullElseGet(service.framework, ApplicationFramework::onClassPath);
    }

    /** Gives a part without a name this one. */
    public PartContext orNamed(String name) {
        return part.isEmpty() ? new PartContext(service, name, purpose) : this;
    }

    /** Returns the context of a store inside this part, such as {@code databases.stock} of {@code two-phase}. */
    public PartContext below(String inner) {
        return new PartContext(service, part + "." + inner, purpose);
    }

    /**
     * Reports a store that the part has opened. A SQL database reports itself, when it has found its tables.
     *
     * @param keyStart see {@link KeyPrefix#of}
     */
    public void usesStore(String uri, Settings settings, String keyStart) {
        if (!uri.matches("(?is)\\s*(jdbc:|-\\s).*") && !(settings.client(uri).orElse(null) instanceof DataSource)) {
            service.stores.add(StoreUse.ofKeys(part, service.stores.address(uri), settings, keyStart));
        }
    }

    /** Reports that this part uses the stores that another part has opened. */
    public void usesStoresOf(PartContext opener) {
        service.stores.all().stream()
                .filter(use -> use.part().equals(opener.part))
                .forEach(use -> service.stores.add(new StoreUse(part, use.address(), use.data())));
    }

    /** Reports qualified names, separated by commas. They replace earlier ones in this database. */
    public void usesTables(String url, String tables) {
        service.stores.add(StoreUse.ofTables(part, url, tables));
    }
}
