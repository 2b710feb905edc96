package io.coordkit.id.segment;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.IdView;

/** A generator that can fetch IDs from the store before the first ID is requested. */
interface PrefetchedIds extends IdGenerator, IdView.Source {
    /** Starts to fetch IDs in the background, and returns at once. */
    void prefetch();
}
