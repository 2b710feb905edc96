package io.coordkit.id.segment;

import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a sequence starts at 1, and passes all events on. With {@code Coordkit.on}, any name is a valid segment
 * sequence, so nothing else would reveal a misspelt one. Thread-safe.
 */
record NewSequenceLog(String tag, PartContext context, CoordObserver next) implements CoordObserver {
    private static final Logger log = LoggerFactory.getLogger(NewSequenceLog.class);

    @Override
    public void on(CoordEvent event) {
        // The counters of daily numbers have other tags.
        if (event instanceof CoordEvent.IdRangeAllocated range
                && range.from() == 1
                && range.tag().equals(tag)) {
            new PartSettings(context.service())
                    .tagMeantBy(tag)
                    .ifPresentOrElse(
                            meant -> log.warn(
                                    "IDs '{}': this new segment sequence starts at 1. It has no settings, but"
                                            + " coordkit.ids.{} has. If you meant '{}', correct the name in your code",
                                    tag,
                                    meant,
                                    meant),
                            () -> log.info("IDs '{}': this new segment sequence starts at 1", tag));
        }
        next.on(event);
    }
}
