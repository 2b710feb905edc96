package io.coordkit.lock.sql;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Renewal;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statements for the lock table. Each lock has a row, which stays after a release, so that grants keep rising. If
 * the row is deleted, they still rise, because each grant is at least the time of the database's clock in microseconds.
 *
 * <p>A single statement decides who gets the lock. It also succeeds for a request that already has the lock, so a
 * duplicate request gets the same grant. It writes the row again then, so it does not rely on an earlier commit that
 * was never confirmed. A lock is free if {@code expires_at} is before the current millisecond. It is not free if both
 * are equal, because a TTL must not end early. A repeated request never makes {@code expires_at} earlier. It may arrive
 * late, when the holder has already set a later time by {@link SqlRequest#keepFor}. {@link HolderColumn} describes how
 * the row orders the calls of that method. Thread-safe.
 */
abstract sealed class LockRows permits PolledRows, PostgreSqlRows {
    /** The remaining time of a lock whose row has just changed. The waiter then asks again soon. */
    static final long UNKNOWN = 0;

    /** Whether some requests still have their locks. The arguments are their names, and their IDs. */
    static final String HELD = " WHERE expires_at >= {now} AND name IN ({list}) AND holder IN ({list})";

    /** Whether a name has a certain prefix. The arguments are those of {@link #range}. */
    static final String BEGINS = "name >= ? AND name < ?";

    private static final int NAMES_PER_QUERY = 500;
    /** A late copy of a request can take the lock again after another client has had it. So the grant must match too. */
    private static final String ONE_HELD =
            " WHERE expires_at >= {now} AND name = ? AND " + HolderColumn.IS_VALID + " AND last_grant = ?";

    private static final String RENEW = "UPDATE {table} SET expires_at = GREATEST(expires_at, {now} + ?)" + ONE_HELD;
    private static final String FIND_HELD = "SELECT holder FROM {table}" + ONE_HELD;
    /** Locks the row, because a proxy may send other queries to a replica that lags behind. */
    private static final String CONFIRM_HELD = FIND_HELD + " FOR UPDATE";

    /**
     * A retried call keeps the end that it has set before. It still writes the row, because the first commit may be
     * unconfirmed. The end is set before the holder, because MySQL uses values that the same statement has set.
     */
    private static final String KEEP = "UPDATE {table} SET expires_at = CASE WHEN holder = ? THEN expires_at"
            + " ELSE {now} + ? END, holder = ?" + ONE_HELD + " AND holder <= ?";

    private static final String FIND_KEPT =
            "SELECT holder FROM {table} WHERE expires_at >= {now} AND name = ? AND holder = ? FOR UPDATE";

    /** After a day, the clock is far beyond the row's last grant, even if it was corrected meanwhile. */
    private static final String OLD = "last_grant < ({now} - "
            + Duration.ofDays(1).toMillis() + ") * 1000 AND expires_at < {now} AND reserved_until < {now}";

    private final QualifiedTable table;
    private final String now;
    private final String queue;
    private final String taken;
    private final Map<String, String> statements = new ConcurrentHashMap<>();

    /**
     * @param takenUntil until when a waiter would ask for the lock in vain, as an SQL expression
     * @param queue the tickets in the queue of a lock, separated by spaces, as an SQL expression; NULL without a queue
     */
    LockRows(Statements sql, QualifiedTable table, String takenUntil, String queue) {
        this.table = table;
        this.now = sql.dialect().nowMillis();
        this.queue = queue;
        this.taken = "SELECT name, " + takenUntil + " - {now}, reserved_until - {now}, {queue}" + " FROM {table} WHERE "
                + takenUntil + " >= {now} AND name IN ({list})";
    }

    /** Creates the lock table if it is missing, and returns the statements for it. */
    static LockRows prepare(Statements sql, TableCatalog tables) throws SQLException {
        TableCatalog.requireEmptyTexts(sql);
        QualifiedTable table = tables.ensure(sql, "coordkit_lock", LockRows.class);
        return switch (sql.dialect().kind()) {
            case POSTGRESQL -> new PostgreSqlRows(sql, table);
            case MYSQL -> PolledRows.ofMySql(sql, table);
            case H2 -> PolledRows.ofH2(sql, table);
        };
    }

    /** Puts the table, the current time and the queue of waiters into a statement. */
    final String text(String template) {
        return statements.computeIfAbsent(
                template,
                any -> template.replace("{now}", now).replace("{queue}", queue).replace("{table}", table.qualified()));
    }

    /** Also puts a question mark for each of the values into each list. */
    final String text(String template, Collection<?> values) {
        return text(template).replace("{list}", Statements.marks(values));
    }

    /** Whether a release tells the waiters, by {@link PostgreSqlNotifications}. */
    abstract boolean notifies();

    /**
     * Takes the lock if it is free.
     *
     * @param waits whether the request waits for the lock if it is busy
     */
    abstract Answer request(Statements sql, SqlRequest request, boolean waits) throws SQLException;

    /** Releases the lock, or withdraws a request that waits for it. Does nothing if another client has the lock. */
    abstract void release(Statements sql, SqlRequest request) throws SQLException;

    /**
     * Releases a lock for an operator. Returns whether the holder still had it.
     *
     * @param grant the arguments of {@link SqlAdmin#HAS_GRANT}
     */
    abstract boolean takeAway(Statements sql, List<Object> grant) throws SQLException;

    /** Adds the row of a free lock, unless it exists. */
    abstract void addFree(Statements sql, byte[] name) throws SQLException;

    /** The end of a query that returns at most so many rows. */
    abstract String firstRows(int limit);

    /** Called when a lock will end in the given time, which its waiters may not know yet. */
    abstract void endsIn(Statements sql, SqlRequest holder, Duration time) throws SQLException;

    /**
     * Reserves the locks of these waiters, for all clients except the one that had the lock last. Leaves out the rows
     * that another transaction has locked.
     *
     * @param taken the latest result of {@link #taken} for these locks
     */
    abstract void reserve(Statements sql, List<SqlRequest> waiters, Map<String, Taken> taken) throws SQLException;

    /** Ends the reservation of a lock for which this request no longer waits. Other waiters reserve the lock again. */
    abstract void endReservation(Statements sql, SqlRequest request) throws SQLException;

    /**
     * Renews locks, but leaves out the rows that another transaction has locked.
     *
     * @param requests have the same TTL, and fit into one statement; see {@link #parts}
     * @return the IDs of the requests whose locks are renewed. The others may still have their locks
     */
    abstract List<String> renewSome(Statements sql, List<SqlRequest> requests, long ttlMillis) throws SQLException;

    /** Runs a query for holders and grants, and returns the requests that have the grant that they have received. */
    static List<SqlRequest> holding(List<SqlRequest> requests, Statements sql, String query, Object... arguments)
            throws SQLException {
        Set<String> rows = Set.copyOf(sql.list(row -> row.getString(1) + " " + row.getLong(2), query, arguments));
        return requests.stream()
                .filter(each -> rows.contains(each.id() + " " + each.grant()))
                .toList();
    }

    /** Renews one lock, and waits for its row. */
    final Renewal renew(Statements sql, SqlRequest request) throws SQLException {
        String own = HolderColumn.pattern(request.id());
        // Some drivers do not count a row that already has the new value.
        boolean isRenewed = sql.update(text(RENEW), request.ttlMillis(), request.nameBytes(), own, request.grant()) == 1
                || finds(CONFIRM_HELD, sql, request);
        return isRenewed ? request.renewed() : ForcedReleaseReasons.gone(sql, this, request.id());
    }

    /** Returns why a request has lost its lock; empty if it has not. Locks the row only to confirm a loss. */
    final Optional<String> whyLost(Statements sql, SqlRequest request) throws SQLException {
        return finds(FIND_HELD, sql, request) || finds(CONFIRM_HELD, sql, request)
                ? Optional.empty()
                : Optional.of(ForcedReleaseReasons.gone(sql, this, request.id()).reason());
    }

    private boolean finds(String query, Statements sql, SqlRequest request) throws SQLException {
        return sql.first(
                        row -> true,
                        text(query),
                        request.nameBytes(),
                        HolderColumn.pattern(request.id()),
                        request.grant())
                .isPresent();
    }

    /**
     * Sets the end of a lease, unless the row has another grant or the end of a later call.
     *
     * @param call the number of this call among those of the request
     */
    final Renewal keep(Statements sql, SqlRequest request, long grant, long call, Duration time) throws SQLException {
        byte[] name = request.nameBytes();
        String own = HolderColumn.pattern(request.id());
        String leased = HolderColumn.leased(request.id(), call);
        if (sql.update(text(KEEP), leased, time.toMillis(), leased, name, own, grant, leased) == 0
                && sql.first(row -> true, text(FIND_KEPT), name, leased).isEmpty()) {
            return ForcedReleaseReasons.gone(sql, this, request.id());
        }
        endsIn(sql, request, time);
        return new Renewal.Extended(time);
    }

    /** The rows of locks that are free, and were last granted more than a day ago. */
    final OldRows old() {
        return new OldRows(table, List.of("name"), text(OLD), List.of());
    }

    /**
     * The state of a lock that waiters cannot take, in milliseconds.
     *
     * @param left the time until they can take it unless it is renewed
     * @param reserved the time for which it is still reserved; not positive if it is not reserved
     * @param queue the tickets of the waiters that a release will notify; null if waiters do not queue
     */
    record Taken(long left, long reserved, @Nullable Set<String> queue) {
        /**
         * Whether this waiter must ask again, because no release will notify it any more. A release has notified it
         * already, but it has not heard of that. The lock may still be reserved for it, or others may have taken it.
         */
        boolean hasForgotten(SqlRequest waiter) {
            return queue != null && !queue.contains(Long.toString(waiter.ticket()));
        }
    }

    /** Finds out which of these locks waiters cannot take. Returns their names with their states. */
    final Map<String, Taken> taken(Statements sql, Collection<String> names) throws SQLException {
        Map<String, Taken> found = new HashMap<>();
        for (List<byte[]> some : parts(names.stream().map(SqlRequest::bytes).toList(), any -> true)) {
            sql.list(
                            row -> Map.entry(
                                    SqlRequest.text(row.getBytes(1)),
                                    new Taken(row.getLong(2), row.getLong(3), tickets(row.getString(4)))),
                            text(taken, some),
                            some)
                    .forEach(lock -> found.put(lock.getKey(), lock.getValue()));
        }
        return found;
    }

    private static @Nullable Set<String> tickets(@Nullable String queue) {
        return queue == null ? null : Set.copyOf(List.of(queue.split(" ", -1)));
    }

    /** Splits the values into parts that fit into one statement. The values of a part have the same key. */
    static <T> List<List<T>> parts(List<T> values, Function<T, Object> key) {
        List<List<T>> parts = new ArrayList<>();
        for (List<T> all : values.stream().collect(Collectors.groupingBy(key)).values()) {
            for (int from = 0; from < all.size(); from += NAMES_PER_QUERY) {
                parts.add(all.subList(from, Math.min(all.size(), from + NAMES_PER_QUERY)));
            }
        }
        return parts;
    }

    /** The bounds of all names with this prefix. No byte of UTF-8 is as great as 0xFF. */
    static List<byte[]> range(String prefix) {
        byte[] from = SqlRequest.bytes(prefix);
        byte[] to = Arrays.copyOf(from, from.length + 1);
        to[from.length] = (byte) 0xFF;
        return List.of(from, to);
    }

    static List<byte[]> names(List<SqlRequest> requests) {
        return requests.stream().map(SqlRequest::nameBytes).toList();
    }

    static List<String> ids(List<SqlRequest> requests) {
        return requests.stream().map(SqlRequest::id).toList();
    }
}
