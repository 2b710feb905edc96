package io.coordkit.id.segment;

import io.coordkit.CoordException;
import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.internal.IdView;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the fetched ranges of IDs, called segments, and issues the IDs of the oldest one. {@link BackgroundFetch}
 * fetches new segments.
 *
 * <p>Most calls need no lock. A caller takes the lock only at the middle and at the end of a segment. The lock is never
 * held during a call to the allocator or to the observer. Thread-safe.
 */
final class SegmentSupply {
    /** The greatest number of segments that are kept in addition to the current one. */
    static final int MAX_AHEAD = 16;

    private static final Duration HURRY_AFTER = Duration.ofMillis(100);
    private static final Logger log = LoggerFactory.getLogger(SegmentSupply.class);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final String tag;
    private final RangeFetch ranges;
    private final BackgroundFetch fetch;
    private final FetchExecutor fetchExecutor;
    private final Duration maxWait;
    private final boolean scarce;
    private final CoordObserver observer;
    private final LongSupplier ticker;
    private volatile Segment current = Segment.empty();
    private final Deque<Segment> following = new ArrayDeque<>();
    private final UsageRate rate;
    private long usedBefore;
    private boolean closed;
    private final AtomicInteger losses = new AtomicInteger();
    private volatile Runnable afterLoss = () -> {};

    SegmentSupply(
            String tag,
            RangeFetch ranges,
            SegmentOptions options,
            CoordObserver observer,
            LongSupplier ticker,
            FetchExecutor fetchExecutor) {
        this.tag = tag;
        this.ranges = ranges;
        this.maxWait = options.patience();
        this.scarce = options.maxStep() == 1;
        this.observer = observer;
        this.ticker = ticker;
        this.rate = new UsageRate(options.runway(), options.maxStep(), ticker.getAsLong());
        this.fetch = new BackgroundFetch(
                tag, ranges, fetchExecutor, lock, changed, rate::idsToRequest, this::add, this::dropAll);
        this.fetchExecutor = fetchExecutor;
    }

    /** How often all segments were dropped. IDs that were claimed before this number changed must not be issued. */
    int losses() {
        return losses.get();
    }

    /** Sets a task that runs after each change of {@link #losses}. */
    void afterLoss(Runnable task) {
        afterLoss = task;
    }

    Segment current() {
        return current;
    }

    /** The time until which a call that begins now may wait for IDs, as a value of the ticker. */
    long deadline() {
        return ticker.getAsLong() + maxWait.toNanos();
    }

    /** Returns the next ID. Almost all calls use only this short method, so the compiler can inline it. */
    long next() {
        Segment segment = current;
        long offset = segment.claim(1);
        return segment.needsNoCheck(offset + 1) ? segment.id(offset) : nextWithCheck(segment, offset);
    }

    private long nextWithCheck(Segment claimedFrom, long claimed) {
        Segment segment = claimedFrom;
        long offset = claimed;
        if (offset >= segment.size()) {
            long deadline = deadline();
            while (offset >= segment.size()) {
                segment = awaitSegment(deadline);
                offset = segment.claim(1);
            }
        }
        checkSupply(segment, offset + 1);
        return segment.id(offset);
    }

    /**
     * Fetches more IDs if too few are left. Call this method after each claim for which {@link Segment#needsNoCheck}
     * returns false.
     *
     * @param end the position after the last claimed one
     */
    void checkSupply(Segment segment, long end) {
        if (!segment.needsNoCheck(end) && segment.isFirstPastMiddle()) {
            prefetch();
        }
    }

    /**
     * Fills the array from index {@code from} to its end. If several segments have to be fetched, the maximum wait
     * applies to each of them.
     */
    void fill(long[] ids, int from) {
        Segment segment = current;
        for (int filled = from; filled < ids.length; ) {
            int wanted = ids.length - filled;
            long offset = segment.claim(wanted);
            if (offset >= segment.size()) {
                segment = awaitSegment(deadline());
                continue;
            }
            int got = (int) Math.min(wanted, segment.size() - offset);
            checkSupply(segment, offset + got);
            ascend(ids, filled, got, segment.id(offset));
            filled += got;
        }
    }

