package io.coordkit.txn.tcc;

import io.coordkit.internal.OldRows;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.TxnOrigin;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jdbi.v3.core.Handle;

/** The SQL statements on the open reservations of one participant, and on its old rows in the guard table. */
final class ReservationTable {
    private static final String OPEN = " WHERE participant = :participant AND state = " + GuardRow.State.TRIED.code;

    private final String participant;
    private final String now;
    private final String free;
    private final OldRows oldRows;
    private final BranchTurns turns;

    ReservationTable(DatabaseKind dialect, String participant) {
        this.participant = participant;
        // On H2, each locked row costs the sweep one lock timeout.
        this.free = dialect.skipLocked().isEmpty() ? "" : " FOR UPDATE" + dialect.skipLocked();
        this.now = dialect.nowMillis();
        this.oldRows = new OldRows(dialect, GuardTable.NAME, "gid", "branch");
        this.turns = new BranchTurns(dialect);
    }

    /** Whoever changes the row of a branch must do that through this object. */
    BranchTurns turns() {
        return turns;
    }

    /** The open reservations, oldest first. */
    List<Reservation> open(Handle handle, int limit) {
        // Only open reservations have a value in due_ms. It has an index, so the rows of ended branches are not read.
        return list(handle, " AND due_ms > 0 ORDER BY updated_ms, gid, branch LIMIT :limit", limit);
    }

    /**
     * Returns the reservations whose outcome must be asked for now. Except on H2, reservations with a locked row are
     * left out, because they could not be ended now.
     */
    List<Reservation> due(Handle handle, int limit) {
        // Without a lower limit, H2 reads the rows of all ended branches, because NULL comes first in its index.
        return list(handle, " AND due_ms > 0 AND due_ms <= " + now + " ORDER BY due_ms LIMIT :limit" + free, limit);
    }

    /** The branches in doubt, each as a text with gid and branch. */
    List<String> inDoubt(Handle handle, int limit) {
        return handle.createQuery(
                        "SELECT gid, branch FROM " + GuardTable.NAME + " WHERE updated_ms = " + GuardTable.NEVER
                                + " AND participant = :participant AND state > " + GuardRow.DOUBT + " LIMIT :limit")
                .bind("participant", participant)
                .bind("limit", limit)
                .map((rows, context) -> "gid=" + rows.getString("gid") + " branch=" + rows.getString("branch"))
                .list();
    }

    private List<Reservation> list(Handle handle, String which, int limit) {
        return handle.createQuery("SELECT gid, branch, participant, epoch, payload, home, coordinator, deadline_ms,"
                        + " inquiries FROM " + GuardTable.NAME + OPEN + which)
                .bind("participant", participant)
                .bind("limit", limit)
                .map((rows, context) -> reservation(rows))
                .list();
    }

    /**
     * Postpones the next inquiry about a reservation, so that no other process asks at the same time. Call this in a
     * database transaction.
     *
     * @return false if another process has just postponed it and will ask, if its row is locked, or if the reservation
     *     has ended
     */
    boolean postpone(Handle handle, Reservation reservation, Duration delay) {
        return lock(handle, reservation)
                && handle.createUpdate("UPDATE " + GuardTable.NAME + " SET due_ms = " + now
                                        + " + :delay, inquiries = inquiries + 1" + OPEN
                                        + " AND gid = :gid AND branch = :branch AND inquiries = :inquiries")
                                .bind("participant", participant)
                                .bind("gid", reservation.gid())
                                .bind("branch", reservation.branch())
                                .bind("inquiries", reservation.inquiries())
                                .bind("delay", delay.toMillis())
                                .execute()
                        == 1;
    }

    /**
     * Locks the row of a reservation, except on H2. Returns false if it is already locked: the update would wait for
     * it, and delay all other reservations.
     */
    private boolean lock(Handle handle, Reservation reservation) {
        return free.isEmpty()
                || handle.createQuery(
                                "SELECT 1 FROM " + GuardTable.NAME + " WHERE gid = :gid AND branch = :branch" + free)
                        .bind("gid", reservation.gid())
                        .bind("branch", reservation.branch())
                        .mapTo(Integer.class)
                        .findOne()
                        .isPresent();
    }

    /** Deletes the rows of branches that ended at least that long ago. */
    int purge(Handle handle, Duration retention) throws SQLException {
        String old = "participant = ? AND state <> " + GuardRow.State.TRIED.code + " AND updated_ms < " + now + " - ?";
        return oldRows.deleteAll(handle.getConnection(), old, participant, retention.toMillis());
    }

    private static Reservation reservation(ResultSet rows) throws SQLException {
        byte[] payload = rows.getBytes("payload");
        return new Reservation(
                rows.getString("gid"),
                rows.getString("branch"),
                rows.getString("participant"),
                new TxnOrigin(
                        rows.getString("home"),
                        rows.getString("coordinator"),
                        rows.getLong("epoch"),
                        Instant.ofEpochMilli(rows.getLong("deadline_ms"))),
                Payload.of(payload == null ? new byte[0] : payload),
                rows.getInt("inquiries"));
    }
}
