package io.coordkit.jdbc.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Decides which connections Coordkit keeps out of the application's pools. All clients on a pool count together. They
 * leave the application at least half of its pool, and at least four connections. So the list is static: clients that
 * share a pool share nothing else. Thread-safe.
 */
final class SpareConnections {
    private static final int LEAST_LEFT = 4;

    /** Changed only under its own monitor. */
    private static final List<Entry> ALL = new CopyOnWriteArrayList<>();

    private SpareConnections() {}

    private static final class Entry {
        final DataSource source;
        final Object kit;
        final KnownPool pool;
        final SqlExecutor.Use use;
        final SpareKeeper keeper;
        int users;

        Entry(ConnectionBorrower first, KnownPool pool, SqlExecutor.Use use) {
            this.source = first.source();
            this.kit = first.kit();
            this.pool = pool;
            this.use = use;
            this.keeper = new SpareKeeper(source, pool, first.threads(), () -> remove(this));
        }

        /** A wrapper may have prepared the connection for the tenant of one kit. */
        boolean serves(DataSource otherSource, Object otherKit, SqlExecutor.Use otherUse) {
            return use == otherUse
                    && use != SqlExecutor.Use.RENEWALS
                    && source == otherSource
                    && (kit == otherKit || pool.isExactly(source));
        }
    }

    /** @param release ends this use of the spare connection; call it once */
    record Share(SpareConnection spare, Runnable release) {}

    /** Starts to use a spare connection of the pool. Empty if the pool is too small for another one. */
    static Optional<Share> join(ConnectionBorrower client, KnownPool pool, SqlExecutor.Use use) {
        int size = pool.size();
        Entry entry;
        synchronized (ALL) {
            Optional<Entry> shared =
                    find(client.source(), client.kit(), use).filter(each -> each.pool.identity() == pool.identity());
            if (shared.isEmpty() && uses(pool).count() >= mostOf(size)) {
                return Optional.empty();
            }
            entry = shared.orElseGet(() -> new Entry(client, pool, use));
            if (entry.users++ == 0) {
                ALL.add(entry);
                entry.keeper.start();
            }
        }
        entry.keeper.awaitFirst();
        return Optional.of(new Share(entry.keeper.spare(), () -> leave(entry)));
    }

    /** How many connections Coordkit may keep of a pool of this size. */
    static int mostOf(int size) {
        return size - Math.max(LEAST_LEFT, (size + 1) / 2);
    }

    /** Finds the spare connection for statements without joining it, so it may end at any time. */
    static Optional<SpareKeeper> forStatements(DataSource source, Object kit) {
        return find(source, kit, SqlExecutor.Use.STATEMENTS).map(entry -> entry.keeper);
    }

    private static Optional<Entry> find(DataSource source, Object kit, SqlExecutor.Use use) {
        return ALL.stream().filter(each -> each.serves(source, kit, use)).findFirst();
    }

    /** The use of each spare connection of the pool. */
    static Stream<SqlExecutor.Use> uses(KnownPool pool) {
        return ALL.stream()
                .filter(each -> each.pool.identity() == pool.identity())
                .map(each -> each.use);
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
