package io.coordkit.txn.outbox;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.outbox.Destination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of one destination in this process. Its thread scans and claims messages, passes them to
 * {@link DestinationCalls}, and stores the results.
 *
 * <p>Two scans take turns. The sweep reads all keys at each poll, which gives the guarantee. The other scan reads only
 * the keys that are known to have messages, for example after a commit in this process. So these keys wait neither for
 * the poll, nor until the sweep has passed a large backlog or many blocked keys. Both claim only first attempts. They
 * leave retries and suspects to two further scans, which read nothing while there are none.
 *
 * <p>A poll begins with one read for all destinations. If this destination has no message, there is no sweep.
 * Thread-safe.
 */
final class MessageSender {

    /** The least time between two rounds. Under load, each statement then handles many messages. */
    private static final long GATHER = Duration.ofMillis(4).toNanos();

    /** The same after a round that has claimed a few messages. They show a steady load, and no backlog. */
    private static final long GATHER_LONGER = Duration.ofMillis(10).toNanos();

    private static final int FEW = 64;

    /** If first attempts have no room for so long, the other scans stop relying on the sweep. */
    private static final long MAX_PAUSE = Duration.ofSeconds(5).toNanos();

    /** Further keys are left to the sweep, which limits the memory. */
    static final int MAX_WOKEN = 4096;

    private static final Backoff AFTER_FAILURE = Backoff.forFailures(Duration.ofMillis(50), Duration.ofSeconds(2));
    private static final Logger log = LoggerFactory.getLogger(MessageSender.class);

    private final String name;
    private final SenderParts parts;
    private final Supplier<Duration> idleTime;
    private final DestinationCalls calls;
    private final OpenBatches open;
    private final Thread thread;
    private final long tick;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final Semaphore signal = new Semaphore(0);

    private final Set<MessageKey> woken = ConcurrentHashMap.newKeySet();

    /** Where the next sweep begins. Null if it can wait for the poll. */
    private final AtomicReference<@Nullable MessageKey> wanted = new AtomicReference<>();

    /** The first key that this process has written since {@link #writtenSince}, and in the interval before it. */
    private final AtomicReference<@Nullable MessageKey> written = new AtomicReference<>();

    private volatile @Nullable MessageKey writtenBefore;
    private volatile boolean isStopped;

    // Used only by the sender's thread.
    private final MessageScan sweep;
    private final MessageScan visit;
    private final MessageScan repeats;
    private final MessageScan suspects;

    /** All scans, in the order of their turns. */
    private final List<MessageScan> scans;

    private long nextPoll = System.nanoTime();
    private long nextSupervision = nextPoll;
    private long lastRoom = nextPoll;
    private long writtenSince = nextPoll;

    /** @param idleTime see {@link io.coordkit.internal.concurrent.SharedPoll#idleTime} */
    MessageSender(String name, Destination destination, SenderParts parts, Supplier<Duration> idleTime) {
        this.name = name;
        this.parts = parts;
        this.idleTime = idleTime;
        this.calls = new DestinationCalls(name, destination, parts);
        this.open = new OpenBatches(parts, calls);
        this.sweep = new MessageScan(name, AttemptKind.FIRST, parts, open, this::wake, this::route);
        this.visit = new MessageScan(name, AttemptKind.FIRST, parts, open, this::wake, this::route);
        this.repeats = new MessageScan(name, AttemptKind.REPEAT, parts, open, this::wake, this::route);
        this.suspects = new MessageScan(name, AttemptKind.SUSPECT, parts, open, this::wake, this::route);
        this.scans = new ArrayList<>(List.of(visit, sweep, repeats, suspects));
        this.tick = Math.min(MessageBatch.TURN, parts.lease().toNanos()) / 10;
        this.thread = parts.threads().create("coordkit-outbox-" + name, this::run);
    }

    void start() {
        thread.start();
    }

    /** Remembers a key for {@link #wakeForWritten}. */
    void written(MessageKey key) {
        written.updateAndGet(before -> MessageKey.min(before, key));
    }

    /**
     * Sweeps from the first key that this process has written lately. That avoids most of the deleted rows that the
     * index still has. Returns false if there is no such key.
     */
    boolean wakeForWritten() {
        MessageKey recent = written.get();
        MessageKey earlier = writtenBefore;
        MessageKey first = recent == null ? earlier : MessageKey.min(earlier, recent);
        if (first != null) {
            sweepFrom(first);
        }
        return first != null;
    }

    /** Scans this key. */
    void wake(MessageKey key) {
        if (woken.size() >= MAX_WOKEN) {
            sweepFrom(key);
        } else if (woken.add(key)) {
            signal.release();
        }
    }

    /** Scans this key and all later ones. */
    void sweepFrom(MessageKey from) {
        if (wanted.getAndUpdate(before -> MessageKey.min(before, from)) == null) {
            signal.release();
        }
    }

    /**
     * Another process has written a message, whose key is unknown. Behind many blocked keys, a sweep for each hint would
     * keep the database busy, so the message then waits for the poll.
     */
    void hinted() {
        if (!sweep.isBehindBlockedKeys()) {
            sweepFrom(MessageKey.FIRST);
        }
    }

