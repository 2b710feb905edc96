package io.coordkit.id.segment;

import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a sequence starts at 1, and passes all events on. With {@code Coordkit.on}, any name is a valid segment
 * sequence, so nothing else would reveal a misspelt one. Thread-safe.
 */
record NewSequenceLog(String tag, CoordObserver next) implements CoordObserver {
    private static final Logger log = LoggerFactory.getLogger(NewSequenceLog.class);

    @Override
    public void on(CoordEvent event) {
        // The counters of daily numbers have other tags.
        if (event instanceof CoordEvent.IdRangeAllocated range
                && range.from() == 1
                && range.tag().equals(tag)) {
            log.info("IDs '{}': this new segment sequence starts at 1", tag);
        }
        next.on(event);
    }
}
