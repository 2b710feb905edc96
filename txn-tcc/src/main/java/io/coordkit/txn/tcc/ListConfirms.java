package io.coordkit.txn.tcc;

import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.core.internal.participant.BranchTurns;
import io.coordkit.txn.core.internal.participant.GuardedCalls;
import io.coordkit.txn.core.internal.participant.SharedConfirms;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the transaction of {@link TccListSteps#onConfirmList}. It is never retried, and counts as no attempt.
 *
 * <p>A list locks many rows, so it yields to single calls. On PostgreSQL, it stops waiting for a row before the server
 * looks for deadlocks. MySQL and MariaDB always end a deadlock by rolling back the smaller transaction. So no list begins
 * while a call is being retried for that reason. Thread-safe.
 */
final class ListConfirms implements SharedConfirms {
    private static final Duration LOCK_WAIT = Duration.ofMillis(250);
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    private final String participant;
    private final HookRunner hook;
    private final UserCodeRunner runner;
    private final TccGuard<?, ?> guard;
    private final GuardedCalls singleCalls;
    private final LockedCalls locked;
    private final BranchTurns turns;
    private final StatementSetting shortWait;
    private final AtomicBoolean hasSeenHook = new AtomicBoolean();
    private final Throttle warnings = Throttle.forWarnings();
    private final StackTraces traces = new StackTraces();

    ListConfirms(
            ParticipantRuntime runtime,
            UserCodeRunner runner,
            TccGuard<?, ?> guard,
            GuardedCalls singleCalls,
            BranchTurns turns,
            TccGuardColumns layout) {
        this.participant = runtime.name();
        this.hook = runtime.client().hook();
        this.runner = runner;
        this.guard = guard;
        this.singleCalls = singleCalls;
        this.locked = runtime.calls();
        this.turns = turns;
        this.shortWait = layout.dialect().limitLockWait(LOCK_WAIT);
    }

    @Override
    public boolean isUseful() {
        return !hasSeenHook.get() && !singleCalls.isRepeating();
    }

    @Override
    public boolean confirmAll(List<BranchCall> calls) {
        // Only a step's thread may ask for the hook.
        if (hook.hasHook() && !hasSeenHook.getAndSet(true)) {
            log.info("Participant '{}' confirms no lists, because the hook must run around each step", participant);
        }
        return isUseful() && turns.runIfFree(calls, () -> commits(calls)).orElse(false);
    }

    private boolean commits(List<BranchCall> calls) {
        String name = "list of " + calls.size() + " confirms that begins with " + BranchKey.of(calls.get(0));
        try {
            return runner.run(name, new UserCodeRunner.Work<Boolean>() {
                @Override
                public Boolean run(LocalTransaction local) throws SQLException {
                    if (!guard.confirmAll(local, name, calls)) {
                        throw new UnusualBranch();
                    }
                    local.last(() -> locked.checkLocks(calls));
                    return true;
                }

                @Override
                public StatementSetting setting() {
                    return shortWait;
                }
            });
        } catch (Throwable e) { // whatever the application's code throws, the single confirms may succeed
            report(name, e);
            return false;
        }
    }

    private void report(String name, Throwable failure) {
        String text = "Participant '{}': the {} has failed, so each of them now runs alone";
        if (failure instanceof UnusualBranch || SqlErrors.isContention(failure) || !warnings.tryPass()) {
            log.debug(text, participant, name, failure);
        } else {
            log.warn(
                    text + ". If they succeed alone, correct the confirm of the list. Cause: {}",
                    participant,
                    name,
                    FailureText.of(failure),
                    traces.ifDue(failure));
        }
    }

    /** Rolls the list back. */
    private static final class UnusualBranch extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnusualBranch() {
            super("One branch is not simply tried, or belongs to another call", null, false, false);
        }
    }
}