    /**
     * Writes ascending IDs into a part of the array. This loop is a method of its own so that the compiler can
     * vectorize it.
     */
    static void ascend(long[] ids, int from, int count, long first) {
        for (int i = 0; i < count; i++) {
            ids[from + i] = first + i;
        }
    }

    /** Starts to fetch IDs in the background if too few are left. */
    void prefetch() {
        lock.lock();
        try {
            fetchIfLow();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the current segment, and waits if no IDs are left. Other threads may use up the segment before the caller
     * claims IDs from it.
     *
     * @throws IdUnavailableException if there are no IDs until the deadline, the caller is interrupted while waiting,
     *     or this supply is closed
     */
    Segment awaitSegment(long deadline) {
        long began = ticker.getAsLong();
        boolean waited = false;
        lock.lock();
        try {
            long remaining = deadline - began;
            while (!advance()) {
                if (waited && !fetch.isActive() && fetch.failure() != null) {
                    throw unavailable("the allocator failed");
                }
                if (fetch.failure() instanceof IdUnavailableException refusal && refusal.isLasting()) {
                    throw unavailable("the store has none"); // fetching continues, because the cause may be fixed
                }
                fetch.start();
                if (remaining <= 0) {
                    throw unavailable("the allocator returned no range within " + LogText.duration(maxWait));
                }
                waited = true;
                long slice = Math.min(remaining, HURRY_AFTER.toNanos());
                long unspent = changed.awaitNanos(slice);
                remaining -= slice - unspent;
                if (unspent <= 0) {
                    fetch.hurry();
                }
            }
            return current;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted while waiting for the allocator");
        } finally {
            lock.unlock();
            if (waited) {
                observer.on(new CoordEvent.IdStalled(tag, "allocator", Duration.ofNanos(ticker.getAsLong() - began)));
            }
        }
    }

    private IdUnavailableException unavailable(String what) {
        RuntimeException failure = fetch.failure();
        return new IdUnavailableException(tag, failure == null ? what : what + ": " + failure.getMessage(), failure);
    }

    /** The exception that callers get after the generator was closed. */
    IdUnavailableException closedException() {
        return new IdUnavailableException(Kind.REFUSED, tag, "the generator is closed", null);
    }

    /**
     * If the current segment is used up, replaces it by the next fetched segment that has IDs. Returns false if there
     * is none, so that the caller must wait. The caller must hold the lock.
     */
    private boolean advance() {
        if (closed) {
            throw closedException();
        }
        boolean moved = false;
        while (current.isUsedUp()) {
            Segment next = following.poll();
            if (next == null) {
                return false;
            }
            usedBefore += current.size();
            current = next;
            moved = true;
        }
        if (moved) {
            fetchIfLow();
        }
        return true;
    }

    /** Starts a fetch if too few IDs are left for the present rate of use. The caller must hold the lock. */
    private void fetchIfLow() {
        long used = current.used();
        rate.record(usedBefore + used, ticker.getAsLong());
        long remaining = remaining();
        boolean pastMiddle = following.isEmpty() && used >= current.size() / 2;
        if (pastMiddle || (following.size() < maxAhead() && rate.isLow(remaining))) {
            fetch.start();
        }
    }

    private long remaining() {
        return current.size()
                - current.used()
                + following.stream().mapToLong(Segment::size).sum();
    }

    IdView view() {
        return new SegmentView(tag, ranges::counters, Optional.of(this), () -> {});
    }

    /** Why callers get no ID now. Only failures that are retried in the background count, because they end alone. */
    Optional<String> problem() {
        lock.lock();
        try {
            RuntimeException failure = fetch.failure();
            return closed || failure == null || !fetch.isActive() || remaining() > 0
                    ? Optional.empty()
                    : Optional.of("Ids '" + tag + "': none are left, and the allocator returned no range. Restore the"
                            + " store, or remove this cause: " + failure.getMessage() + ". " + Runbook.IDS.see());
        } finally {
            lock.unlock();
        }
    }

    IdView.Fetched fetched() {
        lock.lock();
        try {
            long remaining = remaining();
            return new IdView.Fetched(remaining, rate.timeToUse(remaining));
        } finally {
            lock.unlock();
        }
    }

    /**
     * The greatest number of segments to keep in addition to the current one. It is 1 if only single IDs may be
     * fetched, because other processes need the rest. The caller must hold the lock.
     */
    private int maxAhead() {
        return scarce && current.size() <= 1 ? 1 : MAX_AHEAD;
    }

    /** Adds a segment that was fetched. The caller must hold the lock. */
    private void add(Segment fetched) {
        if (fetched.id(0) > ranges.lastUsed) { // it may have risen during the fetch
            following.add(fetched);
        }
        fetchIfLow();
    }

    /**
     * Issues only IDs above this one from now on.
     *
     * @param hasBlocks whether threads keep claimed IDs for later, which may be lower
     */
    void continueAbove(long last, boolean hasBlocks) {
        lock.lock();
        try {
            if (!closed && last > ranges.lastUsed) {
                ranges.lastUsed = last;
                if (hasBlocks
                        || Stream.concat(Stream.of(current), following.stream())
                                .anyMatch(segment -> !segment.isUsedUp() && segment.id(segment.used()) <= last)) {
                    dropAll();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** As {@link #continueAbove}, if the sequence is new. Otherwise the supplier is not called. */
    void startAbove(LongSupplier last, boolean hasBlocks) {
        if (ranges.isNew()) {
            continueAbove(last.getAsLong(), hasBlocks);
            if (ranges.hasFetched()) {
                prefetch(); // raises the counter now, because generators that open later trust it
            }
        }
    }

    /** Drops all segments, because a store that has lost writes may give their IDs to other processes too. */
    private void dropAll() {
        lock.lock();
        try {
            following.clear();
            usedBefore += current.size() - retireCurrent().map(IdRange::size).orElse(0L);
            losses.incrementAndGet();
            afterLoss.run();
        } finally {
            lock.unlock();
        }
    }

    /** Ends the current segment, and returns its unused IDs. The caller must hold the lock. */
    private Optional<IdRange> retireCurrent() {
        Optional<IdRange> unused = current.drain();
        current = Segment.empty();
        return unused;
    }

    /**
     * Ends all waiting calls with an exception, and returns the unused IDs to the store, as
     * {@link FetchExecutor#runAtClose} says.
     *
     * @return false if this supply was already closed
     */
    boolean close() {
        lock.lock();
        try {
            if (closed) {
                return false;
            }
            closed = true;
            changed.signalAll();
            fetch.stop();
            retireCurrent().map(Segment::of).ifPresent(following::addFirst);
        } finally {
            lock.unlock();
        }
        fetchExecutor.runAtClose(this::returnUnused);
        return true;
    }

    /** First waits briefly for a running call to the allocator, so that the allocator can be closed afterwards. */
    private void returnUnused() {
        Deque<Segment> unused;
        lock.lock();
        try {
            fetch.awaitCall();
            unused = new ArrayDeque<>(following);
            following.clear();
        } finally {
            lock.unlock();
        }
        // Starts with the newest segment, because the store accepts IDs only if no later IDs were allocated.
        boolean takenBack = true;
        while (takenBack && !unused.isEmpty()) {
            takenBack = giveBack(unused.removeLast().drain().orElseThrow());
        }
    }

    private boolean giveBack(IdRange tail) {
        try {
            return ranges.giveBack(tail);
        } catch (CoordException e) {
            log.info(
                    "Ids '{}': the store did not confirm that it took back the unused ids {}. They may never be"
                            + " issued: {}",
                    tag,
                    tail,
                    e.toString());
            return false;
        }
    }
}
