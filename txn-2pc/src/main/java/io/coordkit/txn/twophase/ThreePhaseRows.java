package io.coordkit.txn.twophase;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.txn.core.internal.DivergedBranches;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The table that stores the progress of a participant's branches in three-phase commits. A row changes only if it still
 * has the expected state. So if several processes share the table, only one of them can make a branch commit or roll
 * back by itself. A decision is stored before the branch is committed or rolled back, and deleted afterwards. Each
 * method runs in a database transaction of its own. Thread-safe.
 */
final class ThreePhaseRows {
    static final String TABLE = "coordkit_xa_three_phase";
    private static final String ONE = " WHERE gid = ? AND branch = ?";
    /** Selects branches that have not committed or rolled back by themselves. */
    private static final String OPEN = " AND state IN ('C', 'P')";

    private static final String UNDECIDED = " AND decided IS NULL" + OPEN;
    private static final String DECIDED = "decided IS NOT NULL";

    private static final int AT_ONCE = 100;
    private static final String COMMIT = "C";
    private static final String ABORT = "A";

    private final OpenDatabase database;
    private final QualifiedTable table;

    /** An expression for the time by the database's clock. */
    private final String now;

    /** The progress of a branch. */
    enum State {
        /** The branch has voted, or is about to vote. */
        CAN_COMMIT("C"),
        /** The coordinator has told the branch that all have voted yes. */
        PRE_COMMITTED("P"),
        /** The decision is to commit. */
        TOLD_COMMIT(""),
        /** The decision is to abort. */
        TOLD_ABORT(""),
        /** The branch has committed by itself. */
        COMMITTED_ALONE("Y"),
        /** The branch has rolled back by itself. */
        ROLLED_BACK_ALONE("N");

        /** The value in the column {@code state}; empty if the column {@code decided} tells the state. */
        private final String code;

        State(String code) {
            this.code = code;
        }

        private static State of(String code, @Nullable String decided) {
            State state = of(code);
            if (decided == null || state.isAlone()) {
                return state;
            }
            return decided.equals(COMMIT) ? TOLD_COMMIT : TOLD_ABORT;
        }

        private static State of(String code) {
            return Arrays.stream(values())
                    .filter(state -> state.code.equals(code))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException(
                            "Table " + TABLE + " has the state '" + code + "'," + " which this version does not know"));
        }

        /** Whether the branch has committed or rolled back by itself. */
        boolean isAlone() {
            return this == COMMITTED_ALONE || this == ROLLED_BACK_ALONE;
        }

        /** Whether it is certain if the branch commits or rolls back, so that the transaction log need not be asked. */
        boolean isSettled() {
            return this != CAN_COMMIT && this != PRE_COMMITTED;
        }

        /**
         * Whether the branch commits. If this is not certain yet: whether it would commit if no log answers any more.
         */
        boolean isCommit() {
            return this == TOLD_COMMIT || this == PRE_COMMITTED || this == COMMITTED_ALONE;
        }

