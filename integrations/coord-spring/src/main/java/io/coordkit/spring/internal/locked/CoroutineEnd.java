package io.coordkit.spring.internal.locked;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * Finds out when a cancelled coroutine has really ended. It runs until its next suspension, and then its
 * {@code finally} blocks, but Spring's publisher for it says nothing after the cancellation. Spring starts the
 * coroutine in the context of the caller's continuation. This element of that context is shown the coroutine's job
 * before the coroutine runs.
 *
 * <p>This class can only be used if Kotlin's coroutines are on the class path. Thread-safe.
 */
final class CoroutineEnd extends AbstractCoroutineContextElement implements ThreadContextElement<Boolean> {
    private final AtomicReference<@Nullable Job> running = new AtomicReference<>();

    /** Each element has its own key, so that it does not replace that of an outer locked function. */
    private CoroutineEnd() {
        super(new CoroutineContext.Key<CoroutineEnd>() {});
    }

    /** Changes the continuation of the invocation. The result runs an action when the coroutine has ended. */
    static Consumer<Runnable> watch(ProxyMethodInvocation invocation) {
        CoroutineEnd end = new CoroutineEnd();
        @Nullable Object[] arguments = invocation.getArguments().clone();
        Continuation<?> caller = (Continuation<?>) Objects.requireNonNull(arguments[arguments.length - 1]);
        arguments[arguments.length - 1] =
                new Watched(caller, caller.getContext().plus(end));
        invocation.setArguments(arguments);
        return end::afterEnd;
    }

    private void afterEnd(Runnable action) {
        Job job = running.get();
        if (job == null) { // a coroutine that is cancelled before its start never runs
            action.run();
        } else {
            job.invokeOnCompletion(failure -> {
                action.run();
                return Unit.INSTANCE;
            });
        }
    }

    /** The first job is the parent of the others. After its end, a retry may start another one. */
    @Override
    public Boolean updateThreadContext(CoroutineContext context) {
        running.updateAndGet(job -> job == null || job.isCompleted() ? context.get(Job.Key) : job);
        return true;
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, Boolean unused) {}

    private record Watched(Continuation<?> caller, CoroutineContext context) implements Continuation<Object> {
        @Override
        public CoroutineContext getContext() {
            return context;
        }

        @Override
        public void resumeWith(Object result) {
            caller.resumeWith(result);
        }
    }
}
