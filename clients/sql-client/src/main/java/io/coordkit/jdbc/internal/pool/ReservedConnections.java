package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.concurrent.Threads;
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
public final class ReservedConnections {
    private static final int MIN_LEFT = 4;

    /** Changed only under its own monitor. */
    private static final List<Entry> ALL = new CopyOnWriteArrayList<>();

    private ReservedConnections() {}

    private static final class Entry {
        final DataSource source;
        final Object kit;
        final KnownPool pool;
        final ConnectionUse use;
        final ReservedConnectionRotator rotator;
        int users;

        Entry(DataSource source, Object kit, Threads threads, KnownPool pool, ConnectionUse use) {
            this.source = source;
            this.kit = kit;
            this.pool = pool;
            this.use = use;
            this.rotator = new ReservedConnectionRotator(source, pool, threads, () -> remove(this));
        }

        /** A wrapper may have prepared the connection for the tenant of one Coordkit instance. */
        @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
        boolean serves(DataSource otherSource, Object otherKit, ConnectionUse otherUse) {
            return use == otherUse
                    && use != ConnectionUse.RENEWALS
                    && source == otherSource
                    && (kit == otherKit || pool.isExactly(source));
        }
    }

    /** One use of a reserved connection. Call {@code release} once, to end it. */
    public record Share(ReservedConnection reserved, Runnable release) {}

    /** Starts to use a reserved connection of the pool. Empty if the pool is too small for another one. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public static Optional<Share> join(
            DataSource source, Object kit, Threads threads, KnownPool pool, ConnectionUse use) {
        int size = pool.size();
        Entry entry;
        synchronized (ALL) {
            Optional<Entry> shared = find(source, kit, use).filter(each -> each.pool.identity() == pool.identity());
            if (shared.isEmpty() && uses(pool).count() >= mostOf(size)) {
                return Optional.empty();
            }
            entry = shared.orElseGet(() -> new Entry(source, kit, threads, pool, use));
            if (entry.users++ == 0) {
                ALL.add(entry);
                entry.rotator.start();
            }
        }
        entry.rotator.awaitFirst();
        return Optional.of(new Share(entry.rotator.reserved(), () -> leave(entry)));
    }

    /** How many connections Coordkit may keep of a pool of this size. */
    public static int mostOf(int size) {
        return size - Math.max(MIN_LEFT, (size + 1) / 2);
    }

    /** Finds the reserved connection for statements without joining it, so it may end at any time. */
    public static Optional<ReservedConnectionRotator> forStatements(DataSource source, Object kit) {
        return find(source, kit, ConnectionUse.STATEMENTS).map(entry -> entry.rotator);
    }

    private static Optional<Entry> find(DataSource source, Object kit, ConnectionUse use) {
        return ALL.stream().filter(each -> each.serves(source, kit, use)).findFirst();
    }

    /** The use of each reserved connection of the pool. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    static Stream<ConnectionUse> uses(KnownPool pool) {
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
        entry.rotator.close();
    }

    private static void remove(Entry entry) {
        synchronized (ALL) {
            ALL.remove(entry);
        }
    }
}
