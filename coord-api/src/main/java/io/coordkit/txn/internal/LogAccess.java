package io.coordkit.txn.internal;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What operators do with a transaction log. It never joins the log, claims a transaction or calls a participant. Reading
 * changes nothing. All methods throw a {@link io.coordkit.CoordException} if the log fails. Thread-safe.
 */
public interface LogAccess extends AutoCloseable {
    /**
     * The coordinator that gets retried transactions. No start has the number 0, so it never has a lease, and running
     * coordinators claim its transactions. If only the mark were removed, a transaction would stay with the
     * living coordinator that has given it up.
     */
    String NOBODY = TxnEntry.OPERATOR + "/0";

    /** The facts of an abort by an operator. */
    TxnFacts FORCED = TxnFacts.NONE.abortedBy(AbortCode.FORCED, "");

    /** A log that has a better access than its public methods allow. */
    interface Source {
        LogAccess access();
    }

    /**
     * The question for some entries of one state.
     *
     * @param onlyAttention whether to leave out entries that need no operator
     * @param decidedBy the latest time of a decision
     */
    record Scan(TxnState state, boolean onlyAttention, Instant decidedBy, LogPosition after, int limit) {}

    /** Returns the current time by the log's clock. */
    Instant now();

    /** Returns the next entries in the order of {@link LogPosition}; fewer than the limit only at the end. */
    List<TxnEntry> scan(Scan scan);

    /** Counts the transactions that need an operator. Several groups may have the same shape. */
    default List<StuckTransactions> stuck() {
        return StuckTransactions.scan(this);
    }

    Optional<TxnEntry> find(String gid);

    /** Returns the branches with their requests; empty if there is no entry. The entry must be readable. */
    List<TxnBranch> branches(String gid);

    /** Hands marked transactions to {@link #NOBODY}, unless they have changed. Returns the gids that it has handed over. */
    Set<String> retry(List<TxnEntry> seen);

    /** Ends an unfinished transaction manually. Returns false if it has changed. */
    boolean finish(TxnEntry seen, String note);

    /** Aborts a transaction unless it is decided, and returns the decision that stands. */
    TxnStatus abort(String gid, String reason);

    /** Returns the log's random ID; empty if no coordinator has used the log. */
    default String identity() {
        String reason =
                find(TxnEntry.IDENTITY).map(entry -> entry.status().reason()).orElse("");
        return reason.substring(reason.lastIndexOf(' ') + 1);
    }

    /** Closes what this object has opened itself. */
    @Override
    default void close() {}

    /** Returns the proposal for {@link #abort}. Logs keep it as long as a running transaction could still commit. */
    static TxnProposal aborting(String gid, String reason, Instant now) {
        return new TxnProposal(gid, Decision.abort(reason), now.plus(TxnProposal.MAX_TIMEOUT), NOBODY, List.of());
    }
}
