package io.coordkit.txn.coordinator.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explains a transaction whose own branches may overload its participants. Their number is not limited, because any
 * number commits with fast tries or a long timeout. Thread-safe.
 */
final class ManyBranches {
    private static final Logger log = LoggerFactory.getLogger(ManyBranches.class);
    private static final int MANY = 1_000;
    private static final String REMEDY = "Put several items into one request, or raise the transaction's timeout";

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Warns before the enlisted tries begin, because an abort can take as long as the timeout. */
    void warnOnce(String gid, int branches) {
        if (branches > MANY && !hasWarned.getAndSet(true)) {
            log.warn(
                    "Transaction {} has {} branches. It aborts as busy unless all its tries begin within half of its"
                            + " timeout. {}. This is logged once",
                    gid,
                    branches,
                    REMEDY);
        }
    }

    /** Returns the end of the reason for an abort that was busy or late; empty for a usual number of branches. */
    static String advice(int branches, int yesVotes) {
        return branches > MANY
                ? ". The transaction has " + branches + " branches, and only " + yesVotes + " have voted in time. "
                        + REMEDY
                : "";
    }
}
