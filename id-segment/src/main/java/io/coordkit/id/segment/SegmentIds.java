package io.coordkit.id.segment;

import io.coordkit.ConfigurationException;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdTags;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.IdView;
import io.coordkit.observe.CoordObserver;
import java.util.function.LongSupplier;

/**
 * Issues small IDs with few gaps. A {@link RangeAllocator} reserves ranges of IDs in a store, and this generator issues
 * the IDs of these ranges one by one. Each generator has one tag, which is the name of its sequence of IDs. For many
 * tags see {@link Segments}.
 *
 * <p>{@code docs/reference/settings.md} lists the settings of generators of type {@code segment}.
 *
 * <p><b>Promised:</b> IDs never repeat across all processes that use one store. In
 * {@linkplain SegmentMode#STRICT strict} mode, IDs ascend strictly in the order of this generator's calls. So strict
 * mode rejects an allocator that can return a lower range after a higher one, for example one that uses several
 * databases. In {@linkplain SegmentMode#STRIPED striped} mode, IDs ascend within each thread if the allocator's ranges
 * ascend.
 *
 * <p><b>Not promised:</b> IDs of different processes are in no order, because each process has its own ranges. There
 * can also be gaps. A generator that closes returns its unused IDs to the store, which accepts them only if no later
 * range was allocated. If a process dies, its unused IDs are never issued.
 *
 * <p>IDs can repeat if the store loses writes, as in a failover to an asynchronous replica. A generator that sees its
 * counter go back logs an error, drops its fetched IDs, and skips ahead. Other generators may notice nothing.
 *
 * <p><b>How.</b> In strict mode, each ID costs one atomic addition. In striped mode, a thread needs one atomic addition
 * to take many IDs of a range for itself. At the middle and the end of a range, the generator measures how fast IDs are
 * used. If the remaining IDs last for less than {@link SegmentOptions#runway}, a background task fetches another range.
 * This task retries failed calls with growing pauses. Callers wait only when all fetched IDs are used up, and for at
 * most {@link SegmentOptions#patience}. To keep the order, the generator uses up one range before it begins the next.
 *
 * <p>The idea to fetch ranges ahead of time is from Meituan's Leaf (2017). The idea to fetch further ahead when IDs are
 * used faster is from CosId.
 *
 * <p>Thread-safe.
 *
 * <h2>Threads</h2>
 *
 * <p>Sequences with equal settings for their store share its connection and up to eight threads, unless they use
 * several databases. If a caller waits for IDs while all eight are busy, its sequence gets a further thread.
 */
public final class SegmentIds implements PrefetchedIds {
    private final String tag;
    private final SegmentSupply supply;
    private final Runnable onClose;

    private SegmentIds(String tag, SegmentSupply supply, Runnable onClose) {
        this.tag = tag;
        this.supply = supply;
        this.onClose = onClose;
    }

    /**
     * Opens a generator with default options. See {@link #over(String, RangeAllocator, SegmentOptions, CoordObserver)}.
     */
    public static IdGenerator over(String tag, RangeAllocator allocator, CoordObserver observer) {
        return over(tag, allocator, SegmentOptions.DEFAULTS, observer);
    }

    /**
     * Opens a generator. It fetches its first range of IDs when the first ID is requested.
     *
     * @param allocator reserves ranges of IDs in the store; the caller closes it after the generator
     * @throws IllegalArgumentException if the tag is malformed
     * @throws ConfigurationException if the mode is strict and the allocator's ranges do not ascend
     */
    public static IdGenerator over(
            String tag, RangeAllocator allocator, SegmentOptions options, CoordObserver observer) {
        FetchExecutor fetchExecutor = new FetchExecutor();
        return over(
                tag,
                allocator,
                options,
                observer,
                System::nanoTime,
                fetchExecutor,
                Long.MAX_VALUE,
                fetchExecutor::close);
    }

    /** @param limit the first ID that the caller cannot use */
    static PrefetchedIds over(
            String tag,
            RangeAllocator allocator,
            SegmentOptions options,
            CoordObserver observer,
            LongSupplier ticker,
            FetchExecutor fetchExecutor,
            long limit,
            Runnable onClose) {
        IdTags.require(tag);
        requireOrder(tag, allocator, options);
        CoordObserver guarded = observer.guarded();
        RangeFetch fetch = new RangeFetch(tag, allocator, guarded, ticker, limit);
        SegmentSupply supply = new SegmentSupply(tag, fetch, options, guarded, ticker, fetchExecutor);
        return switch (options.mode()) {
            case STRICT -> new SegmentIds(tag, supply, onClose);
            case STRIPED -> new StripedIds(tag, supply, onClose);
        };
    }

    static void requireOrder(String tag, RangeAllocator allocator, SegmentOptions options) {
        if (options.mode() == SegmentMode.STRICT && !allocator.guarantees().contains(RangeGuarantee.ASCENDING)) {
            throw new ConfigurationException(
                    "Ids '" + tag + "': mode strict needs ranges that ascend, and the ranges of "
                            + "several databases do not. Use mode striped or one database");
        }
    }

    @Override
    public String tag() {
        return tag;
    }

    @Override
    public long next() {
        return supply.next();
    }

    /** As {@link IdGenerator#fill}. If several ranges have to be fetched, the maximum wait applies to each of them. */
    @Override
    public void fill(long[] ids) {
        supply.fill(ids, 0);
    }

    @Override
    public void prefetch() {
        supply.prefetch();
    }

    /** For Coordkit's console. Not for applications: this method may change in any release. */
    @Override
    public IdView view() {
        return supply.view();
    }

    /** Internal: applications should not call this method. */
    @Override
    public void continueAbove(LongSupplier last) {
        supply.continueAbove(last.getAsLong(), false);
    }

    /** Internal: applications should not call this method. */
    @Override
    public void startAbove(LongSupplier last) {
        supply.startAbove(last, false);
    }

    @Override
    public void close() {
        if (supply.close()) {
            onClose.run();
        }
    }
}
