package io.coordkit.id.snowflake;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.LazyStoreConnection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The open worker stores of one application. Sequences with the same URI and the same settings for the store share its
 * connection, its startup checks and its {@link Heartbeat}. The last one closes the connection. Thread-safe.
 */
final class SharedWorkerStores {
    /** Guarded by this object. */
    private final Map<Address, Shared> open = new HashMap<>();

    /** The URI and the settings may contain passwords, so {@code toString} omits them. */
    private record Address(String uri, Map<String, String> settings, boolean isReadOnly) {
        @Override
        public String toString() {
            return "a worker store";
        }
    }

    private static final class Shared {
        final Settings opener;
        final LazyStoreConnection<WorkerLeaseSource> source;
        final Heartbeat heartbeat = new Heartbeat();
        int users;

        Shared(String uri, Settings settings) {
            opener = settings;
            source = new LazyStoreConnection<>(() -> WorkerLeases.open(uri, settings), WorkerLeaseSource::close);
        }
    }

    private SharedWorkerStores() {}

    /**
     * Connects to a store, unless another sequence has done so. Throws as {@link WorkerLeases#open}.
     *
     * @param settings those of the sequence. The generator has read its own, so the unread ones are for the store
     */
    static WorkerStore open(String uri, Settings settings) {
        PartContext context = settings.context();
        SharedWorkerStores all = context.shared(SharedWorkerStores.class, SharedWorkerStores::new);
        Address address = new Address(uri, settings.unread(), context.isReadOnly());
        Shared shared = all.join(address, settings);
        AtomicBoolean isReleased = new AtomicBoolean();
        Runnable release = () -> {
            if (!isReleased.getAndSet(true) && all.leave(address, shared)) {
                shared.source.close();
            }
        };
        try {
            WorkerLeaseSource source = shared.source.get();
            if (!shared.opener.equals(settings)) {
                address.settings().keySet().forEach(settings::text); // only the opener reports unknown ones
                context.usesStoresOf(shared.opener.context());
            }
            return new WorkerStore(source, shared.heartbeat, release);
        } catch (RuntimeException | Error e) {
            release.run();
            throw e;
        }
    }

    private synchronized Shared join(Address address, Settings settings) {
        Shared shared = open.computeIfAbsent(address, first -> new Shared(address.uri(), settings));
        shared.users++;
        return shared;
    }

    /** Returns whether this was the last user. */
    private synchronized boolean leave(Address address, Shared shared) {
        return --shared.users == 0 && open.remove(address, shared);
    }
}
