package io.coordkit.spring.internal.entities;

import io.coordkit.txn.spi.TxnRecord;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Updates the {@link CallerEntities} after local work on another thread. Needs Hibernate and {@code spring-orm}. */
public final class WaitingCaller {
    private WaitingCaller() {}

    /** Passes the local work to {@code otherThread}, which runs it and waits a limited time for the log's record. */
    public static <T> T await(Supplier<T> localWork, Function<Supplier<T>, T> otherThread) {
        List<CallerEntities> sessions = CallerEntities.watch(
                TransactionSynchronizationManager.getResourceMap().values());
        AtomicBoolean hasEnded = new AtomicBoolean();
        AtomicBoolean isCommitted = new AtomicBoolean();
        try {
            T answer = otherThread.apply(() -> {
                List<Runnable> stops =
                        sessions.stream().map(CallerEntities::watchThisThread).toList();
                try {
                    return localWork.get();
                } finally {
                    stops.forEach(Runnable::run);
                    hasEnded.set(true);
                }
            });
            isCommitted.set(
                    answer instanceof TxnRecord entry && entry.decision().isCommit());
            return answer;
        } finally {
            sessions.forEach(each -> each.update(isCommitted.get(), hasEnded.get()));
        }
    }
}
