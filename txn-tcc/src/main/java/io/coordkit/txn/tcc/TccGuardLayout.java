package io.coordkit.txn.tcc;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.core.internal.sql.LaterColumns;
import io.coordkit.txn.tcc.TccGuardRow.State;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A table with the columns of the guard table, as a participant has found it at its start.
 *
 * @param hasSentName whether the table has the column {@code sent_name}
 * @param hasNotes whether the table has the column {@code notes}
 */
record TccGuardLayout(Dialect dialect, QualifiedTable table, boolean hasSentName, boolean hasNotes) {
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    /**
     * Adds the columns that a table of an earlier release lacks. Processes of that release can still use the table.
     *
     * @throws ConfigurationException if the column for results is needed, but cannot be added
     */
    static TccGuardLayout complete(Statements sql, QualifiedTable table, String participant, boolean hasResults)
            throws SQLException {
        LaterColumns.Missing missing =
                LaterColumns.add(sql, table, GuardedParticipant.class).orElse(null);
        if (missing == null) {
            return new TccGuardLayout(sql.dialect(), table, true, true);
        }
        Set<String> columns = sql.dialect().columns(sql, table).keySet();
        if (hasResults && !columns.contains("result")) {
            throw new ConfigurationException(
                    "Participant '" + participant + "' returns results, but table " + table.shown()
                            + " has no column for them. It could not be added: " + missing.reason()
                            + ". Run this statement, then start again: " + missing.statement());
        }
        boolean hasSentName = columns.contains("sent_name");
        if (!hasSentName) {
            log.warn(
                    "Participant '{}': table {} lacks the column sent_name. If a gid runs again and sends the same"
                            + " request to another participant, both may be confirmed. The column could not be added:"
                            + " {}. Run this statement, then restart: {}",
                    participant,
                    table.shown(),
                    missing.reason(),
                    missing.statement());
        }
        boolean hasNotes = columns.contains("notes");
        if (!hasNotes) {
            log.warn(
                    "Participant '{}': table {} lacks the column notes. Calls that keep failing or kill the process are"
                            + " not counted, and operators cannot settle calls. The column could not be added: {}. Run"
                            + " this statement, then restart: {}",
                    participant,
                    table.shown(),
                    missing.reason(),
                    missing.statement());
        }
        return new TccGuardLayout(sql.dialect(), table, hasSentName, hasNotes);
    }

    /** Returns the table as it is; empty if it does not exist. */
    static Optional<TccGuardLayout> find(Statements sql, QualifiedTable table) throws SQLException {
        Set<String> columns = sql.dialect().columns(sql, table).keySet();
        return columns.isEmpty()
                ? Optional.empty()
                : Optional.of(new TccGuardLayout(
                        sql.dialect(), table, columns.contains("sent_name"), columns.contains("notes")));
    }

    boolean isOutside() {
        return table.name().equals(OutsideTable.NAME);
    }

    /** Returns this part of a statement if the table has the column {@code notes}, or else an empty text. */
    String ifNotes(String sql) {
        return hasNotes ? sql : "";
    }

    BranchNotes notes(ResultSet row) throws SQLException {
        return BranchNotes.read(hasNotes ? row.getBytes("notes") : null);
    }

    /** Fails for a state that needs the notes, if this process has started before their column was added. */
    State state(ResultSet row) throws SQLException {
        int code = row.getInt("state");
        return hasNotes && code == TccGuardRow.OPEN_WITH_NOTES ? State.TRIED : State.of(code);
    }

    /** Returns this part of a statement if the table has the column {@code sent_name}, or else an empty text. */
    String ifSentName(String sql) {
        return hasSentName ? sql : "";
    }

    /** Reads the coordinator's name for the participant; empty if it is unknown. */
    String sentName(ResultSet row) throws SQLException {
        return hasSentName ? Objects.requireNonNullElse(row.getString("sent_name"), "") : "";
    }
}
