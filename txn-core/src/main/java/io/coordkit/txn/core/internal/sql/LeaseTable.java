package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.OldRows;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.core.internal.Claim;
import io.coordkit.txn.core.internal.CoordinatorId;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.statement.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the SQL statements on the leases of coordinators, and those that hand over transactions to another coordinator.
 */
public final class LeaseTable {
    public static final String NAME = "coordkit_txn_coordinator";

    private static final Logger logger = LoggerFactory.getLogger(LeaseTable.class);

    private final String now;
    private final String passOver;
    private final OldRows oldRows;
    private final String update;
    private final String alive;
    /**
     * The condition for abandoned transactions: they are unfinished, and their coordinator has no lease. It excludes
     * the transactions of the coordinator that makes the claim. This coordinator is already completing them, even if
     * its own lease has run out.
     */
    private final String abandoned;

    private final String kind;

    /** @param hasFacts whether the log's table has the {@link FactColumns} */
    public LeaseTable(DatabaseKind dialect, boolean hasFacts) {
        kind = hasFacts ? "t.kind" : "NULL";
        now = dialect.nowMillis();
        passOver = dialect.skipLocked();
        oldRows = new OldRows(dialect, NAME, "name");
        update = "UPDATE " + NAME + " SET start = :start, coordinator = :coordinator, until_ms = " + now
                + " + :lease WHERE name = :name";
        alive = "SELECT 1 FROM " + NAME + " c WHERE c.coordinator = ";
        abandoned = "t.state < 3 AND t.attention = 0 AND t.coordinator <> :coordinator AND NOT EXISTS (" + alive
                + "t.coordinator AND c.until_ms > " + now + ")";
    }

    /** Opens a new lease for a coordinator. Call this in a database transaction. */
    public CoordinatorLease join(Handle handle, String name, Duration lease) {
        Optional<Long> last = handle.createQuery("SELECT start FROM " + NAME + " WHERE name = :name FOR UPDATE")
                .bind("name", name)
                .mapTo(Long.class)
                .findOne();
        // The number follows the clock, so that a name gets a new one even if its row was deleted meanwhile.
        long start = Math.max(last.orElse(0L) + 1, now(handle).toEpochMilli());
        String coordinator = new CoordinatorId(name, start, "").toString();
        String write = last.isPresent()
                ? update
                : "INSERT INTO " + NAME + " (name, start, coordinator, until_ms) VALUES (:name, :start, :coordinator, "
                        + now + " + :lease)";
        handle.createUpdate(write)
                .bind("name", name)
                .bind("start", start)
                .bind("coordinator", coordinator)
                .bind("lease", lease.toMillis())
                .execute();
        return read(handle, coordinator).orElseThrow();
    }

    public Optional<CoordinatorLease> renew(Handle handle, String coordinator, Duration lease) {
        int updated = handle.createUpdate("UPDATE " + NAME + " SET until_ms = " + now
                        + " + :lease WHERE coordinator = :coordinator AND until_ms > 0")
                .bind("coordinator", coordinator)
                .bind("lease", lease.toMillis())
                .execute();
        return updated == 0 ? Optional.empty() : read(handle, coordinator);
    }

    private Optional<CoordinatorLease> read(Handle handle, String coordinator) {
        return handle.createQuery(
                        "SELECT until_ms, " + now + " AS now_ms FROM " + NAME + " WHERE coordinator = :coordinator")
                .bind("coordinator", coordinator)
                .map((rows, context) -> new CoordinatorLease(
                        coordinator,
                        Instant.ofEpochMilli(rows.getLong("now_ms")),
                        Instant.ofEpochMilli(rows.getLong("until_ms"))))
                .findOne();
    }

    public static void leave(Handle handle, String coordinator) {
        handle.createUpdate("UPDATE " + NAME + " SET until_ms = 0 WHERE coordinator = :coordinator")
                .bind("coordinator", coordinator)
                .execute();
    }

    /** Whether the coordinator that began the transaction can still decide it. */
    public boolean canBeExpected(Handle handle, TxnProposal abort) {
        return handle.createQuery(alive + ":coordinator AND c.until_ms > " + now + " AND :deadline > " + now)
                .bind("coordinator", abort.coordinator())
                .bind("deadline", abort.deadline().toEpochMilli())
                .mapTo(Integer.class)
                .findOne()
                .isPresent();
    }

