package io.coordkit.txn.tcc.internal.table;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;

/** Names and reads the columns that the guard table and the table of external calls may lack. */
public record TccGuardColumns(Dialect dialect, TableState found, KeySalt salt) {
    public TccGuardColumns(Dialect dialect, TableState found) {
        this(dialect, found, KeySalt.none());
    }

    /**
     * Returns the columns for a participant. Only an operator's tool works without {@code sent_name} and {@code notes}.
     * Without the first, the log would also confirm the try of an earlier run that went to another participant.
     *
     * @throws ConfigurationException if a column that the participant needs is missing
     */
    public static TccGuardColumns checked(Dialect dialect, TableState found, String participant, boolean hasResults) {
        if (hasResults) {
            found.require("Participant '" + participant + "', which returns results,", "result");
        }
        found.require("Participant '" + participant + "'", "sent_name");
        found.require("Participant '" + participant + "'", "notes");
        return new TccGuardColumns(dialect, found);
    }

    public TccGuardColumns with(KeySalt ofKeys) {
        return new TccGuardColumns(dialect, found, ofKeys);
    }

    public QualifiedTable table() {
        return found.table();
    }

    private boolean hasSentName() {
        return found.has("sent_name");
    }

    boolean hasResult() {
        return found.has("result");
    }

    public boolean hasNotes() {
        return found.has("notes");
    }

    public boolean isExternal() {
        return table().name().equals(ExternalCallTable.NAME);
    }

    /** Returns this part of a statement if the table has the column {@code notes}, or else an empty text. */
    public String ifNotes(String sql) {
        return hasNotes() ? sql : "";
    }

    public BranchNotes notes(ResultSet row) throws SQLException {
        return BranchNotes.read(hasNotes() ? row.getBytes("notes") : null);
    }

    /** Fails for a state that needs the notes, if this process has started before their column was added. */
    public State state(ResultSet row) throws SQLException {
        int code = row.getInt("state");
        return hasNotes() && code == TccGuardRow.OPEN_WITH_NOTES ? State.TRIED : State.of(code);
    }

    /** Returns this part of a statement if the table has the column {@code sent_name}, or else an empty text. */
    String ifSentName(String sql) {
        return hasSentName() ? sql : "";
    }

    /** Reads the coordinator's name for the participant; empty if it is unknown. */
    public String sentName(ResultSet row) throws SQLException {
        return hasSentName() ? Objects.requireNonNullElse(row.getString("sent_name"), "") : "";
    }
}
