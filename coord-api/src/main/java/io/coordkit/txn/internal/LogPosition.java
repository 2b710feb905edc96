package io.coordkit.txn.internal;

import io.coordkit.txn.TxnStatus;
import java.util.Comparator;

/** A position in the order of a log's entries: by the time of the decision, and then by gid. Immutable. */
public record LogPosition(long decidedMillis, String gid) implements Comparable<LogPosition> {
    /** The position before all entries. */
    public static final LogPosition START = new LogPosition(Long.MIN_VALUE, "");

    private static final Comparator<LogPosition> ORDER =
            Comparator.comparingLong(LogPosition::decidedMillis).thenComparing(LogPosition::gid);

    public static LogPosition of(TxnStatus status) {
        return new LogPosition(status.decided().toEpochMilli(), status.gid());
    }

    @Override
    public int compareTo(LogPosition other) {
        return ORDER.compare(this, other);
    }
}
