package io.coordkit.txn.outbox;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.OutboxAdmin;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Deletes the rows of unused keys and the expired IDs of inboxes, and measures the backlogs. Thread-safe. */
final class OutboxCleanup {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Counting a large backlog takes at most this part of the time. */
    private static final int MEASURING_DIVISOR = 100;

    final Purge keys;
    final Purge inbox;

    private final Duration interval;
    private final List<BackgroundLoop> loops = new ArrayList<>();

    // Used only by the thread that measures.
    private Set<String> withBacklog = Set.of();
    private long nextMeasurement = System.nanoTime();
    private long tookBefore;

    /** @param destinations a live view of the destinations of this process */
    OutboxCleanup(
            SqlExecutor executor,
            OutboxTables tables,
            Duration retention,
            SenderParts parts,
            OutboxAdmin admin,
            Set<String> destinations) {
        this.interval = retention.compareTo(INTERVAL) < 0 ? retention : INTERVAL;
        CoordObserver observer = parts.observer();
        String now = tables.dialect().nowMillis();
        OldRows unused = new OldRows(
                tables.keys(), List.of("key_hash"), "used_ms < " + now + " - ?", List.of(interval.toMillis()));
        OldRows expired =
                new OldRows(tables.inbox(), SqlInbox.KEY, "expires_ms < " + now, List.of()).oldestFirst("expires_ms");
        this.keys = purge(executor, unused);
        this.inbox = purge(executor, expired);
        loops.add(Purge.loop(parts.threads(), "coordkit-outbox-housekeeping", interval, List.of(keys, inbox)));
        if (!observer.equals(CoordObserver.NONE.guarded())) {
            loops.add(new BackgroundLoop(
                    parts.threads(),
                    "coordkit-outbox-backlog",
                    "The outbox could not measure its backlog",
                    interval,
                    () -> measure(admin, destinations, observer)));
        }
    }

    void start() {
        loops.forEach(loop -> loop.pause(interval));
        loops.forEach(BackgroundLoop::start);
    }

    void stop() {
        loops.forEach(BackgroundLoop::stop);
    }

    private static Purge purge(SqlExecutor executor, OldRows rows) {
        return new Purge(
                "Old rows of " + rows.table().shown(),
                System::nanoTime,
                () -> executor.call(SqlRetryPolicy.NEVER, session -> deleteSome(session, rows)));
    }

    /** H2 waits for a row that a caller uses again. The next purge deletes the others. */
    private static int deleteSome(SqlSession session, OldRows rows) throws SQLException {
        try {
            return rows.deleteSome(session, Purge.BATCH);
        } catch (SQLException e) {
            if (!SqlFailureKind.of(e).isContention()) {
                throw e;
            }
            return 0;
        }
    }

    private void measure(OutboxAdmin admin, Set<String> destinations, CoordObserver observer) {
        long began = System.nanoTime();
        if (began - nextMeasurement < 0) {
            return;
        }
        List<OutboxAdmin.Backlog> backlogs = admin.backlogs();
        long took = System.nanoTime() - began;
        // One slow answer, as after an outage, must not leave the alerts without numbers for an hour.
        nextMeasurement = began + MEASURING_DIVISOR * Math.min(took, tookBefore);
        tookBefore = took;
        Set<String> empty = new TreeSet<>(destinations);
        empty.addAll(withBacklog);
        withBacklog = backlogs.stream().map(OutboxAdmin.Backlog::destination).collect(Collectors.toSet());
        empty.removeAll(withBacklog);
        backlogs.forEach(each -> observer.on(new OutboxEvents.MessageBacklog(
                each.destination(), each.messages(), each.blocked(), each.oldestAge())));
        empty.forEach(name -> observer.on(new OutboxEvents.MessageBacklog(name, 0, 0, Duration.ZERO)));
    }
}
