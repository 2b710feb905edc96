package io.coordkit.txn.tcc;

import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.table.BranchAdvice;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.BranchNotes;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.StoredBranch;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.sql.SQLException;

/**
 * The guard has rejected the result that an operator gave for a try in doubt. The call's transaction must roll back.
 * Another transaction then stops the branch at its try again.
 */
final class UnusableResultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String refusal;
    private final int revision;

    /** @param revision of the notes with which the result was read */
    UnusableResultException(String refusal, int revision) {
        super(refusal);
        this.refusal = refusal;
        this.revision = revision;
    }

    /** Stops the branch, unless it has changed meanwhile. Returns the answer to the call. */
    TryReply stop(Statements sql, NotesTable table, BranchCall call) throws SQLException {
        BranchKey key = BranchKey.of(call);
        StoredBranch branch = table.lock(sql, key).orElse(null);
        if (branch != null && branch.stored() == State.TRIED && branch.notes().revision == revision) {
            BranchNotes notes = branch.notes();
            notes.isUnchecked = false;
            notes.decision = State.TRIED; // so the call to resolve is the try
            notes.lastError = refusal;
            notes.stopFor(Stop.UNUSABLE_RESULT);
            table.removeResult(sql, key);
            table.store(sql, key, State.TRY_IN_DOUBT, notes);
        }
        return TryReply.of(new BranchReply.Refused(
                BranchReply.Code.HEURISTIC, call + " " + BranchAdvice.refusal(key, Stop.UNUSABLE_RESULT, false)));
    }
}
