package io.coordkit.txn.saga;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.saga.internal.MissingDefinition;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns every 10 minutes about sagas that no process takes care of: open sagas whose definition is missing, and
 * finished sagas whose participants nobody notifies. Also deletes the expired leases of processes. Not thread-safe.
 */
final class StrandedSagaWarnings {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);
    private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(10);

    private final SagaStore store;
    private final SagaOptions options;
    private final SqlSagaAdmin admin;
    private long nextWarning;

    StrandedSagaWarnings(SagaStore store, SagaOptions options, SqlSagaAdmin admin) {
        this.store = store;
        this.options = options;
        this.admin = admin;
        // Wait one lease period after startup before the first warning: definitions may still be registering.
        this.nextWarning = System.nanoTime() + options.lease().toNanos();
    }

    void warnIfDue() {
        if (System.nanoTime() - nextWarning >= 0) {
            nextWarning = System.nanoTime() + BETWEEN_WARNINGS.toNanos();
            store.call(store.processes()::deleteExpired);
            warnOf(admin.definitions());
            store.call(store.queues()::unforgotten).forEach(this::warnIfNeglected);
        }
    }

    private static void warnOf(OpenDefinitions definitions) {
        for (MissingDefinition missing : definitions.missing()) {
            log.warn(
                    "Open sagas cannot continue ({}). {}. {}",
                    missing.sagas(),
                    missing.text(),
                    Runbook.MISSING_DEFINITION.see());
        }
        definitions.replacedHere().forEach(text -> log.warn("{}. {}", text, Runbook.MISSING_DEFINITION.see()));
    }

    /** Without a process that has all participants of a queue, no call is made, and so none fails. */
    private void warnIfNeglected(String queue, StepList steps) {
        if (!options.participants().keySet().containsAll(steps.participants())
                && store.call(sql -> store.queues().hasOlder(sql, queue, BETWEEN_WARNINGS))) {
            log.warn(
                    SagaEndNotifier.KEPT + "Start a process that has all these participants, and can reach them",
                    steps.participants());
        }
    }
}
