package io.coordkit.txn.twophase;

import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import java.util.Map;
import java.util.Optional;

/**
 * How branches in doubt are completed. These are prepared branches whose outcome only a transaction log knows.
 * Coordinators and participants do this in different ways. Thread-safe.
 */
interface InDoubtPolicy {
    /** The transaction logs that can be asked for outcomes, by name. */
    Map<String, InquiryEndpoint> logs();

    /** The endpoint for outcome queries with this origin; empty if their log cannot be asked. */
    default Optional<InquiryEndpoint> endpoint(TxnOrigin origin) {
        return NamedLogs.find(logs(), origin);
    }

    /** The name of the transaction log that decides about a branch. */
    String log(BranchXid xid);

    /** The ID of the branch in the transaction log that decides about it. */
    String branchId(BranchXid xid);

    /** The participant's name in that log; empty if it is unknown, or if the ID alone identifies the branch. */
    String sentName(BranchXid xid);

    /** Whether to ask the transaction log about a branch that two scans in a row have found. */
    boolean asksAbout(BranchXid xid);

    /** Commits or rolls back a branch, as its transaction log has answered. */
    void end(BranchXid xid, boolean commit);
}
