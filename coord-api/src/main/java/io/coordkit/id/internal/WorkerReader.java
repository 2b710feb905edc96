package io.coordkit.id.internal;

import io.coordkit.id.spi.WorkerRecords;
import java.time.Duration;
import java.util.List;

/** A source or a store of worker IDs that can read them without any write. */
public interface WorkerReader {
    /** Returns the records of a tag. */
    List<WorkerRecords.Entry> entries(String tag, Duration window);
}
