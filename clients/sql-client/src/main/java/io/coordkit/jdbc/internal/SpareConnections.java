package io.coordkit.jdbc.internal;

import io.coordkit.internal.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Decides which connections Coordkit keeps out of the application's pools. All clients on a pool count together. They
 * leave the application at least half of its pool, and at least four connections. So the list is static: clients that
 * share a pool share nothing else. Thread-safe.
 */
final class SpareConnections {
    private static final int LEAST_LEFT = 4;

    /** Guarded by itself. */
    private static final List<Entry> ALL = new ArrayList<>();

    private SpareConnections() {}

    private static final class Entry {
        final Object pool;
        final Object key;
        final SpareKeeper keeper;
        int users;

        Entry(DataSource source, KnownPool pool, Object key, Threads threads) {
            this.pool = pool.identity();
            this.key = key;
            this.keeper = new SpareKeeper(source, pool, threads, () -> remove(this));
        }
    }

    /** @param release ends this use of the spare connection; call it once */
    record Share(SpareConnection spare, Runnable release) {}

    /**
     * Starts to use a spare connection of the pool.
     *
     * @param key users with equal keys share one connection
     * @return empty if the pool is too small for another one
     */
    static Optional<Share> join(DataSource source, KnownPool pool, Object key, Threads threads) {
        int size = pool.size();
        Entry entry;
        synchronized (ALL) {
            List<Entry> ofPool =
                    ALL.stream().filter(each -> each.pool == pool.identity()).toList();
            Optional<Entry> shared =
                    ofPool.stream().filter(each -> each.key.equals(key)).findFirst();
            if (shared.isEmpty() && size - ofPool.size() - 1 < Math.max(LEAST_LEFT, (size + 1) / 2)) {
                return Optional.empty();
            }
            entry = shared.orElseGet(() -> new Entry(source, pool, key, threads));
            if (entry.users++ == 0) {
                ALL.add(entry);
                entry.keeper.start();
            }
        }
        entry.keeper.awaitFirst();
        return Optional.of(new Share(entry.keeper.spare(), () -> leave(entry)));
    }

    private static void leave(Entry entry) {
        synchronized (ALL) {
            if (--entry.users > 0) {
                return;
            }
            ALL.remove(entry);
        }
        entry.keeper.close();
    }

    private static void remove(Entry entry) {
        synchronized (ALL) {
            ALL.remove(entry);
        }
    }
}
