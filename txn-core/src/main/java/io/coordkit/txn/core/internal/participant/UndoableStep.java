package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.WorkGate;
import io.coordkit.txn.spi.BranchCall;
import java.sql.SQLFeatureNotSupportedException;

/**
 * Marks the thread of a step that an abort may undo: a try, the work of an XA participant, or a saga's action that has a
 * compensation. A transaction or saga that begins there is independent, and outlasts the abort. So it is rejected
 * there, unless the application declares that it wants this. Mark the step's whole transaction, because its commit runs
 * the application's listeners. Thread-safe.
 */
public final class UndoableStep {
    /** Names the step; null outside of such a step. */
    private static final ThreadLocal<String> CURRENT = new ThreadLocal<>();

    private UndoableStep() {}

    public static <T, E extends Exception> T runTry(BranchCall call, WorkGate.Work<T, E> code) throws E {
        return run("the try of participant '" + call.participant() + "'", code);
    }

    /** Runs a saga's action. It is not undoable if the saga can only go forward once the action is done. */
    public static <T, E extends Exception> T runAction(
            String saga, String step, boolean isUndoable, WorkGate.Work<T, E> code) throws E {
        return isUndoable ? run("the action of step '" + step + "' of saga '" + saga + "'", code) : code.run();
    }

    private static <T, E extends Exception> T run(String step, WorkGate.Work<T, E> code) throws E {
        String before = CURRENT.get();
        CURRENT.set(step);
        try {
            return code.run();
        } finally {
            CURRENT.set(before);
        }
    }

    /** Call this on the thread that begins a transaction which is not declared independent. */
    public static void requireOutside(String gid) {
        String step = CURRENT.get();
        if (step != null) {
            throw forbidden("transaction '" + gid + "' was not run, because it begins inside " + step
                    + ". It would stay committed if the caller aborts. In a try, call the participant with "
                    + "step.callChild(type, request). In a saga, add a step. If your cancel or compensation "
                    + "reverses the transaction, or it must stay, use begin(gid).independent(). See "
                    + "docs/guides/transactions.md#call-chains");
        }
    }

    /** Call this on the thread that starts a saga, unless the application has declared that it may outlast an abort. */
    public static void requireSagaOutside(String id) {
        String step = CURRENT.get();
        if (step != null) {
            // A saga stores only the first 300 characters of an error, and the remedy must be among them.
            throw forbidden("saga '" + id + "' begins inside " + step + ", and would go on after an abort. Start it"
                    + " after run, in a confirm, or in a step added with pivot or then. To keep it here, use"
                    + " startIndependently. See docs/reference/transactions.md#nested-transactions");
        }
    }

    /**
     * Returns the exception for a mistake that every retry would repeat. See {@link
     * ParticipantEntry#refusingForbidden}.
     */
    public static IllegalStateException forbidden(String what) {
        return new IllegalStateException(what, new SQLFeatureNotSupportedException(what));
    }
}
