package io.coordkit.txn.tcc.internal.table;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names and reads the columns that the guard table and the table of external calls may lack. */
public record TccGuardColumns(Dialect dialect, TableState found, KeySalt salt) {
    private static final Logger log = LoggerFactory.getLogger(TccGuardColumns.class);

    public TccGuardColumns(Dialect dialect, TableState found) {
        this(dialect, found, KeySalt.none());
    }

    /**
     * Warns of what a participant cannot do on this table.
     *
     * @throws ConfigurationException if the column for results is needed, but missing
     */
    public static TccGuardColumns checked(Dialect dialect, TableState found, String participant, boolean hasResults) {
        if (hasResults) {
            found.require("Participant '" + participant + "', which returns results,", "result");
        }
        found.lack("sent_name")
                .ifPresent(lack -> log.warn(
                        "Participant '{}': if a gid runs again and sends the same request to another participant,"
                                + " both may be confirmed. {}",
                        participant,
                        lack));
        found.lack("notes")
                .ifPresent(lack -> log.warn(
                        "Participant '{}': calls that keep failing or kill the process are not counted, and"
                                + " operators cannot settle calls. {}",
                        participant,
                        lack));
        return new TccGuardColumns(dialect, found);
    }

    public TccGuardColumns with(KeySalt ofKeys) {
        return new TccGuardColumns(dialect, found, ofKeys);
    }

    public QualifiedTable table() {
        return found.table();
    }

    boolean hasSentName() {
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
    public String ifSentName(String sql) {
        return hasSentName() ? sql : "";
    }

    /** Reads the coordinator's name for the participant; empty if it is unknown. */
    public String sentName(ResultSet row) throws SQLException {
        return hasSentName() ? Objects.requireNonNullElse(row.getString("sent_name"), "") : "";
    }
}
