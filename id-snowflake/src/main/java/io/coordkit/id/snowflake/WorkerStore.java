package io.coordkit.id.snowflake;

import io.coordkit.id.WorkerLeaseSource;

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
}
