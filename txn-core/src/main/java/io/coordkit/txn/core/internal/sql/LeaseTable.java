package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.core.internal.TakeoverClaim;
import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the SQL statements on the leases of coordinators, and those that hand over transactions to another coordinator.
 */
public final class LeaseTable {
    public static final String NAME = "coordkit_txn_coordinator";

    private static final Logger logger = LoggerFactory.getLogger(LeaseTable.class);

    private final QualifiedTable leases;
    private final QualifiedTable log;
    private final String now;
    private final String passOver;
    private final String alive;

    /**
     * The condition for abandoned transactions: they are unfinished, and their coordinator has no lease. It excludes
     * the transactions of the coordinator that makes the claim. This coordinator is already completing them, even if
     * its own lease has run out. Its argument is that coordinator.
     */
    private final String abandoned;

    private final String kind;

    /**
     * Prepares the statements.
     *
     * @param hasFacts whether the log's table has the {@link LogRow#FACTS}
     */
    public LeaseTable(Dialect dialect, QualifiedTable leases, QualifiedTable log, boolean hasFacts) {
        this.leases = leases;
        this.log = log;
        kind = hasFacts ? "t.kind" : "NULL";
        now = dialect.nowMillis();
        passOver = dialect.skipLocked();
        alive = "SELECT 1 FROM " + leases + " c WHERE c.until_ms > " + now + " AND c.coordinator = ";
        abandoned =
                "t.state < 3 AND t.attention = 0 AND t.coordinator <> ? AND NOT EXISTS (" + alive + "t.coordinator)";
    }

    /** Opens a new lease for a coordinator. Call this in a database transaction. */
    public CoordinatorLease join(Statements sql, String name, Duration lease) throws SQLException {
        Optional<Long> last =
                sql.first(row -> row.getLong(1), "SELECT start FROM " + leases + " WHERE name = ? FOR UPDATE", name);
        // The number follows the clock, so that a name gets a new one even if its row was deleted meanwhile.
        long start = Math.max(last.orElse(0L) + 1, now(sql).toEpochMilli());
        String coordinator = new CoordinatorId(name, start, "").toString();
        String write = last.isPresent()
                ? "UPDATE " + leases + " SET start = ?, coordinator = ?, until_ms = " + now + " + ? WHERE name = ?"
                : "INSERT INTO " + leases + " (start, coordinator, until_ms, name) VALUES (?, ?, " + now + " + ?, ?)";
        sql.update(write, start, coordinator, lease.toMillis(), name);
        return read(sql, coordinator).orElseThrow();
    }

    public Optional<CoordinatorLease> renew(Statements sql, String coordinator, Duration lease) throws SQLException {
        int updated = sql.update(
                "UPDATE " + leases + " SET until_ms = " + now + " + ? WHERE coordinator = ? AND until_ms > 0",
                lease.toMillis(),
                coordinator);
        // With useAffectedRows=true, MySQL's driver does not count a lease that was written in the same millisecond.
        return read(sql, coordinator).filter(read -> updated > 0 || read.until().isAfter(Instant.EPOCH));
    }

    private Optional<CoordinatorLease> read(Statements sql, String coordinator) throws SQLException {
        return sql.first(
                row -> new CoordinatorLease(
                        coordinator, Instant.ofEpochMilli(row.getLong(1)), Instant.ofEpochMilli(row.getLong(2))),
                "SELECT " + now + ", until_ms FROM " + leases + " WHERE coordinator = ?",
                coordinator);
    }

    public int leave(Statements sql, String coordinator) throws SQLException {
        return sql.update("UPDATE " + leases + " SET until_ms = 0 WHERE coordinator = ?", coordinator);
    }

    /** Whether the coordinator that began the transaction can still decide it. */
    public boolean canBeExpected(Statements sql, TxnProposal abort) throws SQLException {
        long deadline = abort.deadline().toEpochMilli();
        return sql.first(row -> true, alive + "? AND ? > " + now, abort.coordinator(), deadline)
                .isPresent();
    }

