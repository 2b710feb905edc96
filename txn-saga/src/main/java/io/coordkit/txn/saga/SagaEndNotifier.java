package io.coordkit.txn.saga;

import io.coordkit.internal.logging.LogText;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells remote participants which sagas have finished, so that they can delete their guard rows. A failed call is
 * retried at the next poll. Thread-safe.
 */
final class SagaEndNotifier {
    /** The beginning of each warning about participants that were not told. */
    static final String KEPT = "Finished sagas stay stored until the participants {} know of their end. ";

    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);
    private static final int THREADS = 16;

    private final SagaStore store;
    private final SagaOptions options;
    private final ThreadPoolExecutor callers;

    /** The queues that a thread works on. So a participant that hangs delays only its own queues. */
    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    private final Set<String> failing = ConcurrentHashMap.newKeySet();

    SagaEndNotifier(SagaStore store, SagaOptions options) {
        this.store = store;
        this.options = options;
        this.callers = store.client().threads().chores("coordkit-saga-forget", THREADS);
    }

    /** Starts the calls for each queue whose participants this process has. Does not wait for them. */
    void notifyParticipants() {
        if (!options.participants().isEmpty()) {
            store.call(store.queues()::unforgotten).forEach((queue, steps) -> {
                if (options.participants().keySet().containsAll(steps.participants()) && busy.add(queue)) {
                    callers.execute(() -> forget(queue, steps));
                }
            });
        }
    }

    void stop() {
        callers.shutdown();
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
