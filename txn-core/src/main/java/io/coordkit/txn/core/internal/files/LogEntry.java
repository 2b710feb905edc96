package io.coordkit.txn.core.internal.files;

import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Instant;
import java.util.Comparator;

/** The entry of one transaction in a log in files. Immutable. */
public record LogEntry(TxnRecord transaction, TxnFacts facts, Instant decided, boolean needsAttention, String note) {
    static final Comparator<LogEntry> OLDEST_FIRST =
            Comparator.comparing(LogEntry::decided).thenComparing(LogEntry::gid);

    public String gid() {
        return transaction.gid();
    }

    public boolean isFinished() {
        return transaction.state().isFinished();
    }

    /** Whether an operator has ended this commit manually. No other committed transaction has a note. */
    boolean isCommitByHand() {
        return transaction.state() == TxnState.COMMITTED && !note.isEmpty();
    }

    public TxnStatus status() {
        return new TxnStatus(gid(), transaction.state(), transaction.reason(), decided, needsAttention, note);
    }

    /** The approximate size in bytes. */
    public long bytes() {
        int fixed = 300
                + transaction.reason().length()
                + note.length()
                + facts.value().length();
        return transaction.branches().stream()
                .mapToLong(branch -> 64 + branch.payload().size())
                .reduce(fixed, Long::sum);
    }

    public LogEntry finished() {
        TxnState end = transaction.state().isCommit() ? TxnState.COMMITTED : TxnState.ABORTED;
        return new LogEntry(with(end, transaction.epoch(), transaction.coordinator()), facts, decided, false, note);
    }

    LogEntry withValue(String value) {
        return new LogEntry(transaction, facts.withValue(value), decided, needsAttention, note);
    }

    LogEntry marked(String newNote) {
        return new LogEntry(transaction, facts, decided, true, newNote);
    }

    LogEntry finishedByHand(String newNote) {
        return new LogEntry(finished().transaction(), facts, decided, false, newNote);
    }

    /**
     * Returns the entry for another coordinator that takes over the transaction. The epoch is higher, and the mark for
     * an operator is removed.
     */
    LogEntry takenBy(String coordinator) {
        return new LogEntry(with(transaction.state(), transaction.epoch() + 1, coordinator), facts, decided, false, "");
    }

    private TxnRecord with(TxnState state, long epoch, String coordinator) {
        return new TxnRecord(
                gid(), state, transaction.reason(), epoch, coordinator, transaction.deadline(), transaction.branches());
    }
}
