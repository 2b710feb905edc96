package io.coordkit.id.segment;

import io.coordkit.id.RangeAllocator;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open store, and the threads that call it. Thread-safe.
 *
 * @param opener belongs to the sequence that has opened the store
 */
record SharedStore(RangeAllocator allocator, FetchExecutor executor, PartContext opener) {
    private static final Duration MAX_CLOSING = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(SharedStore.class);

    /** Waits a limited time while the closed generators return their unused IDs, and then closes the allocator. */
    void close() {
        if (!executor.closeWithin(MAX_CLOSING)) {
            log.info(
                    "The store of {} has not taken back all unused IDs within {}. They leave gaps in their sequences",
                    opener.part(),
                    LogText.duration(MAX_CLOSING));
        }
        allocator.close();
    }
}