    /** Interrupts running calls. The result completes when the thread has stored its last results. */
    CompletableFuture<Boolean> stop() {
        isStopped = true;
        signal.release();
        return ended;
    }

    private void run() {
        try {
            for (int failures = 0; !isStopped; ) {
                failures = tryRound(failures);
            }
            finish();
        } catch (RuntimeException e) {
            log.warn(
                    "The last deliveries to '{}' could not be stored: {}. They are repeated after their lease",
                    name,
                    LogText.brief(e));
        } finally {
            open.forEach(batch -> batch.abort(null));
            calls.close();
            ended.complete(true);
        }
    }

    /** Returns the number of rounds that have failed in a row. */
    private int tryRound(int failures) {
        try {
            round();
            return 0;
        } catch (RuntimeException | Error e) { // without this thread, no message would ever be delivered
            if (failures == 0) {
                log.warn("Deliveries to '{}' are delayed until the database works again. No message is lost", name, e);
            }
            long end = System.nanoTime() + AFTER_FAILURE.after(failures + 1).toNanos();
            while (!isStopped && end - System.nanoTime() > 0) {
                await(end - System.nanoTime());
            }
            return failures + 1;
        }
    }

    private void round() {
        long began = System.nanoTime();
        signal.drainPermits();
        supervise(began);
        open.settle(this::resume);
        if (isStopped) {
            return;
        }
        beginScans(began);
        int claimed = claim();
        long now = System.nanoTime();
        long untilSweep = sweep.isRunning() || wanted.get() != null ? sweep.rest(now) : nextPoll - now;
        long untilVisit = woken.isEmpty() ? Long.MAX_VALUE : visit.rest(now);
        long idle = sweep.hasRoom() ? Math.min(untilSweep, untilVisit) : tick;
        for (MessageScan scan : scans) {
            if (scan.isRunning()) {
                long rest = scan.hasRoom() ? scan.rest(now) : tick;
                if (rest <= 0) {
                    return;
                }
                idle = Math.min(idle, rest);
            }
        }
        if (!isStopped) {
            await(open.isEmpty() ? idle : Math.min(idle, tick));
        }
        long end = began + (claimed > 1 && claimed < FEW ? GATHER_LONGER : GATHER);
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    private void supervise(long now) {
        if (now - nextSupervision >= 0) {
            nextSupervision = now + tick;
            open.supervise(now);
        }
    }

    /** Handles a message that a scan has found, but may not claim. */
    private void route(StoredMessage message) {
        if (message.deaths() >= CrashSuspects.MAX_DEATHS) {
            calls.stop(message);
        } else if (message.attempt() != AttemptKind.FIRST) {
            scanAfterFailure(message.attempt()).request(message.key());
        }
    }

    private void resume(MessageBatch ended) {
        if (ended.attempt() != AttemptKind.FIRST && ended.delivered().isEmpty()) {
            scanAfterFailure(ended.attempt()).returnTo(ended.key());
        } else {
            wake(ended.key());
        }
    }

    private MessageScan scanAfterFailure(AttemptKind kind) {
        return kind == AttemptKind.REPEAT ? repeats : suspects;
    }

    private void beginScans(long now) {
        if (!sweep.hasRoom()) {
            if (now - lastRoom >= MAX_PAUSE) {
                lastRoom = now;
                repeats.request(MessageKey.FIRST);
                repeats.request(MessageKey.LAST);
            }
            return;
        }
        lastRoom = now;
        if (!sweep.isRunning()) {
            beginSweep(now);
        }
        if (!visit.isRunning() && !woken.isEmpty()) {
            NavigableSet<MessageKey> keys = new TreeSet<>(woken);
            keys.forEach(woken::remove);
            visit.beginFor(keys);
        }
    }

    /** Reads one page of each scan, and returns the number of claimed messages. */
    private int claim() {
        int claimed = 0;
        for (MessageScan scan : List.copyOf(scans)) {
            for (MessageBatch batch : scan.next()) {
                if (claimed == 0) { // the scan that had the first choice has the last one next time
                    scans.remove(scan);
                    scans.add(scan);
                }
                open.add(batch);
                calls.start(batch, signal::release);
                claimed += batch.messages.size();
            }
        }
        return claimed;
    }

    private void beginSweep(long now) {
        boolean readsAll = now - nextPoll >= 0 && poll(now);
        MessageKey from = wanted.getAndSet(null);
        if (readsAll) {
            sweep.beginAt(MessageKey.FIRST);
        } else if (from != null) {
            sweep.beginAt(from);
        }
    }

    /** Returns false if the destination has no message. */
    private boolean poll(long now) {
        long interval = parts.pollInterval().toNanos();
        if (now - writtenSince >= interval) { // a poll comes earlier when it joins those of other destinations
            writtenSince = now;
            writtenBefore = written.getAndSet(null);
        }
        Duration idle = idleTime.get();
        nextPoll = idle.isZero() ? now + interval : System.nanoTime() + idle.toNanos();
        return idle.isZero();
    }

    private void finish() {
        open.forEach(batch -> batch.abort(null));
        open.settle(batch -> {});
        scans.forEach(MessageScan::giveBack);
    }

    private void await(long nanos) {
        try {
            var _ = signal.tryAcquire(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            log.debug("The sender for '{}' ignores an interrupt. Only close() stops it", name);
        }
    }
}
