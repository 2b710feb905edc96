package io.coordkit.txn.saga;

import io.coordkit.CoordException;
import io.coordkit.internal.CrashSuspects;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.core.internal.GuardedCalls;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one call from killing a participant's process again and again. No saga is taken over then, so the participant
 * counts: it commits a count before it runs a repeat, and deletes the count when the repeat has returned or thrown. A
 * first call costs nothing and always runs, and so does the first one after an operator's retry. Thread-safe.
 */
final class CountedRepeats {
    /** Begins the reason of the refusal. A saga that reads these words needs attention at once. */
    private static final String KILLS = "The call probably kills the participant's process";

    private static final Logger log = LoggerFactory.getLogger(GuardedSagaParticipant.class);

    private final SqlExecutor database;
    private final SagaGuardTable table;
    private final CrashSuspects suspects = new CrashSuspects();

    /** The counts of repeats that have returned, but that could not be deleted. They are no deaths. */
    private final Set<List<String>> outdated = ConcurrentHashMap.newKeySet();

    CountedRepeats(SqlExecutor database, SagaGuardTable table) {
        this.database = database;
        this.table = table;
    }

    /** @param operation separates the count of an action from that of its compensation */
    TryReply run(SagaCall call, String operation, Supplier<TryReply> work) {
        if (!call.isRepeat()) {
            try {
                return work.get();
            } catch (CoordException e) { // after an operator's retry, this shows that the call no longer kills
                forget(call, counter(call.step(), operation));
                throw e;
            }
        }
        String counter = counter(call.step(), operation);
        if (outdated.contains(List.of(call.run(), counter))) {
            delete(call, counter);
        }
        int deaths = 1 + database.call(GuardedCalls.AFTER_CONTENTION, sql -> table.repeats(sql, call, counter));
        if (deaths >= CrashSuspects.MAX_DEATHS) {
            return SagaGuardRow.refuse(
                    BranchReply.Code.UNSUPPORTED, KILLS + ": " + (deaths - 1) + " repeats began, and never returned");
        }
        if (!suspects.admit(call, deaths)) {
            throw new ParticipantBusyException(call + " waits for its turn, because a process died during it", null);
        }
        try {
            database.call(GuardedCalls.AFTER_CONTENTION, sql -> table.count(sql, call.run(), counter));
            return work.get();
        } finally {
            forget(call, counter);
        }
    }

    /** Whether a participant has refused a call because of its deaths. */
    static boolean reportsDeaths(String reason) {
        return reason.contains(KILLS);
    }

    /** The value of the column {@code step} in the row with the count. */
    static String counter(String step, String operation) {
        return operation + " " + SagaPlan.hash(step).substring(0, 32);
    }

    private void delete(SagaCall call, String counter) {
        outdated.add(List.of(call.run(), counter));
        database.call(GuardedCalls.AFTER_CONTENTION, sql -> table.forgetRepeats(sql, call, counter));
        outdated.remove(List.of(call.run(), counter));
    }

    private void forget(SagaCall call, String counter) {
        try {
            delete(call, counter);
        } catch (CoordException e) { // the call's own outcome matters more
            log.debug("{}: the count of repeats stays until the next one returns", call, e);
        } finally {
            suspects.leave(call);
        }
    }
}
