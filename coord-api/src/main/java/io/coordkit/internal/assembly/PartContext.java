package io.coordkit.internal.assembly;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** What a component knows beside the texts of its settings. Immutable. */
public final class PartContext {
    private final PartSettings whole;
    private final String part;

    /** Why a component is opened. */
    public enum Purpose {
        RUN,
        /**
         * For an operator's tool. Opening and reading create nothing, and need no right to write. The checks of the store's
         * safety are skipped too. So what was opened must never be used to acquire locks, worker IDs or ranges of IDs.
         */
        INSPECT,
        /** As {@link #INSPECT}, only to check the settings. Tables may be missing. */
        CHECK
    }

    /**
     * A provider that needs the context, although its public interface cannot name this class. Each opening gets a new
     * provider from {@link java.util.ServiceLoader}, and passes it to {@link #inform}.
     */
    public abstract static class Aware {
        private @Nullable PartContext context;

        protected final PartContext context() {
            return context == null ? alone() : context;
        }
    }

    PartContext(PartSettings whole, String part) {
        this.whole = whole;
        this.part = part;
    }

    public ServiceDescription service() {
        return whole.service();
    }

    KitRuntime runtime() {
        return whole.runtime();
    }

    /** Such as {@code locks} or {@code ids.order.floor}; empty if the application opens the component by itself. */
    public String part() {
        return part;
    }

    /** For a component that the application opens by itself. */
    public static PartContext alone() {
        return new PartSettings(new ServiceBuilder(null).build()).context();
    }

    /** For a component, such as {@code locks}, that an operator's tool opens. */
    public static PartContext inspecting(String part) {
        return alone().orNamed(part).inspecting();
    }

    /** Returns the same context for {@link Purpose#INSPECT}. */
    public PartContext inspecting() {
        return isReadOnly() ? this : new PartContext(whole.forPurpose(Purpose.INSPECT), part);
    }

    /** Gives this context to a provider if it is {@link Aware}, and returns the provider. */
    public <P> P inform(P provider) {
        if (provider instanceof Aware aware) {
            aware.context = this;
        }
        return provider;
    }

    public boolean isReadOnly() {
        return whole.purpose() != Purpose.RUN;
    }

    public boolean isCheck() {
        return whole.purpose() == Purpose.CHECK;
    }

    /** Empty for a service without a name. */
    public Optional<String> serviceName() {
        return whole.serviceName();
    }

    /**
     * An object that is the same for all components of one Coordkit instance or Spring application. They are all opened
     * for one tenant.
     */
    public Object kit() {
        return runtime().stores;
    }

    /** Returns the only object of a type for all components of one Coordkit instance or Spring application. */
    public <T> T shared(Class<T> type, Supplier<T> create) {
        return runtime().stores.shared(type, create);
    }

    /**
     * Returns true only once for all components of a Coordkit instance, so that they do not all log the same advice.
     */
    public boolean isFirstToReport(String advice) {
        return runtime().reported.add(advice);
    }

    /** The user's setting for pools whose size cannot be read; 0 if there is none. */
    public int poolSize() {
        return CommonSetting.POOL_SIZE.find(whole.all()).orElse(0);
    }

    /** False if the user accepts a {@link CommitRisk}. */
    public boolean requiresDurable() {
        return CommonSetting.REQUIRE_DURABLE.find(whole.all()).orElseGet(CommitRisk::isRejectedByDefault);
    }

    /**
     * Returns the schemas in which a component looks for its tables. On the Coordkit instance's database, the first
     * connection decides for all components. A later one may still have the schema of its last tenant, as in Quarkus.
     *
     * @param sql a connection of the source
     */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public List<String> searchPath(DataSource source, Statements sql) throws SQLException {
        List<String> path = sql.dialect().searchPath(sql);
        if (source != service().database || path.isEmpty()) {
            return path;
        }
        String url = String.valueOf(sql.connection().getMetaData().getURL());
        return runtime().searchPaths.computeIfAbsent(url, first -> path);
    }

    public ApplicationFramework framework() {
        return Objects.requireNonNullElseGet(service().framework, ApplicationFramework::onClassPath);
    }

    /** Gives a component without a name this one. */
    public PartContext orNamed(String name) {
        return part.isEmpty() ? new PartContext(whole, name) : this;
    }

    /** Returns the context of a store inside this component, such as {@code databases.stock} of {@code two-phase}. */
    public PartContext below(String inner) {
        return new PartContext(whole, part + "." + inner);
    }

    /**
     * Reports a store that the component has opened. A SQL database reports itself, when it has found its tables.
     *
     * @param keyStart see {@link KeyPrefix#of}
     */
    public void usesStore(String uri, Settings settings, String keyStart) {
        if (!uri.matches("(?is)\\s*(jdbc:|-\\s).*") && !(settings.client(uri).orElse(null) instanceof DataSource)) {
            runtime().stores.add(StoreUse.ofKeys(part, runtime().stores.address(uri), settings, keyStart));
        }
    }

    /** Reports that this component uses the stores that another component has opened. */
    public void usesStoresOf(PartContext opener) {
        runtime().stores.all().stream()
                .filter(use -> use.part().equals(opener.part))
                .forEach(use -> runtime().stores.add(new StoreUse(part, use.address(), use.data())));
    }

    /** Reports qualified names, separated by commas. They replace earlier ones in this database. */
    public void usesTables(String url, String tables) {
        runtime().stores.add(StoreUse.ofTables(part, url, tables));
    }
}
