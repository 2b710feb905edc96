package io.coordkit.txn.outbox;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.CountedRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.outbox.Inbox;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The row of one ID, in the transaction of one call of {@link Inbox#once}. Not thread-safe.
 *
 * <p>The counter {@code seen} also carries the row's {@link LocalTransaction.Mark}. If the transaction could end unseen,
 * the row is inserted with its mark. So the check after the work is the only further statement in the caller's
 * transaction.
 */
final class InboxRow {
    /** Is added to the counter as the mark. No ID has that many calls. */
    static final long IN_DOUBT = 1L << 40;

    private static final String ONE = " WHERE receiver = ? AND id = ?";

    /** The rows whose work runs on this thread. Their marks are no sign of a commit. */
    private static final ThreadLocal<Set<String>> RUNNING = ThreadLocal.withInitial(HashSet::new);

    private final LocalTransaction local;
    private final Statements sql;
    private final QualifiedTable table;
    private final List<Object> key;
    private final String id;
    private final boolean isNewTransaction;
    private final boolean isMarked;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Seen(long times, byte @Nullable [] result) {}

    InboxRow(LocalTransaction local, QualifiedTable table, List<Object> key, String id, boolean isNewTransaction) {
        this.local = local;
        this.sql = local.sql();
        this.table = table;
        this.key = key;
        this.id = id;
        this.isNewTransaction = isNewTransaction;
        this.isMarked = !local.seesAllStatements() && sql.dialect().endsTransactionsImplicitly();
    }

    /** Stores the ID, or extends its retention. Returns what an earlier call has stored. Empty for the first call. */
    Optional<Seen> insert(Duration retention) throws SQLException {
        long first = isMarked ? IN_DOUBT + 1 : 1;
        String expiry = sql.dialect().nowMillis() + " + " + retention.toMillis();
        CountedRows rows = new CountedRows(
                table,
                SqlInbox.KEY,
                "seen",
                "INSERT INTO " + table + " (receiver, id, seen, expires_ms) VALUES (?, ?, " + first + ", " + expiry
                        + ")");
        Statements.Call<Boolean> insert = () -> sql.dialect().insertOrCount(sql, rows, key, key);
        if (isNewTransaction ? local.insertFirst(insert) : insert.run()) {
            return Optional.empty();
        }
        Seen seen = sql.first(
                        row -> new Seen(row.getLong(1), row.getBytes(2)),
                        "SELECT seen, result FROM " + table + ONE + " FOR UPDATE", // starts no snapshot
                        key)
                .orElseThrow(() -> new SQLTransactionRollbackException(
                        "Inbox '" + key.get(0)
                                + "': another transaction has used this id since this one began. Roll back and repeat",
                        "40001"));
        if (seen.times() == first) {
            return Optional.empty();
        }
        sql.update("UPDATE " + table + " SET expires_ms = GREATEST(expires_ms, " + expiry + ")" + ONE, key);
        return Optional.of(seen);
    }

    /** Rejects the duplicate of a call whose work has committed only in part. */
    void requireComplete(Seen seen) {
        if (seen.times() > IN_DOUBT + 1 && !RUNNING.get().contains(name())) {
            throw new IllegalStateException(
                    "Inbox '" + key.get(0) + "': the work for id '" + LogText.brief(LogText.excerpt(id))
                            + "' has committed in its middle, so it may be done in part. Complete it by hand,"
                            + " and skip the message. Remove COMMIT and DDL from the work and its procedures");
        }
    }

    private String name() {
        return key.get(0) + " " + id;
    }

    /** Runs the work of a first call, and checks that the row is still part of its transaction. */
    <T> T guard(LocalTransaction.Code<T> work) throws SQLException {
        RUNNING.get().add(name());
        try {
            T result = isMarked ? work.run(local.connection()) : local.marking(this::mark, work);
            local.requireNotRolledBack();
            if (isMarked) {
                local.remove(this::mark);
            }
            if (isNewTransaction) {
                local.watchUnseenStatements(); // of the listeners before the commit
            }
            return result;
        } catch (Exception | Error e) { // Kotlin and Lombok also throw undeclared exceptions
            if (!isNewTransaction && !local.seesAllStatements()) {
                delete(e);
            }
            throw e;
        } finally {
            RUNNING.get().remove(name());
        }
    }

    void storeResult(byte[] result) throws SQLException {
        local.requireNotRolledBack();
        sql.update("UPDATE " + table + " SET result = ?" + mine(), result, key);
    }

    private boolean mark(Statements same, boolean inDoubt) throws SQLException {
        String change = inDoubt ? "+ " + IN_DOUBT + ONE : "- " + IN_DOUBT + ONE + " AND seen > " + IN_DOUBT;
        return same.update("UPDATE " + table + " SET seen = seen " + change, key) == 1;
    }

    /** After a deadlock, the row is gone. Another transaction may have committed the ID since then. */
    private String mine() {
        return isMarked ? ONE + " AND seen > " + IN_DOUBT : ONE;
    }

    /** Frees the ID after a failure, in case the caller commits nevertheless. */
    private void delete(Throwable failure) {
        try {
            // A delete of a missing row would wait for the duplicate that has taken its place.
            if (SqlFailureKind.cause(failure)
                    .filter(cause -> sql.dialect().hasRolledBack(cause, sql))
                    .isEmpty()) {
                sql.update("DELETE FROM " + table + mine(), key);
            }
        } catch (SQLException alsoFailed) { // usually the transaction can only be rolled back
            failure.addSuppressed(alsoFailed);
        }
    }
}
