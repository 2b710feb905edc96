package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.TxnFacts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The gids that this coordinator is deciding in its callers' transactions; see {@link JoinedCommit}. A second caller with
 * the same gid, as after a double click, waits here. In the database, its wait would leave a lock on the row. Thread-safe.
 */
final class OpenDecisions {
    private final Map<String, Entry> open = new ConcurrentHashMap<>();

    /** The turn of one caller's transaction. */
    final class Entry {
        private final String gid;
        private final Thread thread = Thread.currentThread();
        private final ThreadTransaction caller;
        private final CompletableFuture<Void> left = new CompletableFuture<>();

        /** Those of the latest commit that was inserted. Only for the caller's thread. */
        @Nullable
        TxnFacts inserted;

        private Entry(String gid, ThreadTransaction caller) {
            this.gid = gid;
            this.caller = caller;
        }

        /** Idempotent. */
        void leave() {
            open.remove(gid, this);
            left.complete(null);
        }
    }

    /**
     * Waits until no other transaction is deciding the gid. An interrupt does not end the wait.
     *
     * @throws TxnException if that takes longer than {@code wait}
     */
    Entry enter(String gid, ThreadTransaction caller, Duration wait) {
        Entry mine = new Entry(gid, caller);
        long end = System.nanoTime() + wait.toNanos();
        for (Entry other = open.putIfAbsent(gid, mine); other != null; other = open.putIfAbsent(gid, mine)) {
            if (other.thread.equals(mine.thread) && other.caller.equals(caller)) {
                return other;
            }
            try {
                Uninterruptibly.get(other.left, Duration.ofNanos(end - System.nanoTime()));
            } catch (TimeoutException | ExecutionException e) {
                throw new TxnException(
                        "Transaction '" + gid + "' commits with the transaction of another caller, which has not ended"
                                + " yet. Retry with the same gid",
                        e);
            }
        }
        return mine;
    }

    /** Whether the gid waits for the end of a transaction of this thread. */
    boolean isOfThisThread(String gid) {
        Entry entry = open.get(gid);
        return entry != null && entry.thread.equals(Thread.currentThread());
    }
}
