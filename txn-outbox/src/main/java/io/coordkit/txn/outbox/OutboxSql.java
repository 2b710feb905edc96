package io.coordkit.txn.outbox;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.notify.Hint;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The statements on messages that differ between databases.
 *
 * <p><b>Order.</b> A writer first locks the row of its key, and then inserts the message. The database numbers the
 * message at that moment. The next writer of the key gets the lock only after the commit, so its number is greater. Each
 * query therefore sees the messages of a key in the order of their commits, and without gaps. The row of the key holds
 * no state, so it can be deleted whenever it is not locked. On a cluster, the lock holds only on one node. So each writer
 * changes the row there, and the cluster rolls back one of two overlapping writers on different nodes.
 *
 * <p><b>Plans.</b> The table is empty in one minute and has a million rows in the next, so its statistics mislead.
 * The statements of deliveries force their index. Thread-safe.
 */
abstract class OutboxSql {
    final QualifiedTable messages;
    final QualifiedTable keys;
    final HeaderColumn headers;
    final String now;

    /** The name of the column with the message's bytes. */
    final String body;

    private final Insert plain;
    private final Insert withHeaders;

    /** The insert of a message, before and after the word {@code VALUES}. */
    record Insert(String into, String values) {
        String statement() {
            return into + "VALUES (" + values + ")";
        }
    }

    private OutboxSql(OutboxTables tables, String body) {
        this.body = body;
        messages = tables.messages();
        keys = tables.keys();
        now = tables.dialect().nowMillis();
        headers = tables.headers();
        String into = "INSERT INTO " + messages + " (id, destination, message_key, traceparent, body_size, " + body
                + ", failures, due_ms, created_ms";
        plain = new Insert(into + ") ", "?, ?, ?, ?, ?, ?, 0, 0, " + now);
        withHeaders = new Insert(into + ", " + HeaderColumn.NAME + ") ", plain.values() + ", ?");
    }

    static OutboxSql of(OutboxTables tables) {
        return switch (tables.dialect().kind()) {
            case POSTGRESQL -> new PostgreSql(tables);
            case MYSQL -> new MySql(tables);
            case H2 -> new H2(tables);
        };
    }

    /** Writes a message in the caller's transaction. */
    final void write(
            Statements sql,
            String id,
            String destination,
            MessageKey key,
            String trace,
            String encodedHeaders,
            byte[] body,
            Hint hint)
            throws SQLException {
        List<@Nullable Object> row = new ArrayList<>(
                Arrays.asList(id, destination, key.bytes(), trace.isEmpty() ? null : trace, body.length, body));
        Insert insert = plain;
        if (!encodedHeaders.isEmpty()) {
            insert = withHeaders;
            row.add(encodedHeaders.getBytes(US_ASCII));
        }
        if (key.isKeyless()) {
            hint.update(sql, insert.statement(), row);
        } else {
            lockAndInsert(sql, key.lockNumber(destination), insert, row, hint);
        }
    }

    /** Inserts a message without a destination, and returns its number. The caller must roll it back. */
    final long insertEmpty(Statements sql) throws SQLException {
        byte[] none = {};
        return sql.updateReturning("seq", plain.statement(), "", "", none, null, 0, none)
                .orElseThrow();
    }

    abstract void lockAndInsert(Statements sql, long lock, Insert insert, List<@Nullable Object> row, Hint hint)
            throws SQLException;

    /** Is sent with each statement of a delivery. */
    StatementSetting forDeliveries() {
        return StatementSetting.NONE;
    }

    /** Whether one statement can claim messages and return them, as {@link MessageClaims#take} does. */
    boolean canTake() {
        return false;
    }

    /** The table, for a query in the order of destination, key and number. */
    String byKey() {
        return messages.qualified();
    }

    /** The table, for a query or an update of rows with given numbers. */
    String byNumber() {
        return messages.qualified();
    }

    /** The beginning of a statement that deletes rows with given numbers. */
    String delete() {
        return "DELETE FROM " + messages;
    }

    /** The condition for rows with these numbers. Its argument is {@link #numbers}. */
    String among(List<Long> numbers) {
        return "seq IN (" + Statements.marks(numbers) + ")";
    }

    Object numbers(List<Long> numbers) {
        return numbers;
    }

