package io.coordkit.micrometer;

import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.IdCounterWentBack;
import io.coordkit.observe.CoordEvent.IdRangeAllocated;
import io.coordkit.observe.CoordEvent.IdStalled;
import io.coordkit.observe.CoordEvent.LockAcquired;
import io.coordkit.observe.CoordEvent.LockLost;
import io.coordkit.observe.CoordEvent.LockNotAcquired;
import io.coordkit.observe.CoordEvent.LockReleased;
import io.coordkit.observe.CoordEvent.LockRequested;
import io.coordkit.observe.CoordEvent.TxnDecided;
import io.coordkit.observe.CoordEvent.TxnFinished;
import io.coordkit.observe.CoordEvent.TxnNeedsAttention;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.OutboxEvent;
import io.coordkit.saga.SagaEvent;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Publishes the events of locks, ID generators, transactions, sagas and messages as Micrometer metrics. Pass it to
 * {@link io.coordkit.Coordkit#open(io.coordkit.CoordkitConfig, CoordObserver)} or to the builder of a client.
 *
 * <table>
 * <caption>Metrics</caption>
 * <tr><th>Name</th><th>Type</th><th>Meaning</th><th>Tags</th></tr>
 * <tr><td>{@code coordkit.lock.acquire}</td><td>timer</td><td>how long callers waited for a lock</td><td>backend,
 * family, outcome: {@code acquired} or why not, such as {@code busy}</td></tr>
 * <tr><td>{@code coordkit.lock.hold}</td><td>timer</td><td>how long locks were held</td><td>backend, family</td></tr>
 * <tr><td>{@code coordkit.lock.waiting}</td><td>gauge</td><td>callers that wait for a lock now</td><td>backend,
 * family</td></tr>
 * <tr><td>{@code coordkit.lock.lost}</td><td>counter</td><td>locks that were lost while they were held</td><td>backend,
 * family</td></tr>
 * <tr><td>{@code coordkit.id.stalled}</td><td>timer</td><td>how long callers waited for an ID, if they had to
 * wait</td><td>tag, reason</td></tr>
 * <tr><td>{@code coordkit.id.regressions}</td><td>counter</td><td>how often the counter in an ID store went
 * back</td><td></td></tr>
 * <tr><td>{@code coordkit.txn.decide}</td><td>timer</td><td>from the beginning of a transaction to its
 * decision</td><td>backend, outcome: {@code committed} or {@code aborted}</td></tr>
 * <tr><td>{@code coordkit.txn.finish}</td><td>timer</td><td>from the beginning until all participants have
 * acknowledged</td><td>backend, outcome</td></tr>
 * <tr><td>{@code coordkit.txn.attention}</td><td>counter</td><td>transactions and sagas that an operator must
 * repair</td><td>backend</td></tr>
 * </table>
 *
 * <p>The tag {@code backend} is the lock store, such as {@code redis}, or the kind of coordinator, such as {@code tcc}.
 * The tag {@code family} is the first part of a lock's name, up to a colon, a slash or the first word with a digit. For
 * {@code sku:4711} it is {@code sku}, and for {@code cart-ab3f} it is {@code cart}. The number of families is limited,
 * and further locks count as {@code other}. No tag contains the ID of a transaction, a fencing token or a lock's
 * holder.
 *
 * <p>Thread-safe.
 *
 * <h2>Metrics of sagas and the outbox</h2>
 *
 * <p>All {@code coordkit.saga} metrics have the tag {@code saga}:
 *
 * <ul>
 *   <li>{@code started} (counter): also if the starting transaction rolled back
 *   <li>{@code step} (timer): attempts, by {@code step}, {@code call} (action or compensation) and {@code outcome}
 *       (done, refused or failed)
 *   <li>{@code aborted} (counter): by {@code cause} (refused, deadline, cancelled or timeout)
 *   <li>{@code finish} (timer): the duration, by {@code outcome} (completed, compensated or abandoned)
 *   <li>{@code takeovers} (counter): sagas taken over from failed processes
 *   <li>{@code open}, {@code attention}, {@code unregistered} (gauges, by {@code version}): all unfinished sagas, those
 *       that need attention, and those whose definition no running process has
 * </ul>
 *
 * <p>All {@code coordkit.outbox} metrics have the tag {@code destination}:
 *
 * <ul>
 *   <li>{@code sent}, {@code failed} (counters): written messages, including those rolled back, and failed attempts
 *   <li>{@code deliver}, {@code delay} (timers): successful deliveries, and the time from {@code send} to the
 *       acknowledgement
 *   <li>{@code backlog}, {@code blocked}, {@code oldest} (gauges): undelivered messages, failed ones, and the age of
 *       the oldest in seconds
 * </ul>
 */
public final class MicrometerObserver implements CoordObserver {
    /** The greatest number of lock families, unless another one is set. */
    public static final int DEFAULT_FAMILIES = 50;

    private final MeterRegistry registry;
    private final LockNameFamilies families;
    private final Map<Tags, AtomicInteger> waiting;
    private final SagaMetrics sagas;
    private final OutboxMetrics messages;
    private final String backend;

    private MicrometerObserver(MeterRegistry registry, LockNameFamilies families) {
        this.registry = registry;
        this.families = families;
        this.waiting = new ConcurrentHashMap<>();
        this.sagas = new SagaMetrics(registry);
        this.messages = new OutboxMetrics(registry);
        this.backend = "none";
    }

    private MicrometerObserver(MicrometerObserver shared, String backend) {
        this.registry = shared.registry;
        this.families = shared.families;
        this.waiting = shared.waiting;
        this.sagas = shared.sagas;
        this.messages = shared.messages;
        this.backend = backend;
    }

    /** Returns an observer that publishes to this registry, with up to {@value #DEFAULT_FAMILIES} lock families. */
    public static MicrometerObserver of(MeterRegistry registry) {
        return of(registry, DEFAULT_FAMILIES);
    }

    /**
     * Returns an observer that publishes to this registry.
     *
     * @param mostFamilies the greatest number of different values of the tag {@code family}, 1 or greater
     */
    public static MicrometerObserver of(MeterRegistry registry, int mostFamilies) {
        return new MicrometerObserver(registry, new LockNameFamilies(mostFamilies));
    }

    @Override
    public CoordObserver forBackend(String name) {
        // Prometheus does not see the first increase of a counter that did not exist before.
        registry.counter("coordkit.txn.attention", "backend", name);
        return new MicrometerObserver(this, name);
    }

    @Override
    public void on(CoordEvent event) {
        if (event instanceof LockRequested requested) {
            waiting(requested.lock()).incrementAndGet();
        } else if (event instanceof LockAcquired acquired) {
            waiting(acquired.lock()).decrementAndGet();
            registry.timer("coordkit.lock.acquire", ofLock(acquired.lock()).and("outcome", "acquired"))
                    .record(acquired.waited());
            registry.counter("coordkit.lock.lost", ofLock(acquired.lock())); // exists before the first loss
        } else if (event instanceof LockNotAcquired refused) {
            waiting(refused.lock()).decrementAndGet();
            registry.timer("coordkit.lock.acquire", ofLock(refused.lock()).and("outcome", refused.reason()))
                    .record(refused.waited());
        } else if (event instanceof LockReleased released) {
            registry.timer("coordkit.lock.hold", ofLock(released.lock())).record(released.held());
        } else if (event instanceof LockLost lost) {
            registry.counter("coordkit.lock.lost", ofLock(lost.lock())).increment();
        } else if (event instanceof IdStalled stalled) {
            registry.timer("coordkit.id.stalled", "tag", stalled.tag(), "reason", stalled.reason())
                    .record(stalled.waited());
        } else if (event instanceof IdRangeAllocated) {
            registry.counter("coordkit.id.regressions"); // exists before the first one
        } else if (event instanceof IdCounterWentBack) {
            registry.counter("coordkit.id.regressions").increment();
        } else if (event instanceof TxnDecided decided) {
            registry.timer("coordkit.txn.decide", ofTransaction(decided.committed()))
                    .record(decided.sinceBegin());
        } else if (event instanceof TxnFinished finished) {
            registry.timer("coordkit.txn.finish", ofTransaction(finished.committed()))
                    .record(finished.sinceBegin());
        } else if (event instanceof TxnNeedsAttention || event instanceof SagaEvent.NeedsAttention) {
            registry.counter("coordkit.txn.attention", "backend", backend).increment();
        } else if (event instanceof SagaEvent ofSaga) {
            sagas.on(ofSaga);
        } else if (event instanceof SagaEvent.Counted count) {
            sagas.on(count);
        } else if (event instanceof OutboxEvent ofMessage) {
            messages.on(ofMessage);
        }
    }

    private Tags ofLock(String name) {
        return Tags.of("backend", backend, "family", families.of(name));
    }

    private Tags ofTransaction(boolean committed) {
        return Tags.of("backend", backend, "outcome", committed ? "committed" : "aborted");
    }

    private AtomicInteger waiting(String lock) {
        return waiting.computeIfAbsent(
                ofLock(lock), tags -> registry.gauge("coordkit.lock.waiting", tags, new AtomicInteger()));
    }
}
