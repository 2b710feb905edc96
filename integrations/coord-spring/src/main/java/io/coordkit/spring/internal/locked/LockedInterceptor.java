package io.coordkit.spring.internal.locked;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.internal.AwaitedRelease;
import io.coordkit.spring.Locked;
import io.coordkit.spring.internal.transaction.LockedInDsTransaction;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.task.TaskDecorator;

/** Acquires the lock of a {@link Locked} method, calls the method, and releases the lock after its work. Thread-safe. */
final class LockedInterceptor implements MethodInterceptor {
    private final Function<Method, LockedMethod> methods;
    private final BeanFactory beans;
    private final ThreadHolds holds;
    private final LockedInDsTransaction dsTransactions;
    private final LockRequests requests;
    private final LockedFutures futures;

    LockedInterceptor(
            Function<Method, LockedMethod> methods, Supplier<LockClient> locks, ThreadHolds holds, BeanFactory beans) {
        this.methods = methods;
        this.beans = beans;
        this.holds = holds;
        this.dsTransactions = new LockedInDsTransaction(beans);
        this.requests = new LockRequests(locks, holds);
        this.futures = new LockedFutures(requests, holds, beans.getBeanProvider(TaskDecorator.class));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
        Object target = call.getThis();
        // Only the interface of a JDK proxy has the annotation and the names of the parameters.
        LockedMethod method = methods.apply(
                target == null || Proxy.isProxyClass(target.getClass())
                        ? call.getMethod()
                        : AopUtils.getMostSpecificMethod(call.getMethod(), target.getClass()));
        return switch (method.kind()) {
            case PLAIN -> runPlain(new LockedCall(method, call, beans));
            case ASYNC_FUTURE -> futures.runHere(new LockedCall(method, call, beans));
            case FUTURE -> start(method, call);
            case PUBLISHER -> new LockedPublishers(requests, holds, beans).publisher(method, call);
            case COROUTINE -> new LockedPublishers(requests, holds, beans).coroutine(method, call);
        };
    }

    private @Nullable Object runPlain(LockedCall call) throws Exception {
        boolean endsWithMethod =
                ThreadHolds.HAS_TRANSACTIONS && ThreadTransaction.current().isEmpty() && !holds.covers(call);
        return endsWithMethod ? dsTransactions.run(call.method(), () -> run(call)) : run(call);
    }

    private @Nullable Object run(LockedCall call) throws Exception {
        Optional<Hold> hold = requests.acquire(call);
        if (hold.isEmpty()) {
            return call.method().skipped();
        }
        // At the end of the caller's transaction, the thread still has its connection. A lock in that database may need
        // this very connection for its release, so the thread must not wait there.
        boolean endsWithCaller = ThreadTransaction.current().isPresent();
        return holds.run(
                call, hold.get(), endsWithCaller ? hold.get()::close : () -> AwaitedRelease.release(hold.get()));
    }

    private CompletableFuture<?> start(LockedMethod method, ProxyMethodInvocation call) {
        try {
            return futures.start(new LockedCall(method, (ProxyMethodInvocation) call.invocableClone(), beans));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
