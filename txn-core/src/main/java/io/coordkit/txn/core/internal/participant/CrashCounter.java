package io.coordkit.txn.core.internal.participant;

import io.coordkit.CoordException;
import io.coordkit.internal.concurrent.BoundedClose;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one call from killing the process of a participant again and again, in TCC and in sagas.
 *
 * <p>Such a call never throws. So the participant commits a count before it runs a retry. It takes the count back when
 * the retry has returned or thrown, and at a planned close. What remains are deaths, and retries that still run in
 * other processes. A first call costs nothing, so it is assumed to have died.
 *
 * <p>Healthy calls die with the guilty one. So a call with a counted death waits for a turn among the
 * {@link CrashSuspects}, and is counted again only when it has that turn. Thread-safe.
 *
 * @param <C> a call, which also names it in messages
 */
public final class CrashCounter<C> {
    private static final Duration MAX_CLOSE = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(CrashCounter.class);

    private final Counts<C> counts;
    private final Threads threads;
    private final CrashSuspects suspects = new CrashSuspects();
    private final Set<C> running = ConcurrentHashMap.newKeySet();

    /** What happens to a retry. */
    public enum Admission {
        /** The guard answers the call without the application's code. */
        UNCOUNTED,
        COUNTED,
        NEEDS_TURN,
        /** Too many processes have died. */
        STOPPED
    }

    /** The stored counts of one kind of guard. Each method throws a {@link CoordException} if the database fails. */
    public interface Counts<C> {
        /**
         * Decides about a retry, and commits its count if it is {@link Admission#COUNTED}.
         *
         * @param rule decides by the number of earlier retries that have not returned
         */
        Admission admit(C call, IntFunction<Admission> rule);

        /** Takes back the count of a retry that has answered. */
        void answered(C call, TryReply answer);

        /** Takes back the count of a retry that has thrown. */
        void failed(C call, Throwable failure);

        /** Takes back the counts of retries that outlast a planned close. They may still lock the rows of the guard. */
        void closed(List<C> calls);
    }

    public CrashCounter(Counts<C> counts, Threads threads) {
        this.counts = counts;
        this.threads = threads;
    }

    /**
     * Runs the work of a retried call. Returns empty, and runs nothing, if the call is {@link Admission#STOPPED}.
     *
     * @throws ParticipantBusyException if the call must wait for its turn
     */
    public Optional<TryReply> repeat(C call, Supplier<TryReply> work) {
        running.add(call); // first, because the admission can wait for a row until after a close
        try {
            return switch (counts.admit(call, unreturned -> decide(call, unreturned + 1))) {
                case UNCOUNTED -> Optional.of(work.get());
                case COUNTED -> Optional.of(counted(call, work));
                case NEEDS_TURN ->
                    throw new ParticipantBusyException(
                            call + " waits for its turn, because it has not returned in another process", null);
                case STOPPED -> Optional.empty();
            };
        } finally {
            running.remove(call);
            suspects.leave(call);
        }
    }

    private Admission decide(C call, int crashes) {
        if (crashes >= CrashSuspects.MAX_DEATHS) {
            return Admission.STOPPED;
        }
        return suspects.admit(call, crashes) ? Admission.COUNTED : Admission.NEEDS_TURN;
    }

    private TryReply counted(C call, Supplier<TryReply> work) {
        TryReply answer;
        try {
            answer = work.get();
        } catch (Throwable e) { // whatever the application's code throws, the process has survived it
            takeBack(call, () -> counts.failed(call, e));
            throw e;
        }
        takeBack(call, () -> counts.answered(call, answer));
        return answer;
    }

    /** Runs a write that takes a count back. Its failure is only logged, because the call's own outcome matters more. */
    public void takeBack(C call, Runnable write) {
        try {
            write.run();
        } catch (CoordException e) {
            log.debug("{}: its count stays until the next repeat in this process", call, e);
        }
    }

    /** Call this after the participant has stopped waiting for its calls. Takes at most 1 s. */
    public void close() {
        List<C> calls = List.copyOf(running);
        calls.forEach(running::remove); // a second close must not take their counts back again
        if (!calls.isEmpty()) {
            BoundedClose.run(threads, "participant", MAX_CLOSE, () -> storeClose(calls));
        }
    }

    private void storeClose(List<C> calls) {
        try {
            counts.closed(calls);
        } catch (CoordException e) {
            log.warn(
                    "This close could not be stored, so it may count as a death for {} running calls, such as {}: {}",
                    calls.size(),
                    calls.get(0),
                    LogText.brief(e));
        }
    }
}
