package io.coordkit.lock.sql;

import io.coordkit.lock.spi.Answer;
import io.coordkit.sql.SqlErrors;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.JdbiException;
import org.jspecify.annotations.Nullable;

/**
 * The statements for the lock table, as MySQL, MariaDB and H2 understand them. Each lock that was ever used has a row.
 * The row stays after a release, so that grants keep rising. If the row is deleted, they still rise, because each grant
 * is at least the time of the database's clock in microseconds.
 *
 * <p>A single statement decides who gets the lock. It also succeeds for a request that already has the lock, so a
 * repeated request gets the same grant. A lock is free if {@code expires_at} is before the current millisecond. It is
 * not free if both are equal, because a TTL must not end early. A repeated request never makes {@code expires_at}
 * earlier. It may arrive late, when the holder has already set a later time by {@link SqlRequest#keepFor}.
 *
 * <p>Waiters poll, so a client that releases a lock and requests it again at once would always be faster than they are.
 * Therefore a waiter can {@link #reserve} the lock: for a short time, the client that had it last does not get it
 * again. Thread-safe.
 */
class LockRows {
    /** The remaining time of a lock whose row has just changed. The waiter then asks again soon. */
    static final long UNKNOWN = 0;

    /** How long a lock stays reserved, in milliseconds. It is longer than the time between two polls of a waiter. */
    private static final long RESERVED = 2_000;
    /** A reservation is made again if less than this is left. So of many waiters, only a few write it. */
    private static final long RESERVE_AGAIN = 1_500;

    private static final int NAMES_PER_QUERY = 500;

    // Sets the grant before the holder, because MySQL uses values that the same statement has set.
    private static final String TAKE = "UPDATE {table} SET last_grant = {returned}(CASE WHEN holder = ? THEN last_grant"
            + " ELSE GREATEST(last_grant + 1, {now} * 1000) END), holder = ?, last_client = ?, reserved_until = 0,"
            + " expires_at = GREATEST(expires_at, {now} + ?) WHERE name = ?"
            + " AND (holder = ? OR (expires_at < {now} AND (reserved_until < {now} OR last_client <> ?)))";
    private static final String TAKE_NEW = "INSERT INTO {table} (name, holder, last_client, last_grant, expires_at)"
            + " VALUES (?, ?, ?, {returned}({now} * 1000), {now} + ?)";
    private static final String FIND = "SELECT holder, last_grant, GREATEST(expires_at,"
            + " CASE WHEN last_client = ? THEN reserved_until ELSE 0 END) - {now} FROM {table} WHERE name = ?";
    private static final String HELD = " WHERE expires_at >= {now} AND name IN (<names>) AND holder IN (<holders>)";
    private static final String RENEW = "UPDATE {table} SET expires_at = {now} + :ttl" + HELD;
    /** Locks the rows, because a proxy may send other queries to a replica that lags behind. */
    private static final String FIND_RENEWED = "SELECT holder FROM {table}" + HELD + " FOR UPDATE";

    private static final String RELEASE =
            "UPDATE {table} SET holder = '', expires_at = 0 WHERE name = ? AND holder = ?";
    private static final String RESERVE = "UPDATE {table} SET reserved_until = {now} + " + RESERVED
            + " WHERE last_client <> :client AND name IN (<names>)";
    private static final String END_RESERVATION =
            "UPDATE {table} SET reserved_until = 0 WHERE name = ? AND reserved_until > 0 AND last_client <> ?";
    private static final String TAKEN = "SELECT name, {taken} - {now}, reserved_until - {now}, {queue} FROM {table}"
            + " WHERE {taken} >= {now} AND name IN (<names>)";

    private final String table;
    private final String now;
    private final String returned;
    private final Map<String, String> statements = new ConcurrentHashMap<>();

    /**
     * @param table the table with its schema
     * @param now the current time by the database's clock, as an SQL expression: whole milliseconds since 1970
     * @param returned the SQL function that makes the driver return its argument as a generated key; empty if the
     *     driver returns the column without it
     */
    LockRows(String table, String now, String returned) {
        this.table = table;
        this.now = now;
        this.returned = returned;
    }

    /** Puts the table and the current time into a statement. */
    final String sql(String template) {
        return statements.computeIfAbsent(
                template,
                any -> template.replace("{table}", table).replace("{now}", now).replace("{returned}", returned));
    }

    final String table() {
        return table;
    }

    /** Until when a waiter would ask for the lock in vain, as an SQL expression. */
    String takenUntil() {
        return "expires_at";
    }

    /** The tickets in the queue of a lock, separated by spaces, as an SQL expression. NULL if there is no queue. */
    String queue() {
        return "NULL";
    }

    /** Starts to listen for released locks on this connection, if the database can send notifications. */
    Notifications listen(Handle handle) throws SQLException {
        return Notifications.NONE;
    }

    /**
     * Takes the lock if it is free.
     *
     * @param waits whether the request waits for the lock if it is busy
     */
    Answer request(Handle handle, SqlRequest request, boolean waits) {
        return take(handle, request)
                .or(() -> find(handle, request))
                .or(() -> insert(handle, request))
                .or(() -> find(handle, request))
                .orElseGet(() -> request.busy(UNKNOWN));
    }

