package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.xa.ControlConnections;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the database server end connections that this process has closed. The server may not notice a closed
 * connection, because a statement still runs or the network is cut. Until the server notices, it keeps the connection's
 * row locks. One thread sends the commands, over other connections. Thread-safe.
 */
final class AbandonedSessions implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AbandonedSessions.class);
    private static final int ATTEMPTS = 5;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final String database;
    private final ControlConnections connections;
    private final ThreadPoolExecutor thread;
    private final Queue<PooledXa> abandoned = new ConcurrentLinkedQueue<>();

    AbandonedSessions(String database, ControlConnections connections) {
        this.database = database;
        this.connections = connections;
        this.thread = Threads.ofOpener().chores("coordkit-xa-abandoned-" + database, 1);
    }

    /** Makes the server end a connection that this process has closed, or is about to close. Does not wait for that. */
    void add(PooledXa connection) {
        abandoned.add(connection);
        thread.execute(this::endAll);
    }

    private void endAll() {
        for (int attempt = 1; !abandoned.isEmpty(); attempt++) {
            try {
                connections.run(fresh -> {
                    for (PooledXa each = abandoned.peek(); each != null; each = abandoned.peek()) {
                        boolean ended = each.server().endConnection(fresh, each);
                        log.debug(
                                "Database '{}': connection {} {}",
                                database,
                                each.number(),
                                ended ? "was ended" : "had ended already");
                        abandoned.remove(each);
                    }
                    return true;
                });
            } catch (SQLException | TxnException e) {
                if (attempt >= ATTEMPTS || thread.isShutdown()) {
                    giveUp(e);
                } else {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        }
    }

    private void giveUp(Exception why) {
        List<Long> numbers = new ArrayList<>();
        for (PooledXa each = abandoned.poll(); each != null; each = abandoned.poll()) {
            numbers.add(each.number());
        }
        if (!numbers.isEmpty()) {
            log.warn(
                    "Database '{}' may keep the row locks of connections {} until its server notices that they are"
                            + " closed. Ending them on the server has failed: {}. To free the locks now, run KILL for"
                            + " each of these connection numbers",
                    database,
                    numbers,
                    why.getMessage());
        }
    }

    /** Tries once more to end the remaining connections on the server, and waits for that for at most 1 s. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            boolean unusedEnded = thread.awaitTermination(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
