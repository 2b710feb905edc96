package io.coordkit.txn.core.internal;

import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.LogPosition;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Serves operators with the public methods of any log. These cannot continue a list, so each scan reads the state of
 * all transactions. That suits logs that keep their entries in memory. Thread-safe.
 */
public record PlainLogAccess(TxnLog log) implements LogAccess {
    /** Returns the log's own access if it has one. */
    public static LogAccess of(TxnLog log) {
        return log instanceof LogAccess.Source source ? source.access() : new PlainLogAccess(log);
    }

    @Override
    public Instant now() {
        return log.now();
    }

    @Override
    public List<TxnEntry> scan(Scan scan) {
        return log.list(Set.of(scan.state()), Duration.ZERO, Integer.MAX_VALUE).stream()
                .filter(status -> status.needsAttention() || !scan.onlyAttention())
                .filter(status -> !status.decided().isAfter(scan.decidedBy()))
                .filter(status -> LogPosition.of(status).compareTo(scan.after()) > 0)
                .sorted(Comparator.comparing(LogPosition::of))
                .limit(scan.limit())
                .map(this::entry)
                .toList();
    }

    @Override
    public Optional<TxnEntry> find(String gid) {
        return log.status(gid).map(this::entry);
    }

    private TxnEntry entry(TxnStatus status) {
        try {
            TxnFacts facts = log.facts(status.gid()).orElse(TxnFacts.NONE);
            return log.find(status.gid())
                    .map(transaction -> TxnEntry.of(status, transaction, facts))
                    .orElseGet(() -> TxnEntry.of(status, ""));
        } catch (UnreadableEntryException e) {
            return TxnEntry.of(status, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<TxnBranch> branches(String gid) {
        return log.find(gid).map(TxnRecord::branches).orElse(List.of());
    }

    @Override
    public Set<String> retry(List<TxnEntry> seen) {
        Set<String> retried = new HashSet<>();
        for (TxnEntry entry : seen) {
            if (isUnchanged(entry) && log.retry(entry.gid(), NOBODY).isPresent()) {
                retried.add(entry.gid());
            }
        }
        return retried;
    }

    @Override
    public boolean finish(TxnEntry seen, String note) {
        if (!isUnchanged(seen)) {
            return false;
        }
        log.finishByHand(seen.gid(), note);
        return log.status(seen.gid())
                .filter(status -> status.note().equals(LogRules.note(note)))
                .isPresent();
    }

    private boolean isUnchanged(TxnEntry seen) {
        return find(seen.gid())
                .filter(now -> now.version().equals(seen.version()))
                .isPresent();
    }

    @Override
    public TxnStatus abort(String gid, String reason) {
        log.decide(LogAccess.aborting(gid, reason, log.now()), FORCED);
        return log.status(gid).orElseThrow();
    }
}