    /**
     * An unfinished transaction whose coordinator has no lease any more.
     *
     * @param epoch changes with each claim
     * @param hasKind whether the log knows the kind of the transaction, such as {@code tcc}
     */
    public record Abandoned(String gid, long epoch, boolean hasKind) {}

    /**
     * Returns abandoned transactions of the claim's kind and those without a kind. They come in the order of the
     * table's index, by state and then by age. With any other order, each call would read and sort all of them.
     *
     * @param passedOver how many of the first to skip
     */
    public List<Abandoned> abandoned(Handle handle, Claim claim, int passedOver, int limit) {
        String ofKind = claim.kind() == null ? "" : " AND (" + kind + " = :kind OR " + kind + " IS NULL)";
        Query query = handle.createQuery(
                "SELECT t.gid, t.epoch, " + kind + " AS kind FROM " + LogTable.NAME + " t WHERE " + abandoned + ofKind
                        + " ORDER BY t.state, t.decided_ms, t.gid" + " LIMIT :limit OFFSET :passedOver");
        if (claim.kind() != null) {
            query.bind("kind", claim.kind());
        }
        return query.bind("coordinator", claim.coordinator())
                .bind("passedOver", passedOver)
                .bind("limit", limit)
                .map((rows, context) ->
                        new Abandoned(rows.getString("gid"), rows.getLong("epoch"), rows.getString("kind") != null))
                .list();
    }

    /**
     * Claims one abandoned transaction for a coordinator. Call this in a database transaction. Locks and reads the row,
     * and only changes it if it is readable and the transaction is still abandoned. If another process has locked the
     * row, skips the transaction instead of waiting. The machine of that process may be dead, and the database would
     * then keep the lock for a long time.
     *
     * @return empty if the transaction cannot be claimed any more, or is unreadable
     */
    public Optional<TxnRecord> claim(Handle handle, String coordinator, Abandoned found) {
        return take(
                handle,
                coordinator,
                found.gid(),
                "t.epoch = :epoch AND " + abandoned,
                passOver,
                Map.of("coordinator", coordinator, "epoch", found.epoch()));
    }

    /** Claims a transaction that needs attention. Call this in a database transaction. */
    public static Optional<TxnRecord> retry(Handle handle, String coordinator, String gid) {
        return take(handle, coordinator, gid, "t.state < 3 AND t.attention = 1", "", Map.of());
    }

    private static Optional<TxnRecord> take(
            Handle handle, String coordinator, String gid, String which, String locked, Map<String, ?> named) {
        try {
            Optional<TxnRecord> found = handle.createQuery("SELECT t.gid, t.format, t.state, t.epoch, t.coordinator,"
                            + " t.reason, t.deadline_ms, t.branches FROM " + LogTable.NAME
                            + " t WHERE t.gid = :gid AND " + which + " FOR UPDATE" + locked)
                    .bindMap(named)
                    .bind("gid", gid)
                    .map((rows, context) -> LogRow.record(rows))
                    .findOne();
            found.ifPresent(was -> handle.createUpdate("UPDATE " + LogTable.NAME
                            + " SET coordinator = :coordinator, epoch = epoch + 1, attention = 0, note = ''"
                            + " WHERE gid = :gid")
                    .bind("coordinator", coordinator)
                    .bind("gid", gid)
                    .execute());
            return found.map(was -> new TxnRecord(
                    was.gid(),
                    was.state(),
                    was.reason(),
                    was.epoch() + 1,
                    coordinator,
                    was.deadline(),
                    was.branches()));
        } catch (UnreadableEntryException e) {
            logger.error("A transaction stays unfinished until a version that can read it starts", e);
            return Optional.empty();
        }
    }

    public void purge(Handle handle, Duration retention) throws SQLException {
        oldRows.deleteAll(handle.getConnection(), "until_ms < " + now + " - ?", retention.toMillis());
    }

    public Instant now(Handle handle) {
        return Instant.ofEpochMilli(
                handle.createQuery("SELECT " + now).mapTo(Long.class).one());
    }
}
