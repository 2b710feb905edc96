package io.coordkit.txn.tcc;

import io.coordkit.time.Scheduler;
import io.coordkit.txn.ParticipantBusyException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Lets calls that may kill their process run one at a time. A call that hangs loses its turn. Thread-safe. */
final class SuspectTurn {
    private static final Duration LENGTH = Duration.ofSeconds(10);

    /** Short, because a waiting call blocks a thread. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final Semaphore free = new Semaphore(1, true);
    private final Scheduler scheduler;

    SuspectTurn(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** @throws ParticipantBusyException if another call keeps the turn */
    <T> T run(Object call, Supplier<T> work) {
        if (!acquire()) {
            throw new ParticipantBusyException(
                    call + " waits for its turn, because it has not returned in another process", null);
        }
        AtomicBoolean isOver = new AtomicBoolean();
        Runnable end = () -> free.release(isOver.getAndSet(true) ? 0 : 1);
        try {
            scheduler.schedule(LENGTH, end);
            return work.get();
        } finally {
            end.run();
        }
    }

    private boolean acquire() {
        try {
            return free.tryAcquire(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
