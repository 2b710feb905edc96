package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks transactions as finished in the transaction log, in batches. One write covers all that finish within 50 ms.
 * Nothing waits for that write. If it is lost, the next start calls the participants again, and they answer "done"
 * again. Thread-safe.
 */
final class FinishBatchWriter {
    private static final Logger log = LoggerFactory.getLogger(FinishBatchWriter.class);
    private static final int MAX_BATCH = 500;
    private static final Duration BATCH_TIME = Duration.ofMillis(50);

    private final CoordinatorRuntime runtime;
    private final Queue<String> finished = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean writing = new AtomicBoolean();

    FinishBatchWriter(CoordinatorRuntime runtime) {
        this.runtime = runtime;
    }

    void add(String gid) {
        finished.add(gid);
        writeSoon();
    }

    /** Starts all writes that are still to be made. Call this before the threads for the transaction log are closed. */
    void flush() {
        for (int left = finished.size(); left > 0; left -= MAX_BATCH) {
            runtime.threads().onLogThread(this::write);
        }
    }

    private void writeSoon() {
        writeAfter(BATCH_TIME);
    }

    private void writeAfter(Duration delay) {
        if (!finished.isEmpty() && writing.compareAndSet(false, true)) {
            runtime.threads()
                    .scheduler()
                    .schedule(delay, () -> runtime.threads().onLogThread(this::write));
        }
    }

    private void write() {
        List<String> batch = new ArrayList<>();
        try {
            for (String gid = finished.poll(); gid != null; gid = batch.size() < MAX_BATCH ? finished.poll() : null) {
                batch.add(gid);
            }
            runtime.log().finish(batch);
        } catch (RuntimeException e) { // may also be a defect in the log
            finished.addAll(batch);
            log.warn(
                    "The log could not record that {} transactions are finished, next attempt in {}: {}",
                    batch.size(),
                    LogText.duration(runtime.retry().max()),
                    e.getMessage());
            runtime.threads().scheduler().schedule(runtime.retry().max(), this::writeSoon);
            return;
        } finally {
            writing.set(false);
        }
        writeAfter(batch.size() < MAX_BATCH ? BATCH_TIME : Duration.ZERO); // a pause would limit the rate
    }
}
