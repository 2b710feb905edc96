package io.coordkit.id.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.RangeAllocatorProvider;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.classpath.VersionConflict;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Opens the stores of a sequence. An address is a URI such as {@code jdbc:mysql://localhost/ids}, or {@code app:} and the
 * name of a client object in the settings.
 *
 * <p>Both methods throw a {@link ConfigurationException} if no module on the class path supports the address, a setting is
 * malformed, or the store is unsuitable. They throw an {@link IllegalArgumentException} if a setting is out of range, and
 * a {@link io.coordkit.BackendUnreachableException} if the store does not answer.
 */
public final class IdStores {
    private final PartContext context;

    public IdStores(PartContext context) {
        this.context = context.orNamed("ids");
    }

    /** For a store that belongs to no Coordkit instance. */
    public static IdStores alone() {
        return new IdStores(PartContext.alone());
    }

    /** Opens a store that reserves ranges of IDs. */
    public RangeAllocator ranges(String address, Settings settings) {
        RangeAllocator opened = open(
                new Kind<>(
                        "id store",
                        RangeAllocatorProvider.class,
                        RangeAllocatorProvider::schemes,
                        "id-store-sql, id-store-redis and id-store-etcd"),
                address,
                settings,
                (provider, uri) -> provider.open(uri, settings),
                (provider, client) -> provider.using(client, settings));
        context.usesStore(address, settings, "");
        return opened;
    }

    /** Opens a store that leases worker IDs. */
    public WorkerLeaseSource workers(String address, Settings settings) {
        WorkerLeaseSource opened = open(
                new Kind<>(
                        "worker store",
                        WorkerLeaseProvider.class,
                        WorkerLeaseProvider::schemes,
                        "id-store-sql, id-store-redis, id-store-etcd and id-store-zookeeper"),
                address,
                settings,
                (provider, uri) -> provider.open(uri, settings),
                (provider, client) -> provider.using(client, settings));
        context.usesStore(address, settings, "worker-");
        return opened;
    }

    private record Kind<P>(String name, Class<P> type, Function<P, Set<String>> schemes, String modules) {}

    private <P, T> T open(
            Kind<P> kind,
            String address,
            Settings settings,
            BiFunction<P, String, T> byUri,
            BiFunction<P, Object, Optional<T>> byClient) {
        Optional<Object> client = settings.client(address);
        if (client.isPresent()) {
            return StoreUri.using(
                    client.get(),
                    kind.name,
                    kind.type,
                    kind.schemes,
                    provider -> byClient.apply(context.inform(provider), client.get()),
                    kind.modules);
        }
        StoreUri<P> store = StoreUri.of(
                "URI of the " + kind.name,
                address,
                kind.type,
                kind.schemes,
                "jdbc:mysql://localhost/ids",
                kind.modules);
        return VersionConflict.explaining(() -> byUri.apply(context.inform(store.provider()), store.text()));
    }
}
