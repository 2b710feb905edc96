package io.coordkit.txn.saga;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells participants which sagas have finished, and deletes finished sagas after their retention. A saga is deleted only
 * after all its participants were told. It also warns of sagas that no process can run. Thread-safe.
 */
final class SagaCleanup {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);
    private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(10);
    private static final String KEPT = "Finished sagas stay stored until the participants {} know of their end. ";
    private static final int THREADS = 16;
    private static final int POLLS_BETWEEN_COUNTS = 10;

    /** Counting many open sagas takes at most this part of the time. */
    private static final int COUNTING_DIVISOR = 100;

    private final SagaStore store;
    private final SagaOptions options;
    private final SqlSagaAdmin admin;
    private final SagaReports reports;
    private final BackgroundLoop loop;
    private final ThreadPoolExecutor callers;
    private final Purge purge;

    /** The queues that a thread works on. So a participant that hangs delays only its own queues. */
    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    private final Set<String> failing = ConcurrentHashMap.newKeySet();

    /** Only the loop's thread uses this field. The application has one lease of time to register its definitions. */
    private long nextWarning;

    private long nextCount = System.nanoTime();

    SagaCleanup(SagaStore store, SagaOptions options, SqlSagaAdmin admin, SagaReports reports) {
        this.store = store;
        this.options = options;
        this.admin = admin;
        this.reports = reports;
        this.loop = new BackgroundLoop(
                store.client().threads(),
                "coordkit-saga-cleanup",
                "Sagas: could not clean up finished sagas",
                options.pollInterval(),
                this::run);
        this.purge = new Purge(
                "Finished sagas",
                System::nanoTime,
                () -> store.call(sql -> store.queues().purge(sql, options.retention(), store.waits())));
        this.callers = store.client().threads().chores("coordkit-saga-forget", THREADS);
        this.nextWarning = System.nanoTime() + options.lease().toNanos();
    }

    void start() {
        loop.start();
    }

    void sagaFinished() {
        purge.added(1);
    }

    void stop() {
        loop.stop();
        callers.shutdown();
    }

    private void run() {
        if (!options.participants().isEmpty()) {
            store.call(store.queues()::unforgotten).forEach((queue, steps) -> {
                if (options.participants().keySet().containsAll(steps.participants()) && busy.add(queue)) {
                    callers.execute(() -> forget(queue, steps));
                }
            });
        }
        purge.runUnlessIdle(options.pollInterval());
        long now = System.nanoTime();
        if (reports.isObserved && now - nextCount >= 0) {
            reports.counted(admin.versions());
            long usual = POLLS_BETWEEN_COUNTS * options.pollInterval().toNanos();
            nextCount = now + Math.max(usual, COUNTING_DIVISOR * (System.nanoTime() - now));
        }
        if (now - nextWarning >= 0) {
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
                    KEPT + "Start a process that has all these participants, and can reach them", steps.participants());
        }
    }

    private void forget(String queue, StepList steps) {
        try {
            List<SagaQueues.Finished> page;
            do {
                page = store.call(sql -> store.queues().firstOf(sql, queue));
                if (!page.isEmpty()) {
                    forget(page, steps);
                }
            } while (page.size() == SagaCall.MAX_FORGOTTEN && !callers.isShutdown());
            failing.remove(queue);
        } catch (RuntimeException e) {
            if (failing.add(queue) && !callers.isShutdown()) {
                log.warn(
                        KEPT + "Restore the participant, and the call is repeated by itself: {}",
                        steps.participants(),
                        LogText.brief(e));
            }
        } finally {
            busy.remove(queue);
        }
    }

    private void forget(List<SagaQueues.Finished> sagas, StepList steps) {
        List<String> all = sagas.stream()
                .flatMap(saga -> CallKeys.runs(saga.run(), saga.notes()))
                .toList();
        for (String name : steps.participants()) {
            SagaEndpoint endpoint =
                    Objects.requireNonNull(options.participants().get(name));
            for (int from = 0; from < all.size(); from += SagaCall.MAX_FORGOTTEN) {
                List<String> runs = all.subList(from, Math.min(all.size(), from + SagaCall.MAX_FORGOTTEN));
                RemoteCall.requireDone(
                        name, RemoteCall.answer(name, () -> endpoint.forget(name, runs), options.callTimeout()));
            }
        }
        store.call(sql -> {
            store.queues().forgotten(sql, sagas, steps);
            return true;
        });
    }
}
