package io.coordkit.txn.twophase;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A branch of a three-phase commit that has committed or rolled back by itself, before it knew the decision (a
 * heuristic outcome). The participant had heard from no coordinator for the time that
 * {@link XaParticipant.Builder#endsAlone} sets. Immutable.
 *
 * @param gid the transaction's global ID
 * @param branch the branch's ID within the transaction
 * @param committed true if the branch committed, false if it rolled back
 * @param at when the branch did so, by the database's clock
 * @param decided the transaction log's decision: true for a commit, false for an abort, null if it is not known yet
 */
public record LoneEnding(
        String gid,
        String branch,
        boolean committed,
        Instant at,
        @Nullable Boolean decided) {

    /** Whether the branch did the opposite of the decision. The data must then be corrected manually. */
    public boolean isContradicted() {
        return decided != null && decided != committed;
    }
}
