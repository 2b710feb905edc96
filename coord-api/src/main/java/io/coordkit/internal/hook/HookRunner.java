package io.coordkit.internal.hook;

import io.coordkit.StepHook;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.outbox.Message;
import io.coordkit.txn.TxnException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.MDC;

/** Runs the application's code inside its {@link StepHook}, if it has one. Thread-safe. */
public final class HookRunner {
    public static final HookRunner NONE = new HookRunner(Optional::empty);

    private static final ThreadLocal<Boolean> IS_IN_HOOK = ThreadLocal.withInitial(() -> false);

    private final Supplier<Optional<StepHook>> hook;
    private final StackTraces traces = new StackTraces();

    /** @param hook is asked for each call, because a bean may not exist yet when a component opens */
    public HookRunner(Supplier<Optional<StepHook>> hook) {
        this.hook = hook;
    }

    public static HookRunner of(StepHook hook) {
        Optional<StepHook> given = Optional.of(Objects.requireNonNull(hook, "hook"));
        return new HookRunner(() -> given);
    }

    /** Whether this thread may have the tenant of one call, even if it is a thread of Coordkit. */
    public static boolean isInHook() {
        return IS_IN_HOOK.get();
    }

    /** Call this only on the thread of a step or of local work. It may wait for the start of the application. */
    public boolean hasHook() {
        return hook.get().isPresent();
    }

    /** As {@link #run(String, String, Supplier, WorkGate.Work)}, for a delivery. */
    public <T, E extends Exception> T run(Message message, WorkGate.Work<T, E> work) throws E {
        return run(message.destination(), message.id(), () -> message, work);
    }

    /**
     * Returns or throws what the work does, whatever the hook does afterwards.
     *
     * @param input is read only if there is a hook
     * @throws TxnException if the hook has not run the work
     */
    public <T, E extends Exception> T run(String name, String id, Supplier<?> input, WorkGate.Work<T, E> work)
            throws E {
        TransactionScope scope = TransactionScope.ofRetriedCode();
        try {
            return inHook(name, id, input, work);
        } finally {
            scope.end();
        }
    }

    private <T, E extends Exception> T inHook(String name, String id, Supplier<?> input, WorkGate.Work<T, E> work)
            throws E {
        Optional<StepHook> found = hook.get();
        if (found.isEmpty()) {
            return work.run();
        }
        HookedCall<T, E> call = new HookedCall<>(name, id, input.get(), work, traces);
        Map<String, String> logged = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
        boolean wasInHook = isInHook();
        IS_IN_HOOK.set(true);
        try {
            return call.runIn(found.get());
        } finally {
            IS_IN_HOOK.set(wasInHook);
            MDC.setContextMap(logged);
        }
    }
}
