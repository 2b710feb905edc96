package io.coordkit.txn.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.outbox.internal.StoppedMessages;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads, claims and acknowledges messages. Each statement commits by itself, so a process that is paused holds no lock.
 * After the claim, each write applies only to the rows that still have this claim. Leases are measured by the database's
 * clock.
 *
 * <p>All methods throw a {@link BackendUnreachableException} if the database fails. Thread-safe.
 */
final class MessageClaims {
    /** Larger bodies are read one by one, which limits the memory for claimed messages. */
    private static final int SMALL_BODY = 4096;

    /** What a page has taken is among this many messages from its beginning, even after some late commits. */
    private static final int NEAR_PAGE = 4096;

    private static final String NEW = "claim IS NULL AND failures = 0 AND due_ms = 0";
    private static final String FAILED = "claim = NULL, failures = failures + 1, last_error = ?, due_ms = ";
    private static final SqlRetryPolicy REPEATS = SqlRetryPolicy.afterContention(Duration.ofSeconds(2));

    private final SqlExecutor executor;
    private final OutboxSql sql;
    private final long leaseMillis;

    MessageClaims(SqlExecutor executor, OutboxSql sql, Duration lease) {
        this.executor = executor;
        this.sql = sql;
        this.leaseMillis = lease.toMillis();
    }

    /** Returns those of the destinations that have no message. Reads at most one message of each. */
    Set<String> withoutMessages(List<String> destinations) {
        String any = "(SELECT destination FROM " + sql.byKey() + " WHERE destination = ? LIMIT 1)";
        String query = String.join(" UNION ALL ", Collections.nCopies(destinations.size(), any));
        Set<String> empty = new HashSet<>(destinations);
        call(session -> session.list(row -> row.getString(1), query, destinations))
                .forEach(empty::remove);
        return empty;
    }

    /** Returns messages in the order of keys and numbers. The first message of each key is its oldest one. */
    List<StoredMessage> page(String destination, MessageKey from, int limit) {
        if (!sql.headers.isKnown()) {
            List<StoredMessage> page = page(destination, from, limit, "NULL");
            if (page.stream().noneMatch(StoredMessage::isDue)
                    || !executor.callIdempotent(REPEATS, sql.headers::exists)) {
                return page;
            }
        }
        return page(destination, from, limit, ifDue(HeaderColumn.NAME));
    }

    private List<StoredMessage> page(String destination, MessageKey from, int limit, String headers) {
        String query = pageQuery(limit, headers);
        return call(session -> session.list(MessageClaims::stored, query, destination, from.bytes()));
    }

    private String pageQuery(int limit, String headers) {
        return "SELECT seq, id, message_key, failures, due_ms, traceparent, created_ms, " + sql.now
                + ", CASE WHEN body_size <= " + SMALL_BODY + " AND due_ms <= " + sql.now + " THEN " + sql.body + " END,"
                + " claim, " + ifDue("last_error") + ", " + headers + fromKey(limit);
    }

    private String fromKey(int limit) {
        return " FROM " + sql.byKey()
                + " WHERE destination = ? AND message_key >= ? ORDER BY destination, message_key, seq LIMIT " + limit;
    }

    /** False while the table may lack the column for headers, because {@link #page} must look for it. */
    boolean canTake() {
        return sql.canTake() && sql.headers.isKnown();
    }

    /**
     * A message of a page that {@link #take} has read.
     *
     * @param isOffered whether the statement could take it. It has not if it had no room, or if another sender was faster
     */
    record Read(StoredMessage message, boolean isOffered, boolean isTaken) {}

    /**
     * As {@link #page}, but also claims the first new messages without keys. No message is offered in two cases:
     *
     * <ul>
     *   <li>The page has other first attempts that are due: messages with keys, or abandoned claims. They must get their
     *       share of the room.
     *   <li>The isolation level is SERIALIZABLE. Senders that write to each other's pages would then all fail.
     * </ul>
     *
     * @param claim a number without deaths. If this method throws after a call of {@code sending}, pass it to {@link
     *     #releaseTaken}
     * @param room the most messages to claim
     * @param newest messages that were created later are not offered, except after a rollback of the database's clock
     * @param sending is called before the statement is sent, and returns a time by the database's clock. A statement that
     *     arrives after that time offers nothing, because its sender may have given up
     */
    List<Read> take(
            long claim, String destination, MessageKey from, int limit, int room, long newest, LongSupplier sending) {
        String statement = "WITH page AS (" + pageQuery(limit, ifDue(HeaderColumn.NAME)) + "),"
                + " due AS (SELECT seq, created_ms, message_key >= ? AND " + NEW + " AS is_new FROM page"
                + " WHERE failures = 0 AND due_ms <= " + sql.now + "),"
                + " offered AS (SELECT seq FROM due WHERE (created_ms <= ? OR created_ms > " + sql.now + ")"
                + " AND " + sql.now + " <= ? AND (SELECT bool_and(is_new) FROM due)"
                + " AND current_setting('transaction_isolation') <> 'serializable'),"
                + " taken AS (UPDATE " + sql.byNumber() + " SET claim = ?, due_ms = " + sql.now + " + ?"
                + " WHERE seq = ANY (ARRAY(SELECT free.seq FROM offered, LATERAL (SELECT seq FROM " + sql.byNumber()
                + " WHERE seq = offered.seq AND " + NEW + " FOR UPDATE SKIP LOCKED) AS free LIMIT ?)) RETURNING seq)"
                + " SELECT *, seq IN (TABLE offered), seq IN (TABLE taken) FROM page";
        AtomicBoolean wasSent = new AtomicBoolean();
        return call(session -> {
            if (wasSent.getAndSet(true)) { // the first answer may be lost
                releaseTaken(session, claim, destination, from);
            }
            List<Object> arguments = List.of(
                    destination,
                    from.bytes(),
                    MessageKey.FIRST_KEYLESS.bytes(),
                    newest,
                    sending.getAsLong(),
                    claim,
                    leaseMillis,
                    room);
            return session.list(
                    row -> new Read(stored(row), row.getBoolean(13), row.getBoolean(14)), statement, arguments);
        });
    }

