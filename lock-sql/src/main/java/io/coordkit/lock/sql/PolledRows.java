package io.coordkit.lock.sql;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.spi.Answer;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The statements for the lock table in MySQL, MariaDB and H2.
 *
 * <p>Waiters poll, so a client that releases a lock and requests it again at once would always be faster than they are.
 * Therefore a waiter can {@link #reserve} the lock: for a short time, the client that had it last does not get it
 * again.
 *
 * <p>An {@code UPDATE} cannot skip locked rows here. So a statement for several rows follows a query that can.
 */
final class PolledRows extends LockRows {
    /** How long a lock stays reserved, in milliseconds. It is longer than the time between two polls of a waiter. */
    private static final long RESERVED = 2_000;
    /** A reservation is made again if less than this is left. So of many waiters, only a few write it. */
    private static final long RESERVE_AGAIN = 1_500;

    // Sets the grant before the holder, because MySQL uses values that the same statement has set.
    private static final String TAKE = "UPDATE {table} SET last_grant = {returned}(CASE WHEN {own}"
            + " THEN last_grant ELSE GREATEST(last_grant + 1, {now} * 1000) END),"
            + " holder = CASE WHEN {own} THEN holder ELSE ? END, last_client = ?, reserved_until = 0,"
            + " expires_at = GREATEST(expires_at, {now} + ?) WHERE name = ?"
            + " AND ({own} OR (expires_at < {now} AND (reserved_until < {now} OR last_client <> ?)))";
    private static final String TAKE_NEW = "INSERT INTO {table} (name, holder, last_client, last_grant, expires_at)"
            + " VALUES (?, ?, ?, {returned}({now} * 1000), {now} + ?)";
    /** Returns the time also if the lock has no row. */
    private static final String FIND = "SELECT holder, last_grant, GREATEST(expires_at, CASE WHEN last_client = ?"
            + " THEN reserved_until ELSE 0 END) - {now}, {now} FROM (SELECT 1 AS n) clock LEFT JOIN {table} ON name = ?";
    /** Locks the row, because a proxy may send other queries to a replica that lags behind. */
    private static final String FIND_GRANT = "SELECT last_grant FROM {table} WHERE name = ? AND holder = ? FOR UPDATE";

    private static final String FREE = "UPDATE {table} SET holder = '', expires_at = 0";
    private static final String RELEASE = FREE + " WHERE name = ? AND " + HolderColumn.IS_ANY;
    private static final String TAKE_AWAY = FREE + SqlAdmin.HAS_GRANT;
    private static final String ADD_FREE = "INSERT INTO {table} (name, holder, last_client, last_grant, expires_at)"
            + " VALUES (?, '', '', {now} * 1000, 0)";
    private static final String OF_OTHERS = " WHERE last_client <> ? AND name IN ({list})";
    private static final String END_RESERVATION =
            "UPDATE {table} SET reserved_until = 0 WHERE name = ? AND reserved_until > 0 AND last_client <> ?";

    private final String take;
    private final String takeNew;
    private final String findRenewable;
    private final String renew;
    private final String findReservable;
    private final String reserve;
    private final String firstRows;

    /**
     * @param returned the SQL function that makes the driver return its argument as a generated key; empty if the
     *     driver returns the column without it
     * @param byName follows the table in a statement, so that the statement locks only the rows that it names
     * @param skipLocked the end of a locking query that skips locked rows
     * @param firstRows the end of a query that returns at most {@code {limit}} rows
     */
    private PolledRows(
            Statements sql, QualifiedTable table, String returned, String byName, String skipLocked, String firstRows) {
        super(sql, table, "expires_at", "NULL");
        this.take = TAKE.replace("{returned}", returned).replace("{own}", HolderColumn.IS_VALID);
        this.firstRows = firstRows;
        this.takeNew = TAKE_NEW.replace("{returned}", returned);
        this.findRenewable = "SELECT holder, last_grant FROM {table}" + byName + HELD + " FOR UPDATE" + skipLocked;
        this.renew = "UPDATE {table}" + byName + " SET expires_at = {now} + ?" + HELD;
        this.findReservable = "SELECT name FROM {table}" + byName + OF_OTHERS + " FOR UPDATE" + skipLocked;
        this.reserve = "UPDATE {table}" + byName + " SET reserved_until = {now} + " + RESERVED + OF_OTHERS;
    }

    /** Without a hint, MySQL reads and locks all rows of a table if a statement names many of them. */
    static PolledRows ofMySql(Statements sql, QualifiedTable table) throws SQLException {
        Dialect dialect = sql.dialect();
        String byName = Dialect.KeyColumn.keyOf(dialect.uniqueKeys(sql, table), Set.of("name"))
                .map(key -> " FORCE INDEX (" + dialect.quote(key) + ")")
                .orElse("");
        return new PolledRows(sql, table, "LAST_INSERT_ID", byName, dialect.skipLocked(), " LIMIT {limit}");
    }

    /** H2 can skip locked rows since version 2.2. */
    static PolledRows ofH2(Statements sql, QualifiedTable table) throws SQLException {
        DatabaseMetaData h2 = sql.connection().getMetaData();
        boolean skips = h2.getDatabaseMajorVersion() > 2 || h2.getDatabaseMinorVersion() >= 2;
        return new PolledRows(sql, table, "", "", skips ? " SKIP LOCKED" : "", " FETCH FIRST {limit} ROWS ONLY");
    }

    @Override
    boolean notifies() {
        return false;
    }

    /** The driver returns the grant of a free lock with its answer, so there is no second query. */
    @Override
    Answer request(Statements sql, SqlRequest request, boolean waits) throws SQLException {
        String id = request.id();
        String own = HolderColumn.pattern(id);
        String client = request.client();
        Optional<Long> grant = sql.updateReturning(
                "last_grant", text(take), own, own, id, client, request.ttlMillis(), request.nameBytes(), own, client);
        if (grant.isPresent()) {
            return request.granted(grant.get());
        }
        Found found = find(sql, request);
        return found.answer().isPresent() ? found.answer().get() : insert(sql, request, found.now());
    }

    /** @param answer empty if the lock has no row */
    private record Found(Optional<Answer> answer, long now) {}

    private Found find(Statements sql, SqlRequest request) throws SQLException {
        return sql.one(
                row -> {
                    String holder = row.getString(1);
                    if (holder == null) {
                        return new Found(Optional.empty(), row.getLong(4));
                    }
                    Answer answer = HolderColumn.isValid(holder, request.id())
                            ? request.granted(row.getLong(2))
                            : request.busy(row.getLong(3));
                    return new Found(Optional.of(answer), row.getLong(4));
                },
                text(FIND),
                request.client(),
                request.nameBytes());
    }

    /**
     * Takes a lock that has no row. If an administrator has added a numbered column, MySQL reports that number in place
     * of the grant. So the grant is read from the row unless the reported value is the database's current time.
     *
     * @param before the database's time a moment ago
     */
    private Answer insert(Statements sql, SqlRequest request, long before) throws SQLException {
        byte[] name = request.nameBytes();
        Optional<Long> grant;
        try {
            grant = sql.updateReturning(
                            "last_grant", text(takeNew), name, request.id(), request.client(), request.ttlMillis())
                    .filter(key ->
                            key / 1000 >= before && key / 1000 <= before + SqlLockCalls.ANSWER_TIMEOUT.toMillis());
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
            return find(sql, request).answer().orElseGet(() -> request.busy(UNKNOWN));
        }
        if (grant.isEmpty()) {
            grant = sql.first(row -> row.getLong(1), text(FIND_GRANT), name, request.id());
        }
        return grant.map(request::granted).orElseGet(() -> request.busy(UNKNOWN));
    }

    @Override
    void release(Statements sql, SqlRequest request) throws SQLException {
        if (request.mayWait()) {
            endReservation(sql, request);
        }
        sql.update(
                text(RELEASE),
                request.nameBytes(),
                HolderColumn.pattern(request.id()),
                HolderColumn.revoked(request.id()));
    }

    @Override
    boolean takeAway(Statements sql, List<Object> grant) throws SQLException {
        return sql.update(text(TAKE_AWAY), grant) == 1;
    }

    @Override
    void addFree(Statements sql, byte[] name) throws SQLException {
        try {
            sql.update(text(ADD_FREE), name);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
        }
    }

    @Override
    String firstRows(int limit) {
        return firstRows.replace("{limit}", Integer.toString(limit));
    }

    /** Does nothing, because waiters poll. */
    @Override
    void endsIn(Statements sql, SqlRequest holder, Duration time) {}

    @Override
    void endReservation(Statements sql, SqlRequest request) throws SQLException {
        sql.update(text(END_RESERVATION), request.nameBytes(), request.client());
    }

    @Override
    void reserve(Statements sql, List<SqlRequest> waiters, Map<String, Taken> taken) throws SQLException {
        List<SqlRequest> due = waiters.stream()
                .filter(each -> !taken.containsKey(each.name())
                        || taken.get(each.name()).reserved() < RESERVE_AGAIN)
                .toList();
        for (List<SqlRequest> some : parts(due, SqlRequest::client)) {
            String client = some.get(0).client();
            List<byte[]> unlocked = sql.list(row -> row.getBytes(1), text(findReservable, some), client, names(some));
            if (!unlocked.isEmpty()) {
                sql.update(text(reserve, unlocked), client, unlocked);
            }
        }
    }

    @Override
    List<String> renewSome(Statements sql, List<SqlRequest> requests, long ttlMillis) throws SQLException {
        List<SqlRequest> unlocked =
                holding(requests, sql, text(findRenewable, requests), names(requests), ids(requests));
        boolean areRenewed = !unlocked.isEmpty()
                && sql.update(text(renew, unlocked), ttlMillis, names(unlocked), ids(unlocked)) == unlocked.size();
        return areRenewed ? ids(unlocked) : List.of();
    }
}
