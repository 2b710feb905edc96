package io.coordkit.spring.internal.locked;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.internal.engine.HoldMarks;
import io.coordkit.spring.Locked;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * Runs {@link Locked} methods on the current thread, and knows which locks each thread holds for them. So a thread can
 * enter its locks again, and its transactions can check them. Thread-safe.
 */
final class ThreadHolds {
    static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            ThreadHolds.class.getClassLoader());
    private static final Logger log = LoggerFactory.getLogger(Locked.class);

    /** The outermost hold of each lock. It stays here until the caller's transaction has ended. */
    @SuppressWarnings("ThreadLocalUsage") // each application context has its own locks
    private final ThreadLocal<Map<LockKey, Hold>> held = ThreadLocal.withInitial(ConcurrentHashMap::new);
    /** The calls that are running, and those whose caller's transaction is about to commit. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Set<Run>> guarded = ThreadLocal.withInitial(ConcurrentHashMap::newKeySet);

    /** Returns whether the current thread can re-enter all locks of the call. */
    boolean covers(LockedCall call) {
        return call.keys().stream().allMatch(key -> key.coveredBy(this::find) != null);
    }

    /** Returns the current thread's hold of this lock, or null. */
    @Nullable
    Hold find(LockKey key) {
        return held.get().get(key);
    }

    /**
     * Runs the method as {@link Hold#call} does, and keeps the lock until the thread's transaction has ended.
     *
     * @param given for the method, which may close it
     * @param afterwards runs when the thread no longer needs the lock
     */
    @Nullable
    Object run(LockedCall call, Hold given, Runnable afterwards) throws Exception {
        Map<LockKey, Hold> holds = held.get();
        Set<Run> runs = guarded.get();
        Run run;
        try {
            run = new Run(call, given.reenter());
        } catch (LockLostException e) {
            afterwards.run();
            throw e;
        }
        // Work that outlasts the method has a further hold, which belongs to no thread; see AsyncHold.
        try {
            HoldMarks.usedByThisThread(given);
            HoldMarks.usedByThisThread(run.hold);
        } catch (RuntimeException | Error e) { // the thread's entities could not be reloaded
            run.hold.close();
            afterwards.run();
            throw e;
        }
        Map<LockKey, Hold> own = call.byKey(run.hold);
        own.forEach(holds::putIfAbsent);
        runs.add(run);
        try {
            return run.call(given);
        } finally {
            runs.remove(run);
            Runnable release = () -> {
                runs.remove(run);
                own.forEach(holds::remove);
                run.hold.close();
                afterwards.run();
            };
            // The method's own transaction has ended, so an open one is the caller's.
            ThreadTransaction caller = ThreadTransaction.current().orElse(null);
            if (caller != null) {
                HoldMarks.awaitsCommit(given);
                HoldMarks.awaitsCommit(run.hold);
                caller.beforeCommit(() -> {
                    run.hold.check();
                    runs.add(run);
                });
                caller.atLast(release);
            } else {
                release.run();
            }
        }
    }

    /** Returns whether a transaction of the current thread depends on locks. */
    boolean guardsCommit() {
        return !guarded.get().isEmpty();
    }

    /** Notes an open transaction of this thread. An earlier commit with its name was another attempt, or an overload. */
    void stillOpen(String transaction) {
        guarded.get().stream().filter(run -> run.owns(transaction)).forEach(run -> run.settled = false);
    }

    /**
     * Is the last step before the current thread commits a transaction.
     *
     * @throws LockLostException if the transaction must be rolled back
     */
    void beforeCommit(String transaction, boolean readOnly) {
        Set<Run> runs = guarded.get();
        stillOpen(transaction);
        runs.forEach(run -> run.hold.check());
        for (Run run : runs) {
            if (!readOnly) {
                run.call.committed();
                run.settled |= run.owns(transaction);
            }
        }
    }

    private static final class Run {
        final LockedCall call;
        final Hold hold;
        /** Whether the method has ended under its lock, and its own transaction was free to commit. */
        boolean settled;

        private @Nullable Object result;
        private @Nullable Throwable failure;

        Run(LockedCall call, Hold hold) {
            this.call = call;
            this.hold = hold;
        }

        boolean owns(String transaction) {
            return transaction.equals(call.transactionName());
        }

        @Nullable
        Object call(Hold given) throws Exception {
            try {
                hold.<Boolean, Exception>call(_ -> proceed(given));
            } catch (LockLostException lost) {
                if (lost.equals(failure)) { // another lock
                    throw lost;
                }
                if (!settled || call.onlyAnOverloadIsTransactional()) {
                    throw call.explained(lost);
                }
                log.warn(
                        "{}: the lock was lost during or after the commit. Another holder may have worked at the same"
                                + " time, unless the transaction has a fence. {}",
                        call.method(),
                        lost.getMessage());
                if (failure instanceof Error error) {
                    throw error;
                } else if (failure instanceof Exception exception) {
                    throw exception;
                }
            }
            return result;
        }

        private boolean proceed(Hold given) throws Exception {
            try {
                result = call.proceed(given);
                return true;
            } catch (Exception | Error e) {
                failure = e;
                throw e;
            }
        }
    }
}
