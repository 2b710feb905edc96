package io.coordkit.txn.core.internal.files;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.TakeoverClaim;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads and changes the transactions of a log in files, in the log's memory. Used by one thread. */
public final class LogTransactions {
    private final LogState state;
    private final LogLeases leases;
    private final LogClock clock;

    public LogTransactions(LogState state, LogLeases leases, LogClock clock) {
        this.state = state;
        this.leases = leases;
        this.clock = clock;
    }

    public CoordinatorLease join(String name, Duration lease) {
        CoordinatorLease joined = leases.join(name, lease);
        state.force();
        return joined;
    }

    public TxnRecord decide(TxnProposal proposal, TxnFacts facts) {
        Optional<LogEntry> existing = state.find(proposal.gid());
        if (existing.isPresent()) {
            return existing.get().transaction();
        }
        Instant now = clock.now();
        boolean late = proposal.decision().isCommit() && !proposal.deadline().isAfter(now);
        TxnRecord mine = LogRules.newRecord(late ? proposal.aborting(LogRules.TOO_LATE) : proposal);
        TxnFacts kept = LogRules.kept(mine, late ? facts.abortedBy(AbortCode.TIMED_OUT, "") : facts);
        put(new LogEntry(mine, kept, now, false, ""));
        return mine;
    }

    private void put(LogEntry entry) {
        state.write(new LogChange.Put(entry));
        state.force();
    }

    public Optional<TxnRecord> resolve(TxnProposal abort) {
        boolean expected =
                leases.isAlive(abort.coordinator()) && abort.deadline().isAfter(clock.now());
        if (expected && state.find(abort.gid()).isEmpty()) {
            return Optional.empty();
        }
        AbortCode code = LogRules.inquired(abort, clock.now());
        return Optional.of(decide(abort, TxnFacts.NONE.abortedBy(code, "")));
    }

    /**
     * Records that transactions are finished. This need not be forced to disk: if the change is lost, the transactions
     * are completed again.
     */
    public void finish(List<String> gids) {
        List<String> open = gids.stream()
                .filter(gid -> unfinished(gid).isPresent())
                .distinct()
                .toList();
        if (!open.isEmpty()) {
            state.write(new LogChange.Finished(open));
        }
    }

    private Optional<LogEntry> unfinished(String gid) {
        return state.find(gid).filter(entry -> !entry.isFinished());
    }

    public void needAttention(String gid, String note) {
        unfinished(gid).ifPresent(entry -> put(entry.marked(LogRules.note(note))));
    }

    public void finishByHand(String gid, String note) {
        unfinished(gid).ifPresent(entry -> put(entry.finishedByHand(LogRules.note(note))));
    }

    public Optional<TxnRecord> retry(String gid, String coordinator) {
        return unfinished(gid).filter(LogEntry::needsAttention).map(entry -> take(entry, coordinator));
    }

    public List<TxnRecord> claim(TakeoverClaim claim, int limit) {
        String coordinator = claim.coordinator();
        return state
                .unfinished(
                        owner -> !owner.equals(coordinator) && !leases.isAlive(owner),
                        entry -> !entry.needsAttention()
                                && claim.takes(entry.facts().kind(), entry.transaction()),
                        limit)
                .stream()
                .map(entry -> take(entry, coordinator))
                .toList();
    }

    private TxnRecord take(LogEntry entry, String coordinator) {
        LogEntry mine = entry.takenBy(coordinator);
        put(mine);
        return mine.transaction();
    }

    public List<TxnStatus> unfinished(int limit) {
        return state.unfinished(owner -> true, entry -> true, limit).stream()
                .map(LogEntry::status)
                .toList();
    }

    public List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit) {
        Instant latest = clock.now().minus(minAge);
        return state.all()
                .filter(entry -> states.contains(entry.transaction().state())
                        && !entry.decided().isAfter(latest))
                .sorted(LogEntry.OLDEST_FIRST)
                .limit(limit)
                .map(LogEntry::status)
                .toList();
    }

    /** Deletes old transactions. This need not be forced to disk: if the change is lost, they are deleted again. */
    public int purge(Duration retention, int limit) {
        Instant now = clock.now();
        Instant before = now.minus(retention);
        List<String> gids = new ArrayList<>(state.all()
                .takeWhile(entry -> entry.decided().isBefore(before))
                .filter(entry -> entry.isFinished()
                        && !entry.isCommitByHand()
                        && entry.transaction().deadline().isBefore(now))
                .limit(limit)
                .map(LogEntry::gid)
                .toList());
        if (!gids.isEmpty()) {
            state.write(new LogChange.Forgotten(gids));
        }
        leases.purge(before);
        return gids.size();
    }
}