    private static final class PostgreSql extends OutboxSql {
        /**
         * Only plain index scans mark the entries of deleted rows, so that later scans skip them. Claims and
         * acknowledgements need not wait for the disk: if a crash loses one, a message is only repeated. The plans
         * do not depend on the arguments, so each is made only once.
         */
        private static final StatementSetting DELIVERIES = new StatementSetting(
                "SELECT set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),"
                        + " set_config('enable_sort', 'off', true), set_config('synchronous_commit', 'off', true),"
                        + " set_config('plan_cache_mode', 'force_generic_plan', true)",
                "");

        private final String lockKey;

        PostgreSql(OutboxTables tables) {
            super(tables, "body");
            // WHERE false locks an existing row without a new version of it. So it leaves no dead row, and causes no
            // serialization failure. The count makes the insert wait for the lock.
            lockKey = "WITH locked AS (INSERT INTO " + keys + " (key_hash, used_ms) VALUES (?, " + now + ")"
                    + " ON CONFLICT (key_hash) DO UPDATE SET used_ms = 0 WHERE false RETURNING 1) ";
        }

        @Override
        void lockAndInsert(Statements sql, long lock, Insert insert, List<@Nullable Object> row, Hint hint)
                throws SQLException {
            hint.update(
                    sql,
                    lockKey + insert.into() + "SELECT " + insert.values()
                            + " FROM (SELECT count(*) FROM locked) AS waited",
                    lock,
                    row);
        }

        @Override
        StatementSetting forDeliveries() {
            return DELIVERIES;
        }

        @Override
        boolean canTake() {
            return true;
        }

        @Override
        String among(List<Long> numbers) {
            return "seq = ANY (?)";
        }

        @Override
        Object numbers(List<Long> numbers) {
            return numbers.stream().mapToLong(Long::longValue).toArray();
        }
    }

    /** Without its index, a write would lock the rows of open transactions, and wait for them. */
    private static final class MySql extends OutboxSql {
        private final String lockKey;

        MySql(OutboxTables tables) {
            super(tables, "`body`"); // a reserved word with MariaDB's sql_mode ORACLE
            // Unless a cluster needs it, the row changes only every 5 s. Each change costs a write, and with MariaDB's
            // snapshot isolation it fails the key's other open transactions. Without any change, the purge would wait
            // for the keys that are in use.
            String used = tables.hasSeveralWriters()
                    ? now + " + (used_ms = " + now + ")"
                    : "GREATEST(used_ms, " + now + " DIV 5000 * 5000)";
            lockKey = "INSERT INTO " + keys + " (key_hash, used_ms) VALUES (?, " + now + ")"
                    + " ON DUPLICATE KEY UPDATE used_ms = " + used;
        }

        @Override
        void lockAndInsert(Statements sql, long lock, Insert insert, List<@Nullable Object> row, Hint hint)
                throws SQLException {
            sql.update(lockKey, lock);
            hint.update(sql, insert.statement(), row);
        }

        @Override
        String byKey() {
            return messages + " FORCE INDEX (ix_coordkit_outbox_order)";
        }

        @Override
        String byNumber() {
            return messages + " FORCE INDEX (PRIMARY)";
        }

        @Override
        String delete() {
            return "DELETE " + messages + " FROM " + byNumber();
        }
    }

    private static final class H2 extends OutboxSql {
        private static final int MAX_ROUNDS = 10;

        H2(OutboxTables tables) {
            super(tables, "body");
        }

        @Override
        void lockAndInsert(Statements sql, long lock, Insert insert, List<@Nullable Object> row, Hint hint)
                throws SQLException {
            for (int round = 0; round < MAX_ROUNDS; round++) {
                if (sql.update("UPDATE " + keys + " SET used_ms = " + now + " WHERE key_hash = ?", lock) == 1
                        || create(sql, lock)) {
                    hint.update(sql, insert.statement(), row);
                    return;
                }
            }
            throw new SQLTransactionRollbackException(
                    "Another transaction has used the key of the message since this one began. Roll back and repeat",
                    "40001");
        }

        private boolean create(Statements sql, long lock) throws SQLException {
            try {
                return sql.update("INSERT INTO " + keys + " (key_hash, used_ms) VALUES (?, " + now + ")", lock) == 1;
            } catch (SQLException e) {
                if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                    throw e;
                }
                return false;
            }
        }
    }
}
