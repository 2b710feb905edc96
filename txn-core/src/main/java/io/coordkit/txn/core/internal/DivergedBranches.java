package io.coordkit.txn.core.internal;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists branches of three-phase commits for operators, if they have ended by themselves against the decision.
 *
 * <p>Usually the coordinator marks the transaction when the branch refuses the decision. But the log may have aborted
 * the transaction without knowing its branches. Such an entry is finished, and cannot be marked. So the branch gets an
 * entry of its own, which needs attention until an operator ends it. All logs and all releases can keep that entry.
 *
 * <p>A participant reports what its branch did in the epoch of its question. Logs do not use that epoch otherwise, so
 * all transports pass the report on.
 */
public final class DivergedBranches {
    private static final Logger logger = LoggerFactory.getLogger(DivergedBranches.class);
    private static final long COMMITTED_ALONE = Long.MAX_VALUE;
    private static final long ROLLED_BACK_ALONE = Long.MAX_VALUE - 1;
    private static final String PREFIX = StuckTransactions.REPORT;
    private static final int MAX_GID = 64;

    /** The participant and the coordinator of such an entry. Neither exists, so only an operator can finish it. */
    private static final String NOBODY = TxnEntry.OPERATOR;

    private DivergedBranches() {}

    /** Returns the epoch for questions about a branch that has committed or rolled back by itself. */
    public static long reportingEpoch(boolean committed) {
        return committed ? COMMITTED_ALONE : ROLLED_BACK_ALONE;
    }

    /** Lists the branch if the question reports that it has done the opposite of the answer. */
    public static void check(TxnLog log, Inquiry inquiry, InquiryReply answer) {
        boolean contradicted = inquiry.origin().epoch() == COMMITTED_ALONE
                ? answer instanceof InquiryReply.Cancel
                : inquiry.origin().epoch() == ROLLED_BACK_ALONE && answer instanceof InquiryReply.Confirm;
        if (contradicted) {
            list(log, BranchIdentity.of(inquiry), answer instanceof InquiryReply.Cancel);
        }
    }

    /**
     * Lists a branch that has ended against the decision, unless the transaction's own entry shows that. Idempotent.
     *
     * @param committed true if the branch has committed, false if it has rolled back
     */
    public static void list(TxnLog log, BranchIdentity identity, boolean committed) {
        String gid = identity.gid();
        String branch = identity.number();
        Optional<TxnRecord> transaction = log.find(gid);
        if (transaction.isEmpty()
                || (!identity.compareWithDecided(transaction.get()).isForeign() && showsFailures(log, gid))) {
            return;
        }
        String own = gid(gid, branch);
        String participant = identity.sentName().isEmpty() ? "" : " (" + identity.sentName() + ")";
        String text = "Branch " + branch + participant + " of transaction '" + gid + "' has "
                + (committed ? "committed" : "rolled back")
                + " by itself, against the decision. Correct the data by hand, then run: "
                + TxnCommands.force(own, false);
        TxnProposal entry = new TxnProposal(
                own,
                Decision.abort(text),
                transaction.get().deadline(),
                NOBODY + "/1",
                List.of(new TxnBranch(branch, NOBODY, Payload.of(new byte[0]))));
        if (!log.decide(entry, TxnFacts.NONE.ofKind("two-phase")).state().isFinished()) {
            log.needAttention(own, text);
            logger.error("{} ({})", text, Runbook.DIVERGENCE.see());
        }
    }

    /** Whether a coordinator still calls the transaction's branches, or an operator has ended the transaction. */
    private static boolean showsFailures(TxnLog log, String gid) {
        return log.status(gid)
                .filter(status -> !status.state().isFinished() || !status.note().isEmpty())
                .isPresent();
    }

    private static String gid(String gid, String branch) {
        String whole = PREFIX + gid + ':' + branch;
        return whole.length() <= MAX_GID
                ? whole
                : (PREFIX
                                + Payload.of(whole.getBytes(StandardCharsets.US_ASCII))
                                        .sha256())
                        .substring(0, MAX_GID);
    }
}
