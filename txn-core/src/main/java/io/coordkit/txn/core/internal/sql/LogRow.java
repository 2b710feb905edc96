package io.coordkit.txn.core.internal.sql;

import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.core.internal.StateCodes;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows of the transaction log's table. A row of format 2 contains its branches in format 1 of
 * {@link BranchCodec}.
 */
final class LogRow {
    static final int FORMAT = 2;

    /** The columns that {@link #record} reads. */
    static final String RECORD = "gid, format, state, epoch, coordinator, reason, deadline_ms, branches";

    /** The columns that {@link #smallRecord} reads. Large branches would make a list of many rows too slow. */
    static final String SMALL_RECORD =
            RECORD.replace("branches", "CASE WHEN OCTET_LENGTH(branches) <= 16384 THEN branches END AS branches");

    /** The columns that {@link #status} reads. */
    static final String STATUS = "gid, state, reason, decided_ms, attention, note";

    /** The columns that {@link #facts} reads. A table of release 1 may lack them. */
    static final String FACTS = "kind, abort_code, abort_participant, traceparent";

    /** The column of {@link TxnFacts#value}. A table of releases 1 to 8 may lack it. */
    static final String VALUE = "run_value";

    private LogRow() {}

    static TxnStatus status(ResultSet rows) throws SQLException {
        String gid = rows.getString("gid");
        Instant decided = Instant.ofEpochMilli(rows.getLong("decided_ms"));
        return new TxnStatus(
                gid,
                StateCodes.state(gid, rows.getInt("state")),
                rows.getString("reason"),
                decided,
                rows.getInt("attention") != 0,
                rows.getString("note"));
    }

    /** @throws UnreadableEntryException if the format of the row is unknown, or the row is damaged */
    static TxnRecord record(ResultSet rows) throws SQLException {
        String gid = rows.getString("gid");
        int format = rows.getInt("format");
        if (format != FORMAT) {
            throw new UnreadableEntryException(
                    gid, "format " + format + " is unknown to this version, which knows format " + FORMAT, null);
        }
        try {
            return new TxnRecord(
                    gid,
                    StateCodes.state(gid, rows.getInt("state")),
                    rows.getString("reason"),
                    rows.getLong("epoch"),
                    rows.getString("coordinator"),
                    Instant.ofEpochMilli(rows.getLong("deadline_ms")),
                    BranchCodec.decode(BranchCodec.FORMAT, rows.getBytes("branches")));
        } catch (IOException e) {
            throw new UnreadableEntryException(gid, String.valueOf(e.getMessage()), e);
        }
    }

    /** Reads the facts from a row of the log's table. */
    static TxnFacts facts(ResultSet rows) throws SQLException {
        return TxnFacts.ofStored(
                text(rows.getString("kind")),
                text(rows.getString("abort_code")),
                text(rows.getString("abort_participant")),
                text(rows.getString("traceparent")));
    }

    /** Reads the {@link #FACTS} and the {@link #VALUE}. */
    static TxnFacts factsWithValue(ResultSet rows) throws SQLException {
        return facts(rows).withValue(text(rows.getString(VALUE)));
    }

    private static String text(@Nullable String stored) {
        return stored == null ? "" : stored;
    }

    /** Returns the values for the columns, in the order of {@link #FACTS}. An empty text is stored as NULL. */
    static List<@Nullable String> values(TxnFacts facts) {
        List<@Nullable String> values = new ArrayList<>();
        for (String text :
                List.of(facts.kind(), facts.storedAbortCode(), facts.abortParticipant(), facts.traceparent())) {
            values.add(text.isEmpty() ? null : text);
        }
        return values;
    }

    /** Returns null if the row is large or unreadable. */
    static @Nullable TxnRecord smallRecord(ResultSet rows) throws SQLException {
        try {
            return rows.getBytes("branches") == null ? null : record(rows);
        } catch (UnreadableEntryException e) {
            return null;
        }
    }
}
