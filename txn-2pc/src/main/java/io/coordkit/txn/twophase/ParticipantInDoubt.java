package io.coordkit.txn.twophase;

import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Completes the prepared branches of a participant whose outcome only a transaction log knows.
 *
 * @param logs the transaction logs that can be asked for outcomes, by name
 * @param threePhase null if the participant does not support three-phase commits
 */
record ParticipantInDoubt(
        OpenDatabase database,
        ParticipantCodes codes,
        Map<String, InquiryEndpoint> logs,
        @Nullable ThreePhaseBranches threePhase)
        implements InDoubtPolicy {

    /**
     * The full name of the transaction log that decides. The branch's ID may contain only a short form of that name.
     */
    @Override
    public String log(BranchXid xid) {
        return Stream.concat(logs.keySet().stream(), Stream.of(NamedLogs.UNNAMED))
                .filter(xid::isDecidedBy)
                .findFirst()
                .orElse(xid.home());
    }

    @Override
    public Optional<InquiryEndpoint> endpoint(TxnOrigin origin) {
        return NamedLogs.find(logs, origin)
                .map(log -> threePhase == null ? log : inquiry -> threePhase.ask(log, inquiry));
    }

    @Override
    public String branchId(BranchXid xid) {
        return xid.number();
    }

    @Override
    public String sentName(BranchXid xid) {
        return codes.sentName(xid);
    }

    @Override
    public boolean asksAbout(BranchXid xid) {
        return true;
    }

    @Override
    public void end(BranchXid xid, boolean commit) {
        database.endInDoubt(xid, commit);
        if (threePhase != null) {
            threePhase.ended(BranchName.of(xid));
        }
    }
}
