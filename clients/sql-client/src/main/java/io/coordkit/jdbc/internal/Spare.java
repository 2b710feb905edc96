package io.coordkit.jdbc.internal;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The place for one connection that Coordkit keeps out of the application's pool. It is used while callers hold all
 * other connections, and wait for Coordkit. Those who need it take turns. Thread-safe.
 */
final class Spare {
    /** A connection that was not used for longer is checked, because its server may have closed it. */
    private static final Duration TRUSTED = Duration.ofMillis(500);

    private static final int CHECK_SECONDS = 2;

    // All guarded by this. No I/O happens under the monitor.
    private final Queue<CompletableFuture<Borrowed>> waiting = new ArrayDeque<>();
    private @Nullable Borrowed idle;
    private long idleSince;
    private boolean isLent;
    private boolean isClosed;

    /** Returns the connection if it is free and works. Otherwise returns null. */
    @Nullable
    Borrowed take() {
        Borrowed taken;
        boolean isTrusted;
        synchronized (this) {
            taken = idle;
            idle = null;
            isLent |= taken != null;
            isTrusted = isRecent();
        }
        if (taken == null || isTrusted || works(taken)) {
            return taken;
        }
        taken.discard();
        return null;
    }

    private boolean isRecent() {
        return System.nanoTime() - idleSince < TRUSTED.toNanos();
    }

    private static boolean works(Borrowed kept) {
        try {
            return kept.connection().isValid(CHECK_SECONDS);
        } catch (SQLException e) {
            return false;
        }
    }

    /** Completes the future with the connection when it is free, unless the future is complete by then. */
    void lendTo(CompletableFuture<Borrowed> borrower) {
        synchronized (this) {
            waiting.add(borrower);
        }
        var unused = borrower.whenComplete((connection, failure) -> forgetServed());
        Borrowed free = take();
        if (free != null) {
            giveBack(free);
        }
    }

    private synchronized void forgetServed() {
        waiting.removeIf(CompletableFuture::isDone);
    }

    /** Takes back the connection that was lent. */
    void giveBack(Borrowed connection) {
        while (true) {
            CompletableFuture<Borrowed> next;
            synchronized (this) {
                if (isClosed) {
                    break;
                }
                next = waiting.poll();
                if (next == null) {
                    idle = connection;
                    idleSince = System.nanoTime();
                    isLent = false;
                    return;
                }
            }
            if (next.complete(connection)) {
                return;
            }
        }
        connection.close();
    }

    /** The connection that was lent does not come back. */
    synchronized void lost() {
        isLent = false;
    }

    /** Keeps a working connection from the pool, unless there is one that was just used. Closes the other one. */
    void offer(Borrowed fresh) {
        Borrowed surplus = fresh;
        boolean isKept;
        synchronized (this) {
            isKept = !isLent && (idle == null || !isRecent());
            if (isKept) {
                surplus = idle;
                idle = null;
                isLent = true;
            }
        }
        if (isKept) {
            giveBack(fresh.of(this));
        }
        if (surplus != null) {
            surplus.close();
        }
    }

    synchronized boolean hasConnection() {
        return isLent || idle != null;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Returns the connection to its pool: at once, or after its use. */
    void close() {
        Borrowed kept;
        synchronized (this) {
            isClosed = true;
            kept = idle;
            idle = null;
        }
        if (kept != null) {
            kept.close();
        }
    }
}
