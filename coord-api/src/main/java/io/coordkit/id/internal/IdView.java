package io.coordkit.id.internal;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.internal.health.HealthSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;

/**
 * The IDs of one tag, as operators see them. Only {@link #workers} and {@link #counters} ask a store, and they change
 * nothing there. Thread-safe.
 */
public interface IdView extends AutoCloseable, HealthSource {
    /** The type of generators that read a clock. */
    String SNOWFLAKE = "snowflake";

    /** The type of generators that fetch ranges. */
    String SEGMENT = "segment";

    /** An {@link IdGenerator} that has a view. */
    interface Source {
        /** Returns the view of this generator and its store. It need not be closed. */
        IdView view();

        /** See {@link UsedIds#skip}. */
        default void continueAbove(LongSupplier last) {}

        /** See {@link UsedIds#skipIfNew}. */
        default void startAbove(LongSupplier last) {}
    }

    /** The bits of Snowflake IDs, and the time at which they are used up. */
    record Layout(String bits, Instant usedUpAt) {}

    /**
     * The IDs that a running generator has fetched but not issued.
     *
     * @param runway how long they last at the recent rate; empty if no rate is known
     */
    record Fetched(long ids, Optional<Duration> runway) {}

    String tag();

    /** As in the setting {@code type}. */
    String type();

    default Optional<Layout> layout() {
        return Optional.empty();
    }

    /** The worker ID of the running generator. */
    default OptionalInt worker() {
        return OptionalInt.empty();
    }

    default Optional<Fetched> fetched() {
        return Optional.empty();
    }

    /** Why the running generator can issue no ID now. */
    @Override
    default List<String> problems() {
        return List.of();
    }

    /** Returns the worker IDs that the store knows. Empty if the worker ID comes from no store. */
    default List<WorkerRecords.Entry> workers() {
        return List.of();
    }

    /** Returns one counter for each store that has allocated a range. */
    default List<RangeCounter> counters() {
        return List.of();
    }

    /**
     * Returns the parts of an ID by name, in the order in which to show them. Empty if it has none.
     *
     * @throws IllegalArgumentException if this generator cannot have issued the ID
     */
    default Map<String, Object> decode(long id) {
        return Map.of();
    }

    /** Closes the connections that this view has opened. */
    @Override
    default void close() {}
}
