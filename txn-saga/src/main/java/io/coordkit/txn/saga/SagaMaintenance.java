package io.coordkit.txn.saga;

import io.coordkit.jdbc.internal.background.BackgroundLoop;

/** Runs the periodic background jobs of sagas one after the other, on one thread, once per poll interval. Thread-safe. */
final class SagaMaintenance {
    private final SagaEndNotifier notifier;
    private final FinishedSagaPurge purge;
    private final OpenSagaCounter counter;
    private final StrandedSagaWarnings warnings;
    private final BackgroundLoop loop;

    SagaMaintenance(SagaStore store, SagaOptions options, SqlSagaAdmin admin, SagaReports reports) {
        this.notifier = new SagaEndNotifier(store, options);
        this.purge = new FinishedSagaPurge(store, options);
        this.counter = new OpenSagaCounter(admin, reports, options.pollInterval());
        this.warnings = new StrandedSagaWarnings(store, options, admin);
        this.loop = new BackgroundLoop(
                store.client().threads(),
                "coordkit-saga-cleanup",
                "Sagas: could not clean up finished sagas",
                options.pollInterval(),
                this::run);
    }

    void start() {
        loop.start();
    }

    void sagaFinished() {
        purge.sagaFinished();
    }

    void stop() {
        loop.stop();
        notifier.stop();
    }

    private void run() {
        notifier.notifyParticipants();
        purge.runIfDue();
        counter.countIfDue();
        warnings.warnIfDue();
    }
}
