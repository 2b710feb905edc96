package io.coordkit.internal.hook;

import io.coordkit.StepHook;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.txn.TxnException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call inside a hook. It keeps the outcome of the work, so that no hook can change it. Used by one thread. */
final class HookedCall<T, E extends Exception> implements StepHook.Call {
    private static final Logger log = LoggerFactory.getLogger(StepHook.class);
    private static final String RULE = "A StepHook must call work.run() once, on its own thread, before it returns";

    private final Thread thread = Thread.currentThread();
    private final String name;
    private final String id;
    private final Object input;
    private final WorkGate.Work<T, E> work;
    private final StackTraces traces;

    private boolean mayRun = true;

    /** Returns or throws what the work did; null until the work has ended. */
    private WorkGate.@Nullable Work<T, E> outcome;

    HookedCall(String name, String id, Object input, WorkGate.Work<T, E> work, StackTraces traces) {
        this.name = name;
        this.id = id;
        this.input = input;
        this.work = work;
        this.traces = traces;
    }

    T runIn(StepHook hook) throws E {
        try {
            hook.around(this, this::runWork);
        } catch (Exception | Error e) { // the application's code may throw anything
            hookFailed(e);
        } finally {
            mayRun = false;
        }
        if (outcome == null) {
            throw new TxnException("The hook has not run " + this + ". " + RULE, null);
        }
        return outcome.run();
    }

    /** A hook's exception never counts as a refusal, because an earlier attempt may have taken effect. */
    private void hookFailed(Throwable thrown) {
        if (thrown instanceof InterruptedException) {
            thread.interrupt();
        }
        Throwable shown = SecretMasking.hide(LogText.printable(thrown));
        if (outcome == null) {
            throw new TxnException("The hook has failed before " + this + ": " + LogText.brief(shown), shown);
        }
        log.error(
                "The hook has failed after {}. The outcome stands, but the thread may have kept the tenant or user."
                        + " Correct the hook. Cause: {}. {}",
                this,
                LogText.brief(shown),
                Runbook.APPLICATION_CODE.see(),
                traces.ifDue(name, shown));
    }

    private void runWork() {
        if (!thread.equals(Thread.currentThread()) || !mayRun) {
            throw new IllegalStateException(RULE);
        }
        mayRun = false;
        try {
            T result = work.run();
            outcome = () -> result;
        } catch (Throwable e) { // thrown again after the hook
            outcome = () -> this.<E>rethrow(e);
        }
    }

    @SuppressWarnings("unchecked") // the work has thrown it
    private <X extends Throwable> T rethrow(Throwable failure) throws X {
        throw (X) failure;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public Object input() {
        return input;
    }

    /** Leaves out the input, which may be personal data. */
    @Override
    public String toString() {
        return "the call of '" + name + "' for '" + id + "'";
    }
}
