package io.coordkit.id.segment;

import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.CounterSource;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.id.internal.UsedIds;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches ranges of IDs from the allocator. If a counter of the store goes back, this class reports that, and discards
 * ranges as {@link CounterWatch} says. Not thread-safe.
 */
final class RangeFetch {
    private static final Logger log = LoggerFactory.getLogger(RangeFetch.class);

    private final String tag;
    private final RangeAllocator allocator;
    private final CoordObserver observer;
    private final LongSupplier ticker;
    private final long limit;

    /** The number of ascending counters behind the allocator; 0 if its ranges have no known order. */
    private final int counterCount;

    private final Map<Long, CounterWatch> watches = new HashMap<>();

    /** The counter of the previous call, if that call has discarded its range. */
    private @Nullable CounterWatch justSkipped;

    private int lossesInARow;

    /** See {@link UsedIds}. Any thread may read it, and {@link SegmentSupply} raises it under its lock. */
    volatile long lastUsed;

    /** Where the first range began; 0 before it. */
    private volatile long firstId;

    private final AtomicReference<@Nullable Boolean> isNew = new AtomicReference<>();

    /** @param limit the first ID that the generator cannot issue */
    RangeFetch(String tag, RangeAllocator allocator, CoordObserver observer, LongSupplier ticker, long limit) {
        this.tag = tag;
        this.allocator = allocator;
        this.observer = observer;
        this.ticker = ticker;
        this.limit = limit;
        this.counterCount = allocator.guarantees().contains(RangeGuarantee.ASCENDING)
                ? 1
                : allocator instanceof CounterSource source ? source.interleavedCounters() : 0;
    }

    /**
     * Fetches one range. Returns empty if it is discarded; the caller then calls again.
     *
     * @param wanted the number of IDs to request
     * @param onLoss runs as soon as a range shows that the store has lost writes
     * @throws IdUnavailableException if the allocator returned no range, or keeps going back
     */
    Optional<Segment> next(long wanted, Runnable onLoss) {
        // A failed jump may have moved the counter nevertheless. So an ordinary range precedes the next one.
        CounterWatch skipped = justSkipped;
        justSkipped = null;
        watches.values().forEach(watch -> watch.chooseMargin(this::capacity));
        long jump = skipped != null && counterCount == 1 ? skipped.gap() : 0;

        long began = ticker.getAsLong();
        IdRange range = UsedIds.allocateAbove(allocator, tag, jump > 0 ? jump : wanted, lastUsed, limit);
        if (firstId == 0) {
            firstId = range.from();
        }
        if (counterCount > 0 && !accepts(range, jump > 0, onLoss)) {
            return Optional.empty();
        }
        observer.on(new CoordEvent.IdRangeAllocated(
                tag, range.from(), range.to(), Duration.ofNanos(ticker.getAsLong() - began)));
        return Optional.of(Segment.of(range));
    }

    private boolean accepts(IdRange range, boolean isJump, Runnable onLoss) {
        CounterWatch watch = watches.computeIfAbsent(
                (range.from() - 1) / range.size() % counterCount, first -> new CounterWatch(counterCount));
        boolean wentBack = range.from() < watch.position();
        if (wentBack) {
            onLoss.run();
            report(watch.position(), range.from());
        }
        justSkipped = watch.accepts(range, isJump) ? null : watch;
        lossesInARow = justSkipped == null ? 0 : lossesInARow + (wentBack ? 1 : 0);
        if (wentBack && lossesInARow > 2 * counterCount) { // as a failure, the next call comes after a pause
            throw new IdUnavailableException(
                    tag,
                    "the allocator returned " + range + ", so its counter keeps going back. Check its store",
                    null);
        }
        return justSkipped == null;
    }

    private void report(long expected, long found) {
        log.error(
                "IDs '{}': the store's counter went back from at least {} to {}, as after a failover to a lagging"
                        + " replica or a restore. This generator drops its prefetched IDs, and skips ahead. Duplicate IDs"
                        + " may have been issued, so check your data. {}",
                tag,
                expected,
                found,
                Runbook.ID_COUNTER.see());
        observer.on(new CoordEvent.IdCounterWentBack(tag, expected, found));
    }

    /** The first ID that the generator cannot issue, or that does not fit into the store. */
    private long capacity() {
        return counters().stream()
                .filter(counter -> counter.problem().isEmpty())
                .mapToLong(counter -> counter.next() + Math.min(counter.left(), Long.MAX_VALUE - counter.next()))
                .reduce(limit, Math::min);
    }

    /** Returns the unused end of a range to the store. The result says whether the store accepted it. */
    boolean giveBack(IdRange tail) {
        return allocator.giveBack(tag, tail);
    }

    /**
     * Whether the store has no counter, or this generator has begun it at 1. The first answer stays. An allocator that
     * shows no counters, such as the one in memory, counts as new. Any thread may call this.
     */
    boolean isNew() {
        if (isNew.get() == null) {
            boolean lacksCounter = !(allocator instanceof CounterSource source) || source.lacksCounter(tag);
            isNew.compareAndSet(null, lacksCounter || firstId == 1);
        }
        return Boolean.TRUE.equals(isNew.get());
    }

    /** Any thread may call this. */
    boolean hasFetched() {
        return firstId > 0;
    }

    /** Reads the store without allocating a range. Any thread may call this. */
    List<RangeCounter> counters() {
        return RangeCounter.of(allocator, tag);
    }
}
