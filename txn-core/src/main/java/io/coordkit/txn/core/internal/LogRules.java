package io.coordkit.txn.core.internal;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Instant;

/** Rules for the entries of transaction logs. They are the same for logs in a database and in files. */
public final class LogRules {
    /** The {@link TxnFacts#kind} of two-phase commits. */
    public static final String TWO_PHASE = "two-phase";

    /** The reason of the abort that is written if a commit comes after its deadline. */
    public static final String TOO_LATE = "the deadline had passed before the decision";

    /** What a table without the column for {@link TxnFacts#value} reports for each entry. */
    public static final String UNSTORED_VALUE = "unstored";

    private LogRules() {}

    /** Creates the entry for a proposal about an undecided transaction. */
    public static TxnRecord newRecord(TxnProposal proposal) {
        TxnState state;
        if (proposal.decision().isCommit()) {
            state = TxnState.COMMITTING;
        } else {
            state = proposal.branches().isEmpty() ? TxnState.ABORTED : TxnState.ABORTING;
        }
        return new TxnRecord(
                proposal.gid(),
                state,
                proposal.decision().reason(),
                1,
                proposal.coordinator(),
                Instant.ofEpochMilli(proposal.deadline().toEpochMilli()),
                proposal.branches());
    }

    /** Returns the facts to store with an entry: a commit has no cause of an abort, and an abort has no value. */
    public static TxnFacts kept(TxnRecord entry, TxnFacts facts) {
        return entry.state().isCommit() ? facts.committed() : facts.withValue("");
    }

    /**
     * Returns the code of an abort that is written because a participant asked for the outcome. The coordinator could
     * not decide any more: it had lost its lease, or the deadline had passed.
     */
    public static AbortCode inquired(TxnProposal abort, Instant now) {
        return abort.deadline().isAfter(now) ? AbortCode.COORDINATOR_LOST : AbortCode.TIMED_OUT;
    }

    /** Returns the note as logs can keep it: cut to the maximum length, and with spaces for NUL characters. */
    public static String note(String text) {
        String storable = text.replace('\0', ' ');
        return storable.length() <= TxnLog.MAX_NOTE ? storable : storable.substring(0, TxnLog.MAX_NOTE);
    }
}
