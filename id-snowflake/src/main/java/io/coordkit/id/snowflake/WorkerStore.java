package io.coordkit.id.snowflake;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SnowflakeSetting;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.id.internal.SharedStores;
import io.coordkit.internal.assembly.PartContext;
import java.util.Map;

/**
 * A generator's access to its source of worker IDs. Other generators may have the same source and heartbeat.
 *
 * @param release runs once, when the generator no longer needs the source
 */
record WorkerStore(WorkerLeaseSource source, Heartbeat heartbeat, Runnable release) {

    /** For a source that the generator never closes. */
    static WorkerStore of(WorkerLeaseSource source) {
        return new WorkerStore(source, new Heartbeat(), () -> {});
    }

    /**
     * Connects to a store, unless another sequence has done so; see {@link SharedStores}. Throws as
     * {@link IdStores}.
     *
     * @param settings those of the sequence. The generator has read its own, so the unread ones are for the store
     */
    static WorkerStore join(String uri, Settings settings, PartContext context) {
        Map<String, String> ofStore = settings.unread();
        ofStore.put(SnowflakeSetting.WORKER_STORE.name(), uri);
        SharedStores.Use<WorkerStore> use = SharedStores.join(
                settings,
                context,
                ofStore,
                WorkerStore.class,
                () -> of(new IdStores(context).workers(uri, settings)),
                store -> store.source.close());
        return new WorkerStore(use.store().source, use.store().heartbeat, use.leave());
    }
}
