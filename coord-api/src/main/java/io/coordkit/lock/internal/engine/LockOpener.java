package io.coordkit.lock.internal.engine;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.coordkit.observe.CoordObserver;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a lock client on the store that a URI or a client object of the application names. */
public final class LockOpener {
    private static final Logger log = LoggerFactory.getLogger(LockOpener.class);
    private static final String MODULES =
            "lock-redis, lock-redlock, lock-etcd, lock-zookeeper, lock-sql and coord-memory";

    private LockOpener() {}

    /** Throws as {@link Locks#open}, but leaves the unread settings to the caller. */
    public static LockClient open(String uri, Settings settings, PartContext context, CoordObserver observer) {
        Optional<Object> client = settings.client(uri);
        Supplier<LockBackend> store = client.isPresent()
                ? () -> StoreUri.using(
                        client.get(),
                        "lock store",
                        LockBackendProvider.class,
                        LockBackendProvider::schemes,
                        provider -> context.inform(provider).using(client.get(), settings),
                        MODULES)
                : byUri(uri, settings, context);
        LockOptions options = new LockOptions(
                LockSetting.TTL.get(settings),
                LockSetting.HAND_OVERS.get(settings),
                LockSetting.FAIR.get(settings),
                LockSetting.LEASED_REQUESTS.get(settings));
        Set<LockGuarantee> required = Set.copyOf(settings.choices(LockSetting.REQUIRE.name(), LockGuarantee.class));
        Supplier<LockBackend> checked = () -> {
            LockBackend opened = checked(VersionConflict.explaining(store), options, required, settings);
            context.usesStore(uri, settings, "");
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

        return Locks.on(backend, options, LockRuntime.standard(observer));
    }

    private static Supplier<LockBackend> byUri(String uri, Settings settings, PartContext context) {
        StoreUri<LockBackendProvider> store = StoreUri.of(
                "lock URI",
                uri,
                LockBackendProvider.class,
                LockBackendProvider::schemes,
                "redis://localhost:6379",
                MODULES);
        return () -> context.inform(store.provider()).open(store.text(), settings);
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

    /** Rejects fair options if the backend is not fair. The message names the setting {@code key}. */
    public static void requireFair(LockBackend backend, LockOptions options, String key) {
        if (!options.fair() || backend instanceof LazyBackend) { // that one is checked when it connects
            return;
        }
        LockGuarantees guarantees = backend.guarantees();
        if (!guarantees.has(LockGuarantee.FAIR)) {
            throw new ConfigurationException(key + " is true, but lock backend '" + guarantees.backend()
                    + "' does not guarantee FAIR; it guarantees "
                    + guarantees.promised().keySet() + ". Set fair to false, or choose a backend that guarantees it");
        }
    }
}
