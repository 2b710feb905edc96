package io.coordkit.id.redis;

import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.internal.WorkerServers;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.redis.internal.RedisConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Stores the records of worker IDs in Redis, in one hash per tag.
 *
 * <p>After a restart, Redis may have no data or old data, and a client cannot see the difference. Times that generators
 * reserved before the restart are at most one window after it. So until one window after the start, every worker ID
 * counts as used up to that time.
 *
 * <p>A failover shows in the replication ID, which a second hash has for each record; see {@link WorkerServers}. A
 * server without a replication ID, such as ElastiCache Serverless, may have failed over at any time. Thread-safe.
 */
final class RedisWorkers implements WorkerRecords {
    private static final WorkerGuarantees GUARANTEES = guaranteed();

    private final IdScript read = IdScript.load("history", "worker-read");
    private final IdScript replace = IdScript.load("history", "worker-replace");
    private final RedisConnection redis;
    private final Runnable onClose;
    /** For each run of a server, a time at which it had certainly started. */
    private final ConcurrentMap<String, Instant> started = new ConcurrentHashMap<>();

    private final WorkerServers servers = new WorkerServers();
    private final AtomicBoolean closed = new AtomicBoolean();

    private RedisWorkers(RedisConnection redis, Runnable onClose) {
        this.redis = redis;
        this.onClose = onClose;
    }

    /** Creates an instance after Redis has answered. */
    static RedisWorkers over(RedisConnection redis, Runnable onClose) {
        RedisIdChecks.requireForWorkers(redis, key("any"));
        return new RedisWorkers(redis, onClose);
    }

    private static WorkerGuarantees guaranteed() {
        String one = "as long as only one primary accepts writes";
        return new WorkerGuarantees(
                "redis",
                Map.of(
                        WorkerGuarantee.EXCLUSIVE, one,
                        WorkerGuarantee.ZOMBIE_SAFE, one,
                        WorkerGuarantee.RESTART_SAFE, one,
                        WorkerGuarantee.STORE_CLOCK, "always",
                        WorkerGuarantee.SURVIVES_DATA_LOSS,
                                "if Redis restarts or fails over, and its clock does not go back"));
    }

    @Override
    public WorkerGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Records readAll(String tag, Duration window) {
        return records(tag, read.run(redis, keys(tag)), window);
    }

    @Override
    public Records read(String tag, int worker, Duration window) {
        return records(tag, read.run(redis, keys(tag), Integer.toString(worker)), window);
    }

    private Records records(String tag, List<Object> reply, Duration window) {
        Instant now = Instant.ofEpochMilli(number(reply.get(0)));
        Instant start = started(String.valueOf(reply.get(2)), now, number(reply.get(1)));
        Instant lostUntil = start.plus(window); // the latest time that a lost record can have reserved
        Instant least = lostUntil.isBefore(now) ? Instant.EPOCH : lostUntil;
        String history = String.valueOf(reply.get(3));
        servers.note(tag, history, now);
        List<Entry> entries = new ArrayList<>();
        for (int i = 4; i < reply.size(); i += 3) {
            WorkerRecord record = parse(String.valueOf(reply.get(i + 1)));
            Instant until = record.reservedUntil().isBefore(least) ? least : record.reservedUntil();
            boolean taken = !record.owner().equals(WorkerRecord.NOBODY) && !now.isAfter(until);
            Entry entry = new Entry((int) number(reply.get(i)), record, taken, until);
            String writer = String.valueOf(reply.get(i + 2));
            boolean isTrusted = !history.isEmpty() && (writer.isEmpty() || writer.equals(history));
            entries.add(isTrusted ? entry : WorkerServers.distrusted(entry, now, window));
        }
        return new Records(now, entries);
    }

    /**
     * Returns a time at which the server had certainly started. The uptime is in whole seconds, so a single answer can
     * be up to two seconds late. The earliest answer of a run is kept. Otherwise a renewal could find a later start
     * than the one before, and IDs would stall.
     */
    private Instant started(String run, Instant now, long uptime) {
        Instant latest = now.minusSeconds(Math.max(0, uptime - 1));
        return run.isEmpty()
                ? latest
                : started.merge(run, latest, (before, found) -> found.isBefore(before) ? found : before);
    }

    @Override
    public boolean replace(
            String tag,
            int worker,
            @Nullable WorkerRecord expected,
            WorkerRecord next,
            Instant readAt,
            Duration window) {
        Optional<String> history = servers.ofRead(tag, readAt);
        if (history.isEmpty()) {
            return false;
        }
        List<Object> reply = replace.run(
                redis,
                keys(tag),
                Integer.toString(worker),
                expected == null ? "" : format(expected),
                format(next),
                Long.toString(readAt.toEpochMilli()),
                Long.toString(window.toMillis()),
                history.get());
        return number(reply.get(0)) == 1;
    }

    private static String key(String tag) {
        return "ck:ids:{" + tag + "}:w";
    }

    private static List<String> keys(String tag) {
        return List.of(key(tag), "ck:ids:{" + tag + "}:h");
    }

    private static String format(WorkerRecord record) {
        return record.owner() + " " + record.reservedUntil().toEpochMilli();
    }

    private static WorkerRecord parse(String text) {
        int blank = text.indexOf(' ');
        return new WorkerRecord(
                text.substring(0, blank), Instant.ofEpochMilli(Long.parseLong(text.substring(blank + 1))));
    }

    private static long number(Object reply) {
        return Long.parseLong(String.valueOf(reply));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.run();
        }
    }
}
