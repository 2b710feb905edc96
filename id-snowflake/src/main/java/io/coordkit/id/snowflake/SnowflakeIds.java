package io.coordkit.id.snowflake;

import io.coordkit.ConfigurationException;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdTags;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.internal.IdView;
import io.coordkit.observe.CoordObserver;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Issues IDs that consist of a time, a worker ID and a sequence number, so that IDs sort by time. Generators that
 * run at the same time need different worker IDs. {@code docs/reference/settings.md} lists the settings of
 * generators of type {@code snowflake}.
 *
 * <p><b>Promised:</b> the IDs of one generator never repeat, and they ascend in the order of its calls, even if clocks
 * are wrong. With worker IDs that are leased from a store ({@link #leased}), two generators of the same tag never
 * issue the same ID. A tag is the name of a sequence of IDs. IDs do not repeat even if generators are killed, restarted
 * or paused. The reason is that the store records a time window for a worker ID before the owner uses these times
 * in IDs. The next owner of the worker ID starts after that window.
 *
 * <p>If the store is down, the generator issues IDs until its window ends. After that, calls throw
 * {@link IdUnavailableException} until the store is available again. Another generator may take the worker ID after
 * such an outage, or during a long pause of this process. This generator then leases another worker ID, and its IDs
 * continue to ascend. Until it can use that worker ID, calls throw {@link WorkerLeaseLostException}. This usually takes
 * about one window.
 *
 * <p><b>Not promised:</b> a fixed worker ID and the ordinal of a StatefulSet's pod are not protected by a store.
 * IDs repeat if two processes use such a worker ID at the same time. They also repeat if a process starts while its
 * wall clock is behind the last ID of the previous process. Several generators in one process can safely use the same
 * fixed worker ID. {@link WorkerLeaseSource#guarantees} returns what a store guarantees.
 *
 * <p><b>Time.</b> With a leased worker ID, IDs use the clock of the store. It is read at each renewal, and the
 * machine's monotonic clock measures the time since then. The time in IDs is ahead of this clock by at most
 * {@link SnowflakeOptions#borrow}, by default 0. With a fixed worker ID, IDs use the machine's wall clock, which is
 * read up to ten times a second. If the wall clock is set forward, new IDs use the new time at once. After a clock
 * rollback, new IDs continue from the last time until the clock has caught up. Until then, the time in IDs advances
 * only when all sequence numbers of a time unit are used.
 *
 * <p><b>How.</b> One atomic number holds the last time and sequence number. An ID costs one compare-and-set, and
 * {@link #fill} costs one per time unit.
 *
 * <p>The first ID of a time unit has a random sequence number in the lower half of the range. If the sequence always
 * started at 0, IDs that are issued one at a time would all be divisible by the same power of two. Data that is
 * distributed over partitions by the remainder of the ID would then end up in one partition.
 *
 * <p>Under full load, all sequence numbers of a time unit are used, and the next unit starts at 0. A waiting caller may
 * wake up when that next unit is already over. The generator still uses the unit, up to 100 ms late. Otherwise its IDs
 * would be wasted, and there would be fewer IDs per second. The structure of the IDs is from Twitter's Snowflake
 * (2010).
 *
 * <p><b>Waiting.</b> When all IDs of a time unit are used, callers wait in a queue for the next units, and their
 * threads are parked. Each caller gets its ID when its time unit begins, even if the queue is long. If the clock stands
 * still, callers get {@link IdUnavailableException} after {@link SnowflakeOptions#patience}. An interrupt does not end
 * a wait, and the interrupt flag stays set.
 *
 * <p>Each call checks that the time is still within the reserved window. If the process was paused for longer than the
 * window, the first call waits for the store's answer. If there is no answer, the call throws an exception after one
 * window at most, even if {@link SnowflakeOptions#patience} is longer.
 *
 * <p>Thread-safe.
 *
 * <h2>Threads</h2>
 *
 * <p>Sequences with the same {@code worker-store} and the same {@code worker-...} settings share one connection to that
 * store, and up to three heartbeat threads. While the store hangs, there is one thread for three sequences, and while
 * it answers slowly, up to one for each. A store that hangs delays no heartbeat of another store.
 */
public final class SnowflakeIds implements IdGenerator, IdView.Source {
    private final AtomicBoolean closed = new AtomicBoolean();

    private final String tag;
    private final WorkerLeaseSource source;
    private final SnowflakeOptions options;
    private final SnowflakeLayout layout;
    private final LeaseRenewer renewer;
    private final Runnable onClose;

    private SnowflakeIds(
            String tag, WorkerLeaseSource source, SnowflakeOptions options, LeaseRenewer renewer, Runnable onClose) {
        this.tag = tag;
        this.source = source;
        this.options = options;
        this.layout = options.layout();
        this.renewer = renewer;
        this.onClose = onClose;
    }

    /**
     * Opens a generator with default options. See {@link #fixedWorker(String, int, SnowflakeOptions, CoordObserver)}.
     */
    public static SnowflakeIds fixedWorker(String tag, int worker) {
        return fixedWorker(tag, worker, SnowflakeOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Opens a generator with a fixed worker ID. The caller must ensure that no other process uses this worker ID for
     * the same tag.
     *
     * @param worker 0 to 1,023 in the default layout; different for each process that issues IDs of the tag
     * @throws IllegalArgumentException if the tag or the worker ID is malformed
     * @throws ConfigurationException as {@link #leased}
     */
    public static SnowflakeIds fixedWorker(String tag, int worker, SnowflakeOptions options, CoordObserver observer) {
        return leased(tag, WorkerLeases.fixed(worker), options, observer);
    }

    /**
     * Opens a generator that leases its worker ID from a source. The generator can issue IDs when this method
     * returns. If the worker ID was never used before, this method waits for one {@link SnowflakeOptions#window}.
     * If the last owner released the worker ID, there is no wait.
     *
     * @param source leases worker IDs to any number of generators; the caller closes it after them
     * @throws IllegalArgumentException if the tag is malformed
     * @throws ConfigurationException if the clock is not after the epoch, if the IDs of the layout end within
     *     {@link SnowflakeOptions#horizon}, or if {@link SnowflakeOptions#borrow} is set although the source does not
     *     reserve times
     * @throws IdUnavailableException if all worker IDs are taken or the store does not answer
     */
    public static SnowflakeIds leased(
            String tag, WorkerLeaseSource source, SnowflakeOptions options, CoordObserver observer) {
        SnowflakeIds ids = begin(tag, WorkerStore.of(source), options, observer);
        ids.awaitReady();
        return ids;
    }

    /**
     * Opens a generator that has a worker ID but may not be able to issue IDs yet. {@link #awaitReady} waits until
     * it can.
     */
    static SnowflakeIds begin(String tag, WorkerStore store, SnowflakeOptions options, CoordObserver observer) {
        CoordObserver guarded = observer.guarded();
        SnowflakeIds ids = of(
                tag,
                store.source(),
                options,
                guarded,
                System::nanoTime,
                ClockWait.parked(tag, System::nanoTime, guarded),
                store.release());
        ids.renewer.start(store.heartbeat());
        return ids;
    }

    /** Opens a generator whose lease is renewed only by calls to {@link #renew}. */
    static SnowflakeIds of(
            String tag,
            WorkerLeaseSource source,
            SnowflakeOptions options,
            CoordObserver observer,
            LongSupplier ticker,
            ClockWait clockWait,
            Runnable onClose) {
        IdTags.require(tag);
        WorkerLease lease = source.acquire(tag, options.layout().workers(), options.window());
        try {
            options.requireTime(lease.window().storeNow());
            if (lease.window().isEndless() && !options.borrow().isZero()) {
                throw new ConfigurationException("Ids '" + tag + "': borrow must be PT0S for a worker number of type '"
                        + source.guarantees().source() + "', because only a worker store reserves times; was "
                        + options.borrow());
            }
            WorkerId first = new WorkerId(tag, lease, options, ticker, clockWait);
            LeaseRenewer renewer = new LeaseRenewer(tag, source, options, observer, first);
            renewer.reportAcquired(lease);
            return new SnowflakeIds(tag, source, options, renewer, onClose);
        } catch (RuntimeException e) {
            lease.release(Instant.EPOCH);
            throw e;
        }
    }

    @Override
    public void awaitReady() {
        try {
            renewer.workerId().awaitFirst();
        } catch (IdUnavailableException e) {
            close();
            throw e;
        }
    }

    /** Renews the lease once, or replaces a lost one. Returns whether the generator has a worker ID now. */
    boolean renew() {
        renewer.renew();
        return !renewer.workerId().isLost();
    }

    @Override
    public String tag() {
        return tag;
    }

    /**
     * The worker ID of this generator. If the layout has a datacenter, the datacenter ID is in its high bits. A
     * leased worker ID changes after it was lost. {@link #inspect} tells the worker ID in a given ID.
     */
    public int worker() {
        return renewer.workerId().worker();
    }

    /** The options of this generator. */
    public SnowflakeOptions options() {
        return options;
    }

    /** The time at which the layout's bits for the time are used up. From then on, no IDs can be issued. */
    public Instant expiresAt() {
        return options.expiresAt();
    }

    /** Returns the parts of an ID. See {@link SnowflakeOptions#inspect}. */
    public SnowflakeId inspect(long id) {
        return options.inspect(id);
    }

    /** Returns the range of IDs for a range of times. See {@link SnowflakeOptions#rangeOf}. */
    public IdRange rangeOf(Instant from, Instant to) {
        return options.rangeOf(from, to);
    }

    /** For Coordkit's console. Not for applications: this method may change in any release. */
    @Override
    public IdView view() {
        return new SnowflakeView(tag, options, Optional.of(renewer), () -> source, () -> {});
    }

    @Override
    public long next() {
        return nextAbove(0);
    }

    /**
     * Returns the next ID that is greater than the given ID, which can be from any generator of the same tag. For
     * example, the ID of a reply can then be greater than the ID of its message. If the time in the given ID is ahead
     * of this generator's clock, the method waits.
     *
     * @throws IdUnavailableException as {@link #next()}, or if the given ID is too far ahead
     * @throws IllegalArgumentException if the given ID does not fit the layout
     */
    public long after(long id) {
        options.inspect(id);
        return nextAbove(layout.endOf(layout.unitsOfId(id)));
    }

    private long nextAbove(long position) {
        WorkerId workerId = renewer.workerId();
        return layout.id(workerId.claim(1, position), workerId.worker());
    }

    @Override
    public void fill(long[] ids) {
        WorkerId workerId = renewer.workerId();
        int worker = workerId.worker();
        int filled = 0;
        while (filled < ids.length) {
            int wanted = ids.length - filled;
            long first = workerId.claim(wanted, 0);
            long last = layout.lastOf(first, wanted);
            for (long position = first; position <= last; position++) {
                ids[filled++] = layout.id(position, worker);
            }
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            renewer.close();
            onClose.run();
        }
    }
}
