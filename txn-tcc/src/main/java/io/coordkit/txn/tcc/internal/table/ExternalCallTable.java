package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/**
 * The SQL statements on the table of external calls. It has all columns of the guard table, so {@link TccGuardTable} and
 * {@code ReservationTable} work on it too. This class has the statements on its further columns. All of them run in a
 * transaction.
 */
public final class ExternalCallTable {
    public static final String NAME = "coordkit_tcc_outside";

    // The values of the column answer.
    static final int UNKNOWN = 0;
    static final int RESERVED = 1;
    static final int REFUSED = 2;

    private static final int MAX_REFUSAL = 2_000;

    private final TccGuardColumns layout;
    private final QualifiedTable table;
    private final String now;
    private final String participant;

    public ExternalCallTable(TccGuardColumns layout, String participant) {
        this.layout = layout;
        this.table = layout.table();
        this.now = layout.dialect().nowMillis();
        this.participant = participant;
    }

    /** Reads the branch's row, and locks it until the transaction ends. */
    public Optional<ExternalCallRow> find(Statements sql, BranchCall call) throws SQLException {
        return sql.first(
                row -> row(row, call),
                "SELECT " + TccGuardRow.COLUMNS + ", answer, result, refusal, decision,"
                        + " tried_ms, decided_ms, " + now + " AS now_ms FROM " + table + TccGuardTable.ONE
                        + " FOR UPDATE",
                call.gid(),
                call.branch());
    }

    /** Reads a row that this transaction has inserted or locked. */
    public ExternalCallRow existing(Statements sql, BranchCall call) throws SQLException {
        return find(sql, call).orElseThrow(() -> new IllegalStateException("the row of " + call + " vanished"));
    }

    public void storeIntent(Statements sql, BranchCall call) throws SQLException {
        set(sql, call, "tried_ms = " + now);
    }

    public void storeAnswer(Statements sql, BranchCall call, TryReply answer) throws SQLException {
        if (answer.reply() instanceof BranchReply.Refused refused) {
            set(sql, call, "answer = " + REFUSED + ", refusal = ?", write(refused));
        } else if (answer.result().isPresent()) {
            set(
                    sql,
                    call,
                    "answer = " + RESERVED + ", result = ?",
                    answer.result().get().toByteArray());
        } else {
            set(sql, call, "answer = " + RESERVED);
        }
    }

    public void removeAnswer(Statements sql, BranchCall call) throws SQLException {
        set(sql, call, "answer = NULL, result = NULL");
    }

    public void storeDecision(Statements sql, BranchCall call, State decision) throws SQLException {
        set(sql, call, "decision = " + decision.code + ", decided_ms = " + now);
    }

    /** Leaves the epoch as it is, because a newer coordinator may have called during the external call. */
    public void storeEnd(Statements sql, BranchCall call, State end) throws SQLException {
        set(sql, call, "state = " + end.code + ", payload = NULL, due_ms = NULL, updated_ms = " + now);
    }

    private void set(Statements sql, BranchCall call, String change) throws SQLException {
        sql.update("UPDATE " + table + " SET " + change + TccGuardTable.ONE, call.gid(), call.branch());
    }

    private void set(Statements sql, BranchCall call, String change, byte[] value) throws SQLException {
        sql.update("UPDATE " + table + " SET " + change + TccGuardTable.ONE, value, call.gid(), call.branch());
    }

    private ExternalCallRow row(ResultSet row, BranchCall call) throws SQLException {
        return new ExternalCallRow(
                TccGuardRow.of(row, layout, call, participant),
                answer(row),
                decision(row),
                Instant.ofEpochMilli(row.getLong("tried_ms")),
                Instant.ofEpochMilli(row.getLong("decided_ms")),
                Instant.ofEpochMilli(row.getLong("now_ms")));
    }

    public static State decision(ResultSet row) throws SQLException {
        int decision = row.getInt("decision");
        return decision == 0 ? State.TRIED : State.of(decision);
    }

    private static Optional<TryReply> answer(ResultSet row) throws SQLException {
        int answer = row.getInt("answer");
        byte[] result = row.getBytes("result");
        return switch (answer) {
            case UNKNOWN -> Optional.empty();
            case RESERVED ->
                Optional.of(result == null ? TryReply.of(new BranchReply.Done()) : TryReply.done(Payload.of(result)));
            case REFUSED -> Optional.of(TryReply.of(read(row.getBytes("refusal"))));
            default -> throw new IllegalStateException("answer " + answer + " is unknown to this version");
        };
    }

    /** A refusal is stored as bytes, because the database's character set may lack characters of the reason. */
    private static byte[] write(BranchReply.Refused refused) {
        String text = String.join(" ", refused.code().name(), refused.businessCode(), refused.reason());
        return text.substring(0, Math.min(text.length(), MAX_REFUSAL)).getBytes(StandardCharsets.UTF_8);
    }

    private static BranchReply.Refused read(byte[] stored) {
        String[] parts = new String(stored, StandardCharsets.UTF_8).split(" ", 3);
        return new BranchReply.Refused(BranchReply.Code.valueOf(parts[0]), parts[2]).withBusinessCode(parts[1]);
    }
}