        /** The state that follows this one if the branch commits or rolls back by itself. */
        State alone() {
            return isCommit() ? COMMITTED_ALONE : ROLLED_BACK_ALONE;
        }
    }

    private ThreePhaseRows(OpenDatabase database, QualifiedTable table, String now) {
        this.database = database;
        this.table = table;
        this.now = now;
    }

    static ThreePhaseRows open(OpenDatabase database) throws SQLException {
        TableState found = database.table(TABLE);
        found.require("Three-phase commit", "sent_name");
        return new ThreePhaseRows(
                database, found.table(), database.ask(sql -> sql.dialect().nowMillis()));
    }

    /** The arguments for {@link #ONE}. */
    private static List<String> key(BranchName name) {
        return List.of(name.gid(), name.branch());
    }

    /** The arguments for the columns home, coordinator and deadline_ms. */
    private static List<Object> columns(TxnOrigin origin) {
        return List.of(origin.home(), origin.coordinator(), origin.deadline().toEpochMilli());
    }

    /** Inserts a row for the branch, unless it has one. Returns the branch's state. */
    State begin(BranchName name, TxnOrigin origin) {
        String insert = "INSERT INTO " + table + " (gid, branch, state, home, coordinator, deadline_ms, changed_ms)"
                + " VALUES (?, ?, 'C', ?, ?, ?, " + now + ")";
        return database.askUnchecked(sql -> {
            try {
                sql.update(insert, key(name), columns(origin));
                return State.CAN_COMMIT;
            } catch (SQLException e) {
                if (SqlFailureKind.of(e) == SqlFailureKind.DUPLICATE_KEY) {
                    return state(sql, table, name).orElse(State.CAN_COMMIT);
                }
                throw e;
            }
        });
    }

    /**
     * Updates the branch's row before the branch is prepared, because the row may be from an earlier run of the
     * transaction. Stores the transaction log, the coordinator and the deadline of this run.
     *
     * @return false if the branch must not be prepared: the row is gone, the transaction is decided, or the branch has
     *     already committed or rolled back without a decision
     */
    boolean claim(BranchName name, TxnOrigin origin) {
        String update = "UPDATE " + table + " SET home = ?, coordinator = ?, deadline_ms = ?" + ONE + UNDECIDED;
        String query = "SELECT 1 FROM " + table + ONE + " AND deadline_ms = ?" + UNDECIDED;
        return database.askUnchecked(sql -> {
            sql.update(update, columns(origin), key(name));
            // The update's count is no proof: with useAffectedRows=true it is 0 if the row already had these values.
            return sql.first(row -> true, query, key(name), origin.deadline().toEpochMilli())
                    .isPresent();
        });
    }

    Optional<State> find(BranchName name) {
        return database.askUnchecked(sql -> state(sql, table, name));
    }

    static Optional<State> state(Statements sql, QualifiedTable table, BranchName name) throws SQLException {
        String query = "SELECT state, decided FROM " + table + ONE;
        return sql.first(row -> State.of(row.getString("state"), row.getString("decided")), query, key(name));
    }

    /**
     * Records that all branches have voted yes. Returns false unless the branch is in state {@link State#CAN_COMMIT}
     * and its transaction is undecided.
     */
    boolean preCommit(BranchName name) {
        return database.askUnchecked(sql -> changeState(sql, name, State.CAN_COMMIT, State.PRE_COMMITTED, "", ""));
    }

    /**
     * Records that a log has answered, but does not know the outcome yet. So no process of the participant lets the
     * branch commit or roll back by itself until there was no answer for the maximum wait again. Returns the branch's
     * state; empty if it has no row.
     */
    Optional<State> undecided(BranchName name) {
        return database.askUnchecked(sql -> {
            sql.update("UPDATE " + table + " SET changed_ms = " + now + ONE + UNDECIDED, key(name));
            return state(sql, table, name);
        });
    }

    /**
     * Records that a branch commits or rolls back by itself. This requires that the transaction's deadline has passed
     * and no decision is stored. The row must still have the state {@code from}. For the time {@code silence}, no
     * process of the participant may have changed the state or recorded an answer.
     *
     * @param inquiry contains the deadline of this run; the row must have the same one, because it may be from another
     *     run
     * @param silence how long the participant must have been without contact
     * @return false if one of these conditions is not met
     */
    boolean endAlone(Inquiry inquiry, State from, Duration silence) {
        String condition = " AND deadline_ms = " + inquiry.origin().deadline().toEpochMilli() + " AND deadline_ms < "
                + now + " AND changed_ms <= " + now + " - " + silence.toMillis();
        return database.askUnchecked(
                sql -> changeState(sql, BranchName.of(inquiry), from, from.alone(), condition, inquiry.participant()));
    }

    /** @param sentName is stored too, unless it is empty */
    private boolean changeState(
            Statements sql, BranchName name, State from, State to, String condition, String sentName)
            throws SQLException {
        List<String> names = sentName.isEmpty() ? List.of() : List.of(sentName);
        String update = "UPDATE " + table + " SET state = ?, changed_ms = " + now
                + (names.isEmpty() ? "" : ", sent_name = ?") + ONE + " AND state = ? AND decided IS NULL" + condition;
        return sql.update(update, to.code, names, key(name), from.code) == 1;
    }

    /**
     * Stores the decision, unless the branch has committed or rolled back by itself. Returns the branch's state; empty
     * if it has no row.
     */
    Optional<State> decide(BranchName name, boolean commit) {
        return database.askUnchecked(sql -> decide(sql, table, name, commit));
    }

    static Optional<State> decide(Statements sql, QualifiedTable table, BranchName name, boolean commit)
            throws SQLException {
        return noteDecision(sql, table, name, commit, OPEN) > 0
                ? Optional.of(commit ? State.TOLD_COMMIT : State.TOLD_ABORT)
                : state(sql, table, name);
    }

    /** Stores the decision about a branch that has already committed or rolled back by itself. */
    void noteDecision(BranchName name, boolean commit) {
        database.askUnchecked(sql -> noteDecision(sql, table, name, commit, ""));
    }

    private static int noteDecision(
            Statements sql, QualifiedTable table, BranchName name, boolean commit, String condition)
            throws SQLException {
        String update = "UPDATE " + table + " SET decided = ?, decided_ms = "
                + sql.dialect().nowMillis() + ONE + condition;
        return sql.update(update, commit ? COMMIT : ABORT, key(name));
    }

    /**
     * Deletes the row of a branch that was committed or rolled back as decided. Keeps the row if the branch did so by
     * itself, before it knew the decision. Also keeps a row without a decision, because it belongs to a later run of
     * the transaction.
     */
    void delete(BranchName name) {
        delete(name, DECIDED);
    }

    /** Deletes the row of an open branch if it has not changed for that long. */
    void deleteUnchangedSince(BranchName name, Duration retention) {
        delete(name, unchanged(retention));
    }

    private void delete(BranchName name, String condition) {
        database.askUnchecked(sql -> sql.update("DELETE FROM " + table + ONE + " AND " + condition + OPEN, key(name)));
    }

    /** Returns some branches whose decision is stored. They may already be committed or rolled back. */
    List<BranchName> decided() {
        return open(DECIDED);
    }

    /**
     * Returns some branches whose rows have not changed for that long. They may already be committed or rolled back.
     */
    List<BranchName> unchangedSince(Duration retention) {
        return open(unchanged(retention));
    }

    private String unchanged(Duration retention) {
        return "changed_ms < " + now + " - " + retention.toMillis();
    }

    private List<BranchName> open(String condition) {
        String query = "SELECT gid, branch FROM " + table + " WHERE " + condition + OPEN + " ORDER BY changed_ms LIMIT "
                + AT_ONCE;
        return database.askUnchecked(
                sql -> sql.list(row -> new BranchName(row.getString("gid"), row.getString("branch")), query));
    }

    /**
     * Returns the questions to ask about branches that have committed or rolled back by themselves, and whose decision
     * is not known yet. Each question reports what its branch did. If there are many such branches, chooses
     * some at random.
     */
    List<Inquiry> withoutDecision() {
        String query = "SELECT * FROM " + table + " WHERE state IN ('Y', 'N') AND decided IS NULL ORDER BY "
                + database.server().randomOrder() + " LIMIT " + AT_ONCE;
        return database.askUnchecked(sql -> sql.list(this::inquiry, query));
    }

    private Inquiry inquiry(ResultSet row) throws SQLException {
        Instant deadline = Instant.ofEpochMilli(row.getLong("deadline_ms"));
        boolean committed = State.of(row.getString("state")).isCommit();
        String sentName = row.getString("sent_name");
        return new Inquiry(
                        row.getString("gid"),
                        row.getString("branch"),
                        new TxnOrigin(
                                row.getString("home"),
                                row.getString("coordinator"),
                                DivergedBranches.reportingEpoch(committed),
                                deadline))
                .about(sentName == null ? "" : sentName, "");
    }

    /** The branches that have committed or rolled back by themselves, the latest first. */
    List<LoneEnding> alone(int limit) {
        String query = "SELECT * FROM " + table + " WHERE state IN ('Y', 'N') ORDER BY changed_ms DESC LIMIT " + limit;
        return database.askUnchecked(sql -> sql.list(ThreePhaseRows::ending, query));
    }

    private static LoneEnding ending(ResultSet row) throws SQLException {
        String decided = row.getString("decided");
        return new LoneEnding(
                row.getString("gid"),
                row.getString("branch"),
                State.of(row.getString("state")) == State.COMMITTED_ALONE,
                Instant.ofEpochMilli(row.getLong("changed_ms")),
                decided == null ? null : decided.equals(COMMIT));
    }

    /**
     * Deletes a batch of the branches that have committed or rolled back by themselves, if their decision has been known
     * for that long.
     */
    int purge(Duration retention) {
        String old = "state IN ('Y', 'N') AND decided_ms < " + now + " - ?";
        return database.askUnchecked(
                sql -> new OldRows(table, List.of("gid", "branch"), old, List.of(retention.toMillis()))
                        .deleteSome(sql, Purge.BATCH));
    }
}
