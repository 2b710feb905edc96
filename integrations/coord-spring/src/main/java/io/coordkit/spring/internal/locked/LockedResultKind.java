package io.coordkit.spring.internal.locked;

import io.coordkit.ConfigurationException;
import io.coordkit.spring.Locked;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/** Says when the work of a {@link Locked} method ends. The declared type of the result decides. */
enum LockedResultKind {
    /** The work ends when the method returns. */
    PLAIN,
    /** The method returns a future, and runs on a thread of {@code @Async}, which may wait. */
    ASYNC_FUTURE,
    /** The method returns a future, and its caller must not wait. */
    FUTURE,
    /** The method returns a {@code Mono}, a {@code Flux} or another type that works for each subscription. */
    PUBLISHER,
    /** The method is a {@code suspend} function of Kotlin. */
    COROUTINE;

    /** The type of the last parameter of a {@code suspend} function. */
    private static final String CONTINUATION = "kotlin.coroutines.Continuation";

    static LockedResultKind of(Method method, Function<String, ConfigurationException> refusal) {
        Class<?> result = method.getReturnType();
        if (suspends(method)) {
            if (!KotlinDetector.isSuspendingFunction(method) || !isPresent("kotlinx.coroutines.reactor.MonoKt")) {
                throw refusal.apply("a suspend function needs kotlinx-coroutines-reactor. Add this dependency");
            }
            return COROUTINE;
        }
        if (Future.class.isAssignableFrom(result) || CompletionStage.class.isAssignableFrom(result)) {
            if (isAsync(method)) {
                return ASYNC_FUTURE;
            }
            if (result == CompletableFuture.class || result == CompletionStage.class) {
                return FUTURE;
            }
        } else {
            ReactiveAdapter adapter =
                    ReactiveAdapterRegistry.getSharedInstance().getAdapter(result);
            if (adapter == null) {
                return PLAIN;
            }
            if (adapter.getReactiveType() == result
                    && adapter.getDescriptor().isDeferred()
                    && isPresent("reactor.core.publisher.Flux")) {
                return PUBLISHER;
            }
        }
        throw refusal.apply("the method returns a " + result.getSimpleName() + ", so the lock would be released before"
                + " the work is done. Return a CompletableFuture, a Mono or a Flux");
    }

    /** Returns the type of the result as the author of the method has written it, also in a suspend function. */
    static Class<?> resultOf(Method method) {
        return suspends(method) ? new MethodParameter(method, -1).getParameterType() : method.getReturnType();
    }

    static boolean isAsync(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
    }

    private static boolean suspends(Method method) {
        Class<?>[] parameters = method.getParameterTypes();
        return parameters.length > 0
                && parameters[parameters.length - 1].getName().equals(CONTINUATION);
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, LockedResultKind.class.getClassLoader());
    }
}
