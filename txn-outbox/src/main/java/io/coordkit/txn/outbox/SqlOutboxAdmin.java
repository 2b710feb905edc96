package io.coordkit.txn.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.outbox.internal.StoppedMessages;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.StoredValues;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operators' view of the tables. It has no state of its own, and needs no sender. Thread-safe. */
final class SqlOutboxAdmin implements OutboxAdmin, AttentionCause.Source, StoredValues {
    private static final int MAX_ROWS = 1_000;
    private static final int MAX_CHARACTERS = 300;
    private static final String COMMON = "seq, id, destination, message_key, created_ms, failures, last_error";
    private static final Pattern KEY_AND_NUMBER = Pattern.compile("((?:[0-9a-f]{2}){1,255})\\.([0-9]{1,18})");
    private static final Pattern TIME_AND_NUMBER = Pattern.compile("([0-9]{1,18})\\.([0-9]{1,18})");
    private static final SqlRetryPolicy REPEATS = SqlRetryPolicy.afterContention(Duration.ofSeconds(2));
    private static final Logger log = LoggerFactory.getLogger(SqlOutboxAdmin.class);

    private final SqlExecutor executor;
    private final OutboxSql sql;
    private final QualifiedTable skipped;
    private final Runnable wake;

    private record WaitingRow(
            String id,
            String destination,
            Optional<String> key,
            Instant created,
            int failures,
            String lastError,
            String position,
            int size,
            boolean isBeingDelivered,
            Instant nextAttempt)
            implements Waiting, AttentionCause.Item {
        @Override
        public String cause() {
            return failures == 0
                    ? ""
                    : MessageCauses.text(destination, nextAttempt.equals(StoppedMessages.NEXT_ATTEMPT));
        }
    }

    private record SkippedRow(
            String id,
            String destination,
            Optional<String> key,
            Instant created,
            int failures,
            String lastError,
            String position,
            Instant skipped,
            String who,
            String why)
            implements Skipped {}

    /** @param wake runs after a change, so that the senders of this process need not wait for their poll */
    SqlOutboxAdmin(SqlExecutor executor, OutboxTables tables, Runnable wake) {
        this.executor = executor;
        this.sql = OutboxSql.of(tables);
        this.skipped = tables.skipped();
        this.wake = wake;
    }

    @Override
    public List<Backlog> backlogs() {
        return list(
                row -> new OutboxEvents.MessageBacklog(
                        row.getString(1),
                        row.getLong(2),
                        row.getLong(3),
                        Duration.ofMillis(Math.max(0, row.getLong(4)))),
                "SELECT destination, COUNT(*), COUNT(NULLIF(failures, 0)), " + sql.now + " - MIN(created_ms) FROM "
                        + sql.messages + " GROUP BY destination ORDER BY destination");
    }

    @Override
    public List<AttentionCause> causes() {
        return executor.call(REPEATS, new MessageCauses(sql)::count);
    }

    @Override
    public List<Waiting> blocked(String destination, String after, int limit) {
        return page(destination, " AND failures > 0", List.of(), after, limit);
    }

    @Override
    public List<Waiting> messages(String destination, @Nullable String key, String after, int limit) {
        return key == null
                ? page(destination, "", List.of(), after, limit)
                : page(destination, " AND message_key = ?", List.of(MessageLimits.key(key)), after, limit);
    }

    private List<Waiting> page(String destination, String condition, List<Object> values, String after, int limit) {
        Matcher position = position(KEY_AND_NUMBER, after.isEmpty() ? "00.0" : after);
        byte[] key = HexFormat.of().parseHex(position.group(1));
        return waiting(
                sql.forDeliveries(),
                sql.byKey() + " WHERE destination = ? AND message_key >= ? AND (message_key > ? OR seq > ?)" + condition
                        + " ORDER BY destination, message_key, seq" + limit(limit),
                MessageLimits.name("destination", destination),
                key,
                key,
                Long.parseLong(position.group(2)),
                values);
    }

    @Override
    public Optional<Waiting> show(String id) {
        return waiting(StatementSetting.NONE, sql.messages + " WHERE id = ?", MessageLimits.name("id", id)).stream()
                .findFirst();
    }

    @Override
    public List<Value> values(String id) {
        MessageLimits.name("id", id);
        return executor.call(REPEATS, session -> new MessageValues(sql, skipped).read(session, id));
    }

    private List<Waiting> waiting(StatementSetting plan, String from, Object... arguments) {
        String query = "SELECT " + COMMON + ", body_size, CASE WHEN " + unclaimed() + " THEN 0 ELSE 1 END, due_ms FROM "
                + from;
        return executor.call(
                REPEATS,
                session -> session.sendingFirst(plan, () -> session.list(SqlOutboxAdmin::waiting, query, arguments)));
    }

