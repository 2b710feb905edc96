package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the sagas whose signal has come, for the {@link SagaDispatcher}. A signal stays in its queue for as long as its
 * saga waits for it. So no wake-up is lost, whichever process dies. Thread-safe.
 */
record SignalScan(SagaEngine engine, SagaStore store) {

    /** Returns true if more signals may wait than one scan reads. */
    boolean scan(Consumer<SagaQueues.Candidate> handOver) {
        List<String> queues = engine.registered.values().stream()
                .flatMap(definition -> definition.steps().waits().stream()
                        .filter(step -> definition.steps().get(step).isSignal()
                                && hasRoom(definition.pools().get(step)))
                        .map(step -> SagaQueues.waiting(definition.key(), step)))
                .toList();
        if (queues.isEmpty()) {
            return false;
        }
        List<WaitTable.News> news = store.callIdempotent(sql -> store.waits().news(sql, queues));
        List<WaitTable.News> seen = new ArrayList<>();
        for (WaitTable.News signal : news) {
            if (!signal.isAwaited()) {
                seen.add(signal);
            } else if (signal.saga().owner().isEmpty()) {
                handOver.accept(signal.saga());
            }
        }
        if (!seen.isEmpty()) {
            store.callIdempotent(sql -> {
                store.waits().seen(sql, seen);
                return true;
            });
        }
        return news.size() >= WaitTable.PAGE;
    }

    /** A full pool asks for another scan when it has room again. */
    private static boolean hasRoom(StepPool pool) {
        boolean hasRoom = pool.hasRoom();
        if (!hasRoom) {
            pool.callWhenFree();
        }
        return hasRoom;
    }

    /** Lets a claim also leave a signal step, which saves a commit. All unusual cases are left to the task. */
    void takeWithClaim(Statements sql, RegisteredDefinition<?> definition, SagaChange claim) throws SQLException {
        SagaRow row = claim.after;
        if (row.isGoingForward()
                && row.current().isSignal()
                && !row.isOverdue()
                && !row.mustBegin()
                && !row.needsAttention()
                && row.attempts == 0) {
            store.waits()
                    .find(sql, row, row.stepNo, false)
                    .filter(slot ->
                            new WaitStep(row, definition.saga().steps().get(row.stepNo), slot).hasReadableSignal())
                    .ifPresent(slot -> claim.signalled(slot.value().toByteArray()));
        }
    }
}
