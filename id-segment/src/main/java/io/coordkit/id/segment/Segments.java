package io.coordkit.id.segment;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdTags;
import io.coordkit.id.RangeAllocator;
import io.coordkit.observe.CoordObserver;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Creates and keeps ID generators for many tags. A tag is the name of a sequence of IDs. All generators share one
 * allocator and two background threads. Each generator keeps the promises of {@link SegmentIds}.
 *
 * <p>Thread-safe. {@link #close} closes the generators but not the allocator.
 */
public final class Segments implements AutoCloseable {
    private static final int MIN_SHARES = 1_000;

    private final RangeAllocator allocator;
    private final SegmentOptions options;
    private final CoordObserver observer;
    private final InstantSource clock;
    private final LongSupplier ticker;
    private final FetchExecutor fetchExecutor;
    private final Runnable onClose;
    private final Map<String, PrefetchedIds> open = new ConcurrentHashMap<>();
    private final Set<DailyIds> daily = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();

    private Segments(
            RangeAllocator allocator,
            SegmentOptions options,
            CoordObserver observer,
            InstantSource clock,
            LongSupplier ticker,
            FetchExecutor fetchExecutor,
            Runnable onClose) {
        this.fetchExecutor = fetchExecutor;
        this.onClose = onClose;
        this.allocator = allocator;
        this.options = options;
        this.observer = observer;
        this.clock = clock;
        this.ticker = ticker;
    }

    /**
     * Creates an instance that has no generators yet.
     *
     * @param allocator reserves ranges of IDs in the store; the caller closes it after this instance
     * @throws ConfigurationException if the mode is strict and the allocator's ranges do not ascend
     */
    public static Segments over(RangeAllocator allocator, SegmentOptions options, CoordObserver observer) {
        return over(allocator, options, observer, InstantSource.system(), System::nanoTime);
    }

    static Segments over(
            RangeAllocator allocator,
            SegmentOptions options,
            CoordObserver observer,
            InstantSource clock,
            LongSupplier ticker) {
        SegmentIds.requireOrder("*", allocator, options);
        FetchExecutor own = new FetchExecutor();
        return new Segments(allocator, options, observer, clock, ticker, own, own::close);
    }

    /** Creates an instance on a store that other sequences may use too. Closing the instance runs {@code leave}. */
    static Segments on(SharedStore store, SegmentOptions options, CoordObserver observer, Runnable leave) {
        SegmentIds.requireOrder("*", store.allocator(), options);
        return new Segments(
                store.allocator(),
                options,
                observer,
                InstantSource.system(),
                System::nanoTime,
                store.executor(),
                leave);
    }

    /**
     * Returns the generator for a tag. Repeated calls return the same generator until it is closed.
     *
     * @throws IllegalArgumentException if the tag is malformed
     * @throws IllegalStateException if this instance is closed
     */
    public IdGenerator ids(String tag) {
        requireOpen();
        return open.computeIfAbsent(tag, any -> generator(tag, options, Long.MAX_VALUE, () -> open.remove(tag)));
    }

    private PrefetchedIds generator(String tag, SegmentOptions its, long limit, Runnable afterClose) {
        return SegmentIds.over(tag, allocator, its, observer, ticker, fetchExecutor, limit, afterClose);
    }

    /**
     * Opens a generator whose IDs consist of the date and a counter, for example for order numbers. The date has eight
     * digits. The counter starts at 1 each day. With 6 digits for the counter, the third ID of 25 November 2026 is
     * 20261125000003. Each call opens a new generator that fetches its own IDs, so call this method once and keep the
     * generator.
     *
     * <p>Within one process, the date in the IDs never goes back. In the store, each day has its own tag, such as
     * {@code order:20261125}. You may delete the tags of past days. The first IDs of a day are fetched in advance.
     * {@link SegmentOptions#runway} says how long before midnight, but it is always at least 10 s and at most 1 h.
     *
     * <p>A generator fetches at most a thousandth of a day's IDs at once, or one {@code step} of the allocator if that
     * is more. Choose a small {@code step}, so that other processes get IDs too. With a counter of 3 digits, for
     * example, use 1.
     *
     * @param zone the time zone that defines midnight
     * @param digits the number of digits of the counter, 1 to 10. If all IDs of a day are used up, calls fail until the
     *     next day
     * @throws IllegalArgumentException if {@code digits} is out of range, or if the tag is malformed or too long with
     *     the date added
     */
    public IdGenerator daily(String tag, ZoneId zone, int digits) {
        requireOpen();
        IdTags.require(tag);
        SegmentSetting.DAILY_DIGITS.check("digits", digits);
        // The limit is small because other processes cannot use the numbers that this process has fetched.
        SegmentOptions dailyOptions = options.withMaxStep(Math.min(options.maxStep(), shareOfADay(digits)));
        DailyIds ids = DailyIds.open(
                tag,
                zone,
                digits,
                clock,
                options.runway(),
                // DailyIds closes it after midnight.
                day -> generator(day, dailyOptions, DailyIds.powerOfTen(digits), () -> {}),
                fetchExecutor,
                daily::remove);
        daily.add(ids);
        return ids;
    }

    /**
     * The greatest number of IDs that a process requests at once if the counter has this many digits and starts again
     * each day.
     */
    static int shareOfADay(int digits) {
        return (int) Math.max(1, Math.round(Math.pow(10, digits)) / MIN_SHARES);
    }

    private void requireOpen() {
        if (closed.get()) {
            throw new IllegalStateException("These segments are closed; open new ones");
        }
    }

    /**
     * Closes all generators and returns their unused IDs to the store. Waiting calls end with an exception. Idempotent.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            daily.forEach(DailyIds::close);
            open.values().forEach(IdGenerator::close);
            onClose.run();
        }
    }
}