    /**
     * An unfinished transaction whose coordinator has no lease any more.
     *
     * @param epoch changes with each claim
     * @param kind such as {@code tcc}; empty if the log does not know it
     * @param transaction null if it is large or unreadable
     */
    public record Abandoned(
            String gid, long epoch, String kind, @Nullable TxnRecord transaction) {}

    /**
     * Returns abandoned transactions of the claim's kind and those without a kind. They come in the order of the
     * table's index, by state and then by age. With any other order, each call would read and sort all of them.
     *
     * @param passedOver how many of the first to skip
     */
    public List<Abandoned> abandoned(Statements sql, TakeoverClaim claim, int passedOver, int limit)
            throws SQLException {
        List<String> wanted = Stream.ofNullable(claim.kind()).toList();
        String ofKind = wanted.isEmpty() ? "" : " AND (" + kind + " = ? OR " + kind + " IS NULL)";
        return sql.list(
                row -> new Abandoned(
                        row.getString("gid"),
                        row.getLong("epoch"),
                        Objects.requireNonNullElse(row.getString(1), ""),
                        LogRow.smallRecord(row)),
                "SELECT " + kind + ", " + LogRow.SMALL_RECORD + " FROM " + log + " t WHERE " + abandoned + ofKind
                        + " ORDER BY t.state, t.decided_ms, t.gid LIMIT ? OFFSET ?",
                claim.coordinator(),
                wanted,
                limit,
                passedOver);
    }

    /**
     * Claims one abandoned transaction for a coordinator. Call this in a database transaction. Locks and reads the row,
     * and only changes it if it is readable and the transaction is still abandoned. If another process has locked the
     * row, skips the transaction instead of waiting. The machine of that process may be dead, and the database would
     * then keep the lock for a long time.
     *
     * @return empty if the transaction cannot be claimed any more, or is unreadable
     */
    public Optional<TxnRecord> claim(Statements sql, String coordinator, Abandoned found) throws SQLException {
        String which = "t.epoch = ? AND " + abandoned + " FOR UPDATE" + passOver;
        return take(sql, coordinator, found.gid(), which, List.of(found.epoch(), coordinator));
    }

    /** Claims a transaction that needs attention. Call this in a database transaction. */
    public Optional<TxnRecord> retry(Statements sql, String coordinator, String gid) throws SQLException {
        return take(sql, coordinator, gid, "t.state < 3 AND t.attention = 1 FOR UPDATE", List.of());
    }

    private Optional<TxnRecord> take(Statements sql, String coordinator, String gid, String which, List<?> arguments)
            throws SQLException {
        try {
            Optional<TxnRecord> found = sql.first(
                    LogRow::record,
                    "SELECT " + LogRow.RECORD + " FROM " + log + " t WHERE t.gid = ? AND " + which,
                    gid,
                    arguments);
            if (found.isPresent()) {
                sql.update(
                        "UPDATE " + log + " SET coordinator = ?, epoch = epoch + 1, attention = 0, note = ''"
                                + " WHERE gid = ?",
                        coordinator,
                        gid);
            }
            return found.map(was -> new TxnRecord(
                    was.gid(),
                    was.state(),
                    was.reason(),
                    was.epoch() + 1,
                    coordinator,
                    was.deadline(),
                    was.branches()));
        } catch (UnreadableEntryException e) {
            logger.error(
                    "A transaction stays unfinished until a version that can read it starts: {}. {}",
                    e.getMessage(),
                    Runbook.UNFINISHED_TRANSACTION.see());
            return Optional.empty();
        }
    }

    public void purge(Statements sql, Duration retention) throws SQLException {
        new OldRows(leases, List.of("name"), "until_ms < " + now + " - ?", List.of(retention.toMillis()))
                .deleteAll(sql);
    }

    public Instant now(Statements sql) throws SQLException {
        return Instant.ofEpochMilli(sql.one(row -> row.getLong(1), "SELECT " + now));
    }
}