    /** Returns the database's time. */
    long now() {
        return call(session -> session.one(row -> row.getLong(1), "SELECT " + sql.now));
    }

    /** Gives back what {@link #take} has claimed, if the numbers of these messages are unknown. */
    void releaseTaken(long claim, String destination, MessageKey from) {
        call(session -> releaseTaken(session, claim, destination, from));
    }

    private int releaseTaken(Statements session, long claim, String destination, MessageKey from) throws SQLException {
        String update = "UPDATE " + sql.byNumber() + " SET claim = NULL, due_ms = 0"
                + " WHERE seq = ANY (ARRAY(SELECT seq" + fromKey(NEAR_PAGE) + ")) AND claim = ?";
        return session.update(
                update,
                destination,
                MessageKey.max(from, MessageKey.FIRST_KEYLESS).bytes(),
                claim);
    }

    private String ifDue(String column) {
        return "CASE WHEN due_ms <= " + sql.now + " THEN " + column + " END";
    }

    private static StoredMessage stored(ResultSet row) throws SQLException {
        long now = row.getLong(8);
        long claim = row.getLong(10);
        boolean isAbandoned = !row.wasNull() && row.getLong(5) != 0;
        String error = text(row.getBytes(11));
        return new StoredMessage(
                row.getLong(1),
                row.getString(2),
                new MessageKey(row.getBytes(3)),
                row.getInt(4),
                error,
                claim,
                DeliveryCrashes.count(claim, isAbandoned, error),
                row.getLong(5) <= now,
                Objects.requireNonNullElse(row.getString(6), ""),
                text(row.getBytes(12)),
                row.getBytes(9),
                row.getLong(7),
                now);
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "" : new String(bytes, UTF_8);
    }

    /** Claims those of the messages that are still due, and returns their numbers. */
    Set<Long> claim(long claim, List<Long> numbers) {
        String among = " WHERE " + sql.among(numbers);
        String update = "UPDATE " + sql.byNumber() + " SET claim = ?, due_ms = " + sql.now + " + ?" + among
                + " AND due_ms <= " + sql.now;
        Object which = sql.numbers(numbers);
        return new HashSet<>(call(session -> session.update(update, claim, leaseMillis, which) == numbers.size()
                ? numbers
                : session.list(
                        row -> row.getLong(1),
                        "SELECT seq FROM " + sql.byNumber() + among + " AND claim = ?",
                        which,
                        claim)));
    }

    /** Returns the body of a message. Empty if the claim is lost. */
    Optional<byte[]> body(long claim, long number) {
        String query = "SELECT " + sql.body + " FROM " + sql.byNumber() + " WHERE seq = ? AND claim = ?";
        return call(session -> session.first(row -> row.getBytes(1), query, number, claim));
    }

    /** Extends the lease of those messages that still have this claim. */
    void renew(long claim, List<Long> numbers) {
        update("due_ms = " + sql.now + " + ?", List.of(leaseMillis), claim, numbers);
    }

    /** Deletes messages that were delivered. */
    void acknowledge(long claim, List<Long> numbers) {
        write(sql.delete(), List.of(), claim, numbers);
    }

    /** Gives back messages that were not tried. Their count of deaths stays as it was. */
    void release(long claim, List<Long> numbers) {
        update(
                DeliveryCrashes.before(claim) == 0 ? "claim = NULL, due_ms = 0" : "due_ms = 0",
                List.of(),
                claim,
                numbers);
    }

    /** Records a failed attempt, and the wait before the next one. */
    void fail(long claim, List<Long> numbers, String error, Duration wait) {
        update(FAILED + sql.now + " + ?", List.of(error.getBytes(UTF_8), wait.toMillis()), claim, numbers);
    }

    /** Lets a message wait for an operator. Returns false if its claim has changed or was renewed. */
    boolean stop(StoredMessage message) {
        String update = "UPDATE " + sql.byNumber() + " SET " + FAILED + "? WHERE seq = ? AND claim = ? AND due_ms <= "
                + sql.now;
        byte[] error = DeliveryCrashes.ERROR.getBytes(UTF_8);
        long never = StoppedMessages.NEXT_ATTEMPT.toEpochMilli();
        return call(session -> session.update(update, error, never, message.number(), message.claim())) == 1;
    }

    private void update(String changes, List<Object> values, long claim, List<Long> numbers) {
        write("UPDATE " + sql.byNumber() + " SET " + changes, values, claim, numbers);
    }

    private void write(String beginning, List<Object> values, long claim, List<Long> numbers) {
        if (numbers.isEmpty()) {
            return;
        }
        String statement = beginning + " WHERE " + sql.among(numbers) + " AND claim = ?";
        call(session -> session.update(statement, values, sql.numbers(numbers), claim));
    }

    private <T> T call(SqlExecutor.Work<T> work) {
        return executor.callIdempotent(
                REPEATS, session -> session.sendingFirst(sql.forDeliveries(), () -> work.run(session)));
    }
}
