package io.coordkit.jdbc.internal.pool;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds one connection that Coordkit keeps out of the application's pool. It is used while callers hold all
 * other connections, and wait for Coordkit. Those who need it take turns. Thread-safe.
 */
public final class ReservedConnection {
    /**
     * The server may close an idle connection. So {@link #take} tests the reserved connection before it lends it, if the
     * connection has been idle for at least this time.
     */
    private static final Duration TRUSTED = Duration.ofMillis(500);

    /**
     * The reserved connection may break while it is idle. So {@link #offer} tests it if it has been idle for at least this
     * time. If it is broken, the offered connection replaces it.
     */
    private static final Duration CHECK_AFTER = Duration.ofMinutes(1);

    // All guarded by this. No I/O happens under the monitor.
    private final Queue<CompletableFuture<RawConnection>> waiting = new ArrayDeque<>();
    private @Nullable RawConnection idle;
    private long idleSince;
    private boolean isLent;
    private boolean isClosed;

    /** Returns the connection if it is free and works. Otherwise returns null. */
    @Nullable
    public RawConnection take() {
        RawConnection taken;
        boolean isTrusted;
        synchronized (this) {
            taken = idle;
            idle = null;
            isLent |= taken != null;
            isTrusted = !isIdleFor(TRUSTED);
        }
        if (taken == null || isTrusted || taken.works()) {
            return taken;
        }
        taken.abort();
        taken.discard();
        return null;
    }

    private synchronized boolean isIdleFor(Duration time) {
        return System.nanoTime() - idleSince >= time.toNanos();
    }

    /** Completes the future with the connection when it is free, unless the future is complete by then. */
    public void lendTo(CompletableFuture<RawConnection> borrower) {
        synchronized (this) {
            waiting.add(borrower);
        }
        var _ = borrower.whenComplete((connection, failure) -> forgetServed());
        RawConnection free = take();
        if (free != null) {
            giveBack(free);
        }
    }

    private synchronized void forgetServed() {
        waiting.removeIf(CompletableFuture::isDone);
    }

    /** Takes back the connection that was lent. */
    void giveBack(RawConnection connection) {
        while (true) {
            CompletableFuture<RawConnection> next;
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

    /**
     * Keeps a working connection from the pool if there is none yet, and closes it otherwise. A pool that looks for
     * leaks reports each connection that is kept, so the old one stays as long as it works.
     */
    public void offer(RawConnection fresh) {
        RawConnection checked = isIdleFor(CHECK_AFTER) ? take() : null;
        if (checked != null) {
            giveBack(checked);
        }
        keep(fresh, false);
    }

    /** Keeps a working connection from the pool in place of the old one, unless that is in use. Closes the other one. */
    void exchangeFor(RawConnection fresh) {
        keep(fresh, true);
    }

    private void keep(RawConnection fresh, boolean replaces) {
        RawConnection surplus = fresh;
        boolean isKept;
        synchronized (this) {
            isKept = !isLent && (idle == null || replaces);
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
            if (isKept && !surplus.works()) {
                surplus.abort();
            }
            surplus.close();
        }
    }

    public synchronized boolean hasConnection() {
        return isLent || idle != null;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Returns the connection to its pool: at once, or after its use. */
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        RawConnection kept = take();
        if (kept != null) {
            kept.discard();
        }
    }
}