    private static Waiting waiting(ResultSet row) throws SQLException {
        return new WaitingRow(
                row.getString(2),
                row.getString(3),
                new MessageKey(row.getBytes(4)).text(),
                Instant.ofEpochMilli(row.getLong(5)),
                row.getInt(6),
                text(row.getBytes(7)),
                HexFormat.of().formatHex(row.getBytes(4)) + "." + row.getLong(1),
                row.getInt(8),
                row.getInt(9) == 1,
                Instant.ofEpochMilli(row.getLong(10) == 0 ? row.getLong(5) : row.getLong(10)));
    }

    private String unclaimed() {
        return "(claim IS NULL OR due_ms <= " + sql.now + ")";
    }

    @Override
    public boolean retry(String id, int seenFailures) {
        return change(id, (session, number) -> makeDue(session, number, seenFailures));
    }

    @Override
    public boolean skip(String id, int seenFailures, String who, String why) {
        List<byte[]> note = List.of(note("who", who), note("why", why));

        boolean isSkipped = change(
                id,
                (session, number) -> session.inTransaction(
                        session.dialect().limitSilence(Duration.ofSeconds(10)),
                        () -> makeDue(session, number, seenFailures)
                                && copyToSkipped(session, number, note)
                                && session.update(sql.delete() + " WHERE seq = ?", number) == 1));
        if (isSkipped) {
            log.warn("Message {} was skipped by {}: {}", id, LogText.line(who), LogText.line(why));
        }
        return isSkipped;
    }

    private boolean copyToSkipped(SqlSession session, long number, List<byte[]> note) throws SQLException {
        String columns = COMMON + ", " + sql.body + (sql.headers.exists(session) ? ", " + HeaderColumn.NAME : "");
        String copy = "INSERT INTO " + skipped + " (" + columns + ", skipped_ms, who, why) SELECT " + columns + ", "
                + sql.now + ", ?, ? FROM " + sql.byNumber() + " WHERE seq = ?";
        return session.update(copy, note, number) == 1;
    }

    /** The new due time differs from the old one, because some drivers count only the rows that have changed. */
    private boolean makeDue(SqlSession session, long number, int seenFailures) throws SQLException {
        String update = "UPDATE " + sql.byNumber() + " SET claim = NULL, due_ms = " + sql.now
                + " - CASE WHEN due_ms = " + sql.now + " THEN 1 ELSE 0 END WHERE seq = ? AND failures = ? AND "
                + unclaimed();
        return session.update(update, number, seenFailures) == 1;
    }

    private interface Change {
        boolean apply(SqlSession session, long number) throws SQLException;
    }

    /** Finds the message without a lock, because a write that reads the whole table would block all callers. */
    private boolean change(String id, Change change) {
        String query = "SELECT seq FROM " + sql.messages + " WHERE id = ?";
        List<Long> found = list(row -> row.getLong(1), query, MessageLimits.name("id", id));
        boolean isChanged = !found.isEmpty() && executor.call(REPEATS, session -> change.apply(session, found.get(0)));
        wake.run();
        return isChanged;
    }

    @Override
    public List<Skipped> skipped(String after, int limit) {
        Matcher position = position(TIME_AND_NUMBER, after.isEmpty() ? "9".repeat(18) + ".0" : after);
        long time = Long.parseLong(position.group(1));
        return list(
                row -> new SkippedRow(
                        row.getString(2),
                        row.getString(3),
                        new MessageKey(row.getBytes(4)).text(),
                        Instant.ofEpochMilli(row.getLong(5)),
                        row.getInt(6),
                        text(row.getBytes(7)),
                        row.getLong(8) + "." + row.getLong(1),
                        Instant.ofEpochMilli(row.getLong(8)),
                        text(row.getBytes(9)),
                        text(row.getBytes(10))),
                "SELECT " + COMMON + ", skipped_ms, who, why FROM " + skipped
                        + " WHERE skipped_ms < ? OR (skipped_ms = ? AND seq < ?) ORDER BY skipped_ms DESC, seq DESC"
                        + limit(limit),
                time,
                time,
                Long.parseLong(position.group(2)));
    }

    private <T> List<T> list(Statements.Row<T> reader, String query, Object... arguments) {
        return executor.call(REPEATS, session -> session.list(reader, query, arguments));
    }

    private static Matcher position(Pattern form, String after) {
        Matcher position = form.matcher(after);
        if (!position.matches()) {
            throw new IllegalArgumentException("after must be empty or the position of an entry of this list, was '"
                    + LogText.brief(LogText.excerpt(after)) + "'");
        }
        return position;
    }

    private static String limit(int limit) {
        if (limit < 1 || limit > MAX_ROWS) {
            throw new IllegalArgumentException("limit must be 1 to " + MAX_ROWS + ", was " + limit);
        }
        return " LIMIT " + limit;
    }

    private static byte[] note(String field, String text) {
        if (text.isBlank() || text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    field + " must be 1 to " + MAX_CHARACTERS + " characters and not blank, had " + text.length());
        }
        return text.getBytes(UTF_8);
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "" : new String(bytes, UTF_8);
    }
}