    /** Takes a free lock that has a row. The driver returns the grant with the answer, so there is no second query. */
    private Optional<Answer> take(Handle handle, SqlRequest request) {
        String id = request.id();
        String client = request.client();
        return grant(handle, TAKE, id, id, client, request.ttlMillis(), request.nameBytes(), id, client)
                .map(request::granted);
    }

    /** Runs a statement that takes a lock. Returns the grant, or empty if the statement has changed nothing. */
    private Optional<Long> grant(Handle handle, String statement, Object... arguments) {
        return PlainSql.updateReturning(handle, "last_grant", sql(statement), arguments);
    }

    private Optional<Answer> find(Handle handle, SqlRequest request) {
        return PlainSql.query(
                handle,
                row -> row.getString(1).equals(request.id())
                        ? request.granted(row.getLong(2))
                        : request.busy(row.getLong(3)),
                sql(FIND),
                request.client(),
                request.nameBytes());
    }

    /** Takes a lock that has no row. Returns empty if another client has just created the row. */
    private Optional<Answer> insert(Handle handle, SqlRequest request) {
        try {
            return grant(handle, TAKE_NEW, request.nameBytes(), request.id(), request.client(), request.ttlMillis())
                    .map(request::granted);
        } catch (JdbiException e) {
            if (!SqlErrors.isDuplicateKey(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Releases the lock, or withdraws a request that waits for it. Does nothing if another client has the lock. */
    void release(Handle handle, SqlRequest request) {
        if (request.mayWait()) {
            endReservation(handle, request);
        }
        PlainSql.update(handle, sql(RELEASE), request.nameBytes(), request.id());
    }

    /** Ends the reservation of a lock for which this request no longer waits. Other waiters reserve the lock again. */
    void endReservation(Handle handle, SqlRequest request) {
        PlainSql.update(handle, sql(END_RESERVATION), request.nameBytes(), request.client());
    }

    /**
     * Reserves the locks of these waiters, for all clients except the one that had the lock last.
     *
     * @param taken the latest result of {@link #taken} for these locks
     */
    void reserve(Handle handle, Collection<SqlRequest> waiters, Map<String, Taken> taken) {
        waiters.stream()
                .filter(each -> !taken.containsKey(each.name())
                        || taken.get(each.name()).reserved() < RESERVE_AGAIN)
                .collect(Collectors.groupingBy(SqlRequest::client))
                .forEach((client, all) -> {
                    for (int from = 0; from < all.size(); from += NAMES_PER_QUERY) {
                        List<SqlRequest> some = all.subList(from, Math.min(all.size(), from + NAMES_PER_QUERY));
                        handle.createUpdate(sql(RESERVE))
                                .bind("client", client)
                                .bindList(
                                        "names",
                                        some.stream().map(SqlRequest::nameBytes).toList())
                                .execute();
                    }
                });
    }

    /** Renews all given locks, and returns the ids of those requests that still had their lock. */
    final Set<String> renew(Handle handle, List<SqlRequest> requests) {
        Set<String> renewed = new HashSet<>();
        requests.stream().collect(Collectors.groupingBy(SqlRequest::ttlMillis)).forEach((ttl, all) -> {
            for (int from = 0; from < all.size(); from += NAMES_PER_QUERY) {
                List<SqlRequest> some = all.subList(from, Math.min(all.size(), from + NAMES_PER_QUERY));
                List<byte[]> names = some.stream().map(SqlRequest::nameBytes).toList();
                List<String> holders = some.stream().map(SqlRequest::id).toList();
                int changed = handle.createUpdate(sql(RENEW))
                        .bind("ttl", ttl)
                        .bindList("names", names)
                        .bindList("holders", holders)
                        .execute();
                renewed.addAll(
                        changed == some.size()
                                ? holders
                                : handle.createQuery(sql(FIND_RENEWED))
                                        .bindList("names", names)
                                        .bindList("holders", holders)
                                        .mapTo(String.class)
                                        .list());
            }
        });
        return renewed;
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
    final Map<String, Taken> taken(Handle handle, Collection<String> names) {
        Map<String, Taken> taken = new HashMap<>();
        List<byte[]> bytes = names.stream().map(SqlRequest::bytes).toList();
        for (int from = 0; from < bytes.size(); from += NAMES_PER_QUERY) {
            handle.createQuery(sql(TAKEN.replace("{taken}", takenUntil()).replace("{queue}", queue())))
                    .bindList("names", bytes.subList(from, Math.min(bytes.size(), from + NAMES_PER_QUERY)))
                    .map((row, context) -> Map.entry(
                            SqlRequest.text(row.getBytes(1)),
                            new Taken(row.getLong(2), row.getLong(3), tickets(row.getString(4)))))
                    .forEach(lock -> taken.put(lock.getKey(), lock.getValue()));
        }
        return taken;
    }

    private static @Nullable Set<String> tickets(@Nullable String queue) {
        return queue == null ? null : Set.copyOf(List.of(queue.split(" ", -1)));
    }
}
