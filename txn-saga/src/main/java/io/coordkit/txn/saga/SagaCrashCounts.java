package io.coordkit.txn.saga;

import io.coordkit.CoordException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.core.internal.participant.CrashCounter;
import io.coordkit.txn.core.internal.participant.CrashCounter.Admission;
import io.coordkit.txn.core.internal.participant.GuardedCalls;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Stores the crash counts of a {@link CrashCounter} for a saga participant. Each action and each compensation has its
 * count in a row of its own, which the running call does not lock. A call that returns or throws resets its count. A
 * first call always runs, and so does the first one after an operator's retry. Thread-safe.
 */
final class SagaCrashCounts implements CrashCounter.Counts<SagaCrashCounts.Counted> {
    /** Begins the reason of the refusal. A saga that reads these words needs attention at once. */
    private static final String KILLS = "The call probably kills the participant's process";

    private final SqlExecutor database;
    private final SagaGuardTable table;
    private final CrashCounter<Counted> crashes;

    /** The counts of retries that have returned, but that could not be deleted. They are no deaths. */
    private final Set<List<String>> outdated = ConcurrentHashMap.newKeySet();

    /** A call of an action, or else of a compensation. */
    record Counted(SagaCall call, boolean isAction) {
        private String counter() {
            return SagaCrashCounts.counter(call.step(), isAction ? "act" : "compensate");
        }

        private List<String> key() {
            return List.of(call.run(), counter());
        }

        @Override
        public String toString() {
            return call.toString();
        }
    }

    SagaCrashCounts(SqlExecutor database, SagaGuardTable table, Threads threads) {
        this.database = database;
        this.table = table;
        this.crashes = new CrashCounter<>(this, threads);
    }

    TryReply run(Counted counted, Supplier<TryReply> work) {
        return counted.call().isRepeat()
                ? crashes.repeat(counted, work).orElseGet(SagaCrashCounts::refusal)
                : first(counted, work);
    }

    private static TryReply refusal() {
        return SagaGuardRow.refuse(
                BranchReply.Code.UNSUPPORTED,
                KILLS + ": " + (CrashSuspects.MAX_DEATHS - 1) + " repeats began, and never returned");
    }

    /**
     * After an operator's retry, any outcome shows that the call no longer kills. An outcome that the guard has stored
     * needs no write here, because {@link #admit} finds it.
     */
    private TryReply first(Counted counted, Supplier<TryReply> work) {
        TryReply answer;
        try {
            answer = work.get();
        } catch (CoordException e) {
            crashes.takeBack(counted, () -> reset(counted));
            throw e;
        }
        if (answer.reply() instanceof BranchReply.Refused refusal
                && (refusal.code() != BranchReply.Code.BUSINESS
                        || counted.call().isForwardOnly())) {
            crashes.takeBack(counted, () -> reset(counted));
        }
        return answer;
    }

    @Override
    public Admission admit(Counted counted, IntFunction<Admission> rule) {
        SagaCall call = counted.call();
        if (outdated.contains(counted.key())) {
            reset(counted);
        }
        int unreturned = call(sql -> table.repeats(sql, call, counted.counter()));
        if (unreturned > 0 && !reachesLogic(counted)) {
            reset(counted);
            return Admission.UNCOUNTED;
        }
        Admission admission = rule.apply(unreturned);
        if (admission == Admission.COUNTED) {
            count(counted);
        }
        return admission;
    }

    private boolean reachesLogic(Counted counted) {
        Optional<Integer> state = call(sql -> table.state(sql, counted.call()));
        return counted.isAction() ? state.isEmpty() : state.equals(Optional.of(SagaGuardRow.DONE));
    }

    private void count(Counted counted) {
        try {
            call(sql -> table.count(sql, counted.call().run(), counted.counter()));
        } catch (CoordException e) { // the count may have been committed
            crashes.takeBack(counted, () -> reset(counted));
            throw e;
        }
    }

    @Override
    public void answered(Counted counted, TryReply answer) {
        reset(counted);
    }

    @Override
    public void failed(Counted counted, Throwable failure) {
        reset(counted);
    }

    /** A close proves nothing about the call, so its earlier deaths stay. */
    @Override
    public void closed(List<Counted> calls) {
        calls.forEach(counted -> call(sql -> table.forgetOneRepeat(sql, counted.call(), counted.counter())));
    }

    private void reset(Counted counted) {
        outdated.add(counted.key());
        call(sql -> table.forgetRepeats(sql, counted.call(), counted.counter()));
        outdated.remove(counted.key());
    }

    private <T> T call(SqlExecutor.Work<T> work) {
        return database.call(GuardedCalls.AFTER_CONTENTION, work);
    }

    void close() {
        crashes.close();
    }

    /** Whether a participant has refused a call because of its deaths. */
    static boolean reportsDeaths(String reason) {
        return reason.contains(KILLS);
    }

    /** The value of the column {@code step} in the row with the count. */
    static String counter(String step, String operation) {
        return operation + " " + RegisteredDefinition.hash(step).substring(0, 32);
    }
}
