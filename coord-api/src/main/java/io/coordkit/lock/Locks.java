package io.coordkit.lock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.coordkit.observe.CoordObserver;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Static factories for distributed lock clients ({@link LockClient}). */
public final class Locks {
    private static final Logger log = LoggerFactory.getLogger(Locks.class);
    private static final String MODULES =
            "lock-redis, lock-redlock, lock-etcd, lock-zookeeper, lock-sql and coord-memory";

    private Locks() {}

    /**
     * Opens a client for a lock store, with default options. The backend's module must be on the class path.
     *
     * @param uri the address of the store, for example {@code redis://localhost:6379}
     * @throws ConfigurationException if the URI is malformed or no module supports its scheme
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    public static LockClient open(String uri) {
        return open(uri, Settings.NONE, CoordObserver.NONE);
    }

    /**
     * Opens a client for a lock store.
     *
     * @param uri the address of the store, or {@code app:} and the name of a client object in the settings
     * @param settings {@code ttl}, {@code hand-overs}, {@code leased-requests}, {@code fair}, {@code require}, {@code lazy}, and the settings of
     *     the backend. If {@code lazy} is true and the store does not answer, the client is opened nevertheless. A
     *     setting that the backend does not have is ignored, with a warning
     * @throws ConfigurationException if the URI or a setting is malformed, no module supports the scheme, or the
     *     settings demand a guarantee that the backend does not give
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    public static LockClient open(String uri, Settings settings, CoordObserver observer) {
        LockClient locks = connect(uri, settings.withContext(settings.context().orNamed("locks")), observer);
        if (settings.context().part().isEmpty()) { // a Coordkit instance checks the settings of its components itself
            warnOfUnread(settings);
        }
        return locks;
    }

    /** This is no error, because the application may keep its own keys in the same settings. */
    private static void warnOfUnread(Settings settings) {
        try {
            settings.refuseUnread();
        } catch (ConfigurationException unknown) {
            log.warn(
                    "{}. The lock client ignores it, because its store has no such setting. Correct or remove it",
                    unknown.getMessage());
        }
    }

    private static LockClient connect(String uri, Settings settings, CoordObserver observer) {
        Optional<Object> client = settings.client(uri);
        Supplier<LockBackend> store = client.isPresent()
                ? () -> StoreUri.using(
                        client.get(),
                        "lock store",
                        LockBackendProvider.class,
                        LockBackendProvider::schemes,
                        provider -> provider.using(client.get(), settings),
                        MODULES)
                : byUri(uri, settings);
        LockOptions options = new LockOptions(
                LockSetting.TTL.get(settings), LockSetting.HAND_OVERS.get(settings), LockSetting.FAIR.get(settings));
        int leasedRequests = LockSetting.LEASED_REQUESTS.get(settings);
        Set<LockGuarantee> required = Set.copyOf(settings.choices(LockSetting.REQUIRE.name(), LockGuarantee.class));
        Supplier<LockBackend> checked = () -> {
            LockBackend opened = checked(VersionConflict.explaining(store), options, required, settings);
            settings.context().usesStore(uri, settings, "");
            return opened;
        };
        boolean lazy = LockSetting.LAZY.get(settings);
        LockBackend backend;
        try {
            backend = checked.get();
        } catch (BackendUnreachableException e) {
            if (!lazy) {
                throw e;
            }
            log.warn("The lock store does not answer ({}). It is tried again when a lock is requested", e.getMessage());
            backend = new LazyBackend(
                    client.flatMap(BackendNames::ofClient).orElseGet(() -> BackendNames.ofAddress(uri)), checked);
        }

        return new BackendLockClient(backend, options, leasedRequests, LockRuntime.standard(observer));
    }

    private static Supplier<LockBackend> byUri(String uri, Settings settings) {
        StoreUri<LockBackendProvider> store = StoreUri.of(
                "lock URI",
                uri,
                LockBackendProvider.class,
                LockBackendProvider::schemes,
                "redis://localhost:6379",
                MODULES);
        return () -> store.provider().open(store.text(), settings);
    }

    /** Returns the backend if it gives these guarantees. Otherwise, closes it and throws an exception. */
    private static LockBackend checked(
            LockBackend backend, LockOptions options, Set<LockGuarantee> required, Settings settings) {
        try {
            Setting.naming(settings, LockSetting.REQUIRE.name(), () -> {
                backend.guarantees().require(required);
                return backend;
            });
            requireFair(backend, options, LockSetting.FAIR.key(settings));
            return backend;
        } catch (ConfigurationException e) {
            backend.close();
            throw e;
        }
    }

    private static void requireFair(LockBackend backend, LockOptions options, String key) {
        LockGuarantees guarantees = backend.guarantees();
        if (options.fair() && !guarantees.has(LockGuarantee.FAIR)) {
            throw new ConfigurationException(key + " is true, but lock backend '" + guarantees.backend()
                    + "' does not guarantee FAIR; it guarantees "
                    + guarantees.promised().keySet() + ". Set fair to false, or choose a backend that guarantees it");
        }
    }

    /**
     * Creates a client on the given backend. Closing the client closes the backend and the runtime.
     *
     * @param runtime the clock, threads and observer of the client
     * @throws ConfigurationException if the options are fair and the backend does not guarantee
     *     {@link LockGuarantee#FAIR}. The backend and the runtime are then closed
     */
    public static LockClient on(LockBackend backend, LockOptions options, LockRuntime runtime) {
        try {
            requireFair(backend, options, "fair");
        } catch (ConfigurationException e) {
            runtime.close();
            backend.close();
            throw e;
        }
        return new BackendLockClient(backend, options, LockSetting.LEASED_REQUESTS.byDefault(), runtime);
    }
}
