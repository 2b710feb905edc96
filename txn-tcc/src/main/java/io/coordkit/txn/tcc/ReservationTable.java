package io.coordkit.txn.tcc;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.PurgeCursor;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.internal.participant.BranchTurns;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.internal.table.BranchAdvice;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.BranchNotes;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardRow;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The SQL statements on the open reservations of one participant, and on its old rows in the guard table. */
final class ReservationTable {
    private static final String OPEN =
            "participant = ? AND state IN (" + TccGuardRow.State.TRIED.code + ", " + TccGuardRow.OPEN_WITH_NOTES + ")";

    /** Includes the ended branches that wait for their children. */
    private static final String UNFINISHED =
            "participant = ? AND (state IN (" + TccGuardRow.State.TRIED.code + ", " + TccGuardRow.OPEN_WITH_NOTES
                    + ") OR (state <= " + TccGuardRow.DOUBT + " AND " + BranchNotes.HAS_CHILDREN + "))";

    private final TccGuardColumns layout;
    private final QualifiedTable table;
    private final String participant;
    private final String now;
    private final String free;
    private final BranchTurns turns;
    private final PurgeCursor ended;

    ReservationTable(TccGuardColumns layout, String participant) {
        Dialect dialect = layout.dialect();
        this.layout = layout;
        this.table = layout.table();
        this.participant = participant;
        // On H2, each locked row costs the sweep one lock timeout.
        this.free = dialect.skipLocked().isEmpty() ? "" : " FOR UPDATE" + dialect.skipLocked();
        this.now = dialect.nowMillis();
        this.turns = new BranchTurns(dialect);
        this.ended = new PurgeCursor(
                table,
                TccGuardTable.KEY,
                "updated_ms",
                "state <> " + TccGuardRow.State.TRIED.code + " AND NOT " + BranchNotes.HAS_CHILDREN,
                participant);
    }

    String name() {
        return table.qualified();
    }

    String participant() {
        return participant;
    }

    /** Whoever changes the row of a branch must do that through this object. */
    BranchTurns turns() {
        return turns;
    }

    /** The open reservations, oldest first. */
    List<Reservation> open(Statements sql, int limit) throws SQLException {
        // Only open reservations have a value in due_ms. It has an index, so the rows of ended branches are not read.
        return sql.list(
                ReservationTable::reservation,
                select(OPEN) + " AND due_ms > 0 ORDER BY updated_ms, gid, branch LIMIT ?",
                participant,
                limit);
    }

    /**
     * Returns the reservations whose outcome must be asked for now. Except on H2, reservations with a locked row are
     * left out, because they could not be ended now.
     */
    List<DueReservation> due(Statements sql, int limit) throws SQLException {
        return sql.list(
                row -> new DueReservation(
                        reservation(row),
                        layout.sentName(row),
                        layout.state(row).end()),
                select(UNFINISHED) + " AND " + firstDue() + free,
                participant,
                limit);
    }

    /**
     * Returns a test for the participants of this table that have no due reservation. It is false for all if the limit
     * of rows is reached, because further rows may belong to any participant.
     */
    Predicate<String> withoutDue(Statements sql, int limit) throws SQLException {
        List<String> owners =
                sql.list(row -> row.getString(1), "SELECT participant FROM " + table + " WHERE " + firstDue(), limit);
        return name -> owners.size() < limit && !owners.contains(name);
    }

    /** Without a lower limit, H2 reads the rows of all ended branches, because NULL comes first in its index. */
    private String firstDue() {
        return "due_ms > 0 AND due_ms <= " + now + " ORDER BY due_ms LIMIT ?";
    }

    /** Makes the reservation with the call's gid and number due, whichever participant it belongs to. */
    int makeDue(Statements sql, BranchCall call) throws SQLException {
        String update = "UPDATE " + table + " SET due_ms = " + now + TccGuardTable.ONE + " AND due_ms > " + now;
        return sql.update(update, call.gid(), call.branch());
    }

    boolean isExternal() {
        return layout.isExternal();
    }

    /** The stopped branches, each as a message for operators. */
    List<String> inDoubt(Statements sql, int limit) throws SQLException {
        return sql.list(
                row -> "gid=" + row.getString("gid") + " branch=" + row.getString("branch") + " "
                        + BranchAdvice.refusal(BranchKey.of(row), layout.notes(row).stop, layout.isExternal()),
                "SELECT gid, branch, notes FROM " + table + " WHERE updated_ms = "
                        + TccGuardTable.NEVER + " AND participant = ? AND state > " + TccGuardRow.DOUBT
                        + " AND state <> "
                        + TccGuardRow.OPEN_WITH_NOTES + " LIMIT ?",
                participant,
                limit);
    }

    private String select(String condition) {
        return "SELECT gid, branch, participant, epoch, payload, home, coordinator, deadline_ms, inquiries, sent_name, state FROM "
                + table + " WHERE " + condition;
    }

    /**
     * Postpones the next outcome query about a reservation, so that no other process asks at the same time. Call this
     * in a database transaction.
     *
     * @return false if another process has just postponed it and will ask, if its row is locked, or if the reservation
     *     has ended
     */
    boolean postpone(Statements sql, Reservation reservation, Duration delay) throws SQLException {
        String update = "UPDATE " + table + " SET due_ms = " + now + " + ?, inquiries = inquiries + 1"
                + TccGuardTable.ONE + " AND " + UNFINISHED + " AND inquiries = ?";
        List<String> key = List.of(reservation.gid(), reservation.branch());
        return lock(sql, key) && sql.update(update, delay.toMillis(), key, participant, reservation.inquiries()) == 1;
    }

    /**
     * Locks the row of a reservation, except on H2. Returns false if it is already locked: the update would wait for
     * it, and delay all other reservations.
     */
    private boolean lock(Statements sql, List<String> key) throws SQLException {
        return free.isEmpty()
                || sql.first(row -> true, "SELECT 1 FROM " + table + TccGuardTable.ONE + free, key)
                        .isPresent();
    }

    /** Deletes at most {@code limit} rows of branches that ended at least that long ago, and returns their number. */
    int purge(Statements sql, Duration retention, int limit) throws SQLException {
        Optional<OldRows> old = ended.olderThan(sql, retention);
        return old.isPresent() ? old.get().deleteSome(sql, limit) : 0;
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
