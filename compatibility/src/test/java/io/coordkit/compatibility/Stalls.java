package io.coordkit.compatibility;

import io.coordkit.txn.RefusedException;
import java.util.concurrent.CountDownLatch;

/** Whether a process stalls at certain points of its {@link Backlog}. */
enum Stalls {
    ON,
    OFF;

    boolean at(boolean point) {
        return this == ON && point;
    }

    /** Blocks until the process is killed. */
    void hangIf(boolean point) throws InterruptedException {
        if (at(point)) {
            new CountDownLatch(1).await();
        }
    }

    void failIf(boolean point) {
        if (at(point)) {
            throw new IllegalStateException("not yet");
        }
    }

    /** A process that does not stall accepts the same request. So only a stored refusal can refuse it there. */
    void refuseIf(boolean point) {
        if (at(point)) {
            throw new RefusedException("declined", "Declined in K\u00f6ln");
        }
    }
}
