package io.coordkit.txn.core.internal.sql;

import io.coordkit.txn.core.internal.TakeoverClaim;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.util.List;
import java.util.Optional;

/**
 * Claims (takes over) abandoned transactions in the transaction log's table, each in a database transaction of its own.
 * Thread-safe.
 */
public record SqlClaims(LogDatabase database, LogTable table, LeaseTable leases, TakeoverClaim claim) {

    /**
     * Claims up to {@code limit} transactions. Skips unreadable transactions, and those whose rows a dead
     * machine keeps locked.
     *
     * @return empty if none can be claimed now
     */
    public List<TxnRecord> next(int limit) {
        for (int start = 0; ; start += limit) {
            int passedOver = start;
            List<LeaseTable.Abandoned> found = database.askIdempotent(
                    "list of abandoned transactions", session -> leases.abandoned(session, claim, passedOver, limit));
            List<TxnRecord> claimed = found.stream()
                    .filter(this::isWanted)
                    .flatMap(each -> claim(each).stream())
                    .toList();
            if (!claimed.isEmpty() || found.size() < limit) {
                return claimed;
            }
        }
    }

    /** Whether the claim includes a transaction. Needs no lock, because a transaction's branches never change. */
    private boolean isWanted(LeaseTable.Abandoned abandoned) {
        if (abandoned.transaction() != null) {
            return claim.takes(abandoned.kind(), abandoned.transaction());
        }
        String gid = abandoned.gid();
        try {
            return database.ask("reading of '" + gid + "'", session -> table.find(session, gid))
                    .filter(found -> claim.takes(abandoned.kind(), found))
                    .isPresent();
        } catch (UnreadableEntryException e) {
            return true; // the claim then skips this transaction and logs an error
        }
    }

    private Optional<TxnRecord> claim(LeaseTable.Abandoned found) {
        return database.inTransaction(
                "claim of '" + found.gid() + "'", session -> leases.claim(session, claim.coordinator(), found));
    }
}
