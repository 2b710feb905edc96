package io.coordkit.txn.saga;

import io.coordkit.jdbc.internal.background.Purge;
import java.time.Duration;

/**
 * Deletes finished sagas after their retention. A saga is deleted only after the {@link SagaEndNotifier} has told all
 * its participants. Any thread may report a finished saga; only the thread of {@link SagaMaintenance} deletes.
 */
final class FinishedSagaPurge {
    private final Purge purge;
    private final Duration pollInterval;

    FinishedSagaPurge(SagaStore store, SagaOptions options) {
        this.pollInterval = options.pollInterval();
        this.purge = new Purge(
                "Finished sagas",
                System::nanoTime,
                () -> store.call(sql -> store.queues().purge(sql, options.retention(), store.waits())));
    }

    void sagaFinished() {
        purge.added(1);
    }

    void runIfDue() {
        purge.runUnlessIdle(pollInterval);
    }
}
