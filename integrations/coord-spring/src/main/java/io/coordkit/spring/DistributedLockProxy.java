package io.coordkit.spring;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Mutex;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * Lets a reentrant lock implement {@code DistributedLock} of Spring Integration 7, whose TTL becomes a lease. It is a
 * proxy because this module also runs with Spring Integration 6, which lacks that interface. Thread-safe.
 */
record DistributedLockProxy(Mutex mutex, Lock lock) implements InvocationHandler {
    static final String DISTRIBUTED_LOCK = "org.springframework.integration.support.locks.DistributedLock";

    private static final ClassLoader LOADER = DistributedLockProxy.class.getClassLoader();
    private static final @Nullable Class<?> TYPE = ClassUtils.isPresent(DISTRIBUTED_LOCK, LOADER)
            ? ClassUtils.resolveClassName(DISTRIBUTED_LOCK, LOADER)
            : null;

    /** Returns the reentrant lock of the mutex, which is a {@code DistributedLock} too if that interface exists. */
    static Lock of(Mutex mutex) {
        Lock lock = mutex.asLock();
        if (TYPE == null) {
            return lock;
        }
        Class<?>[] types = lock instanceof FencedLock ? new Class<?>[] {TYPE, FencedLock.class} : new Class<?>[] {TYPE};
        return (Lock) Proxy.newProxyInstance(LOADER, types, new DistributedLockProxy(mutex, lock));
    }

    @Override
    @SuppressWarnings({"LockNotBeforeTry", "ReferenceEquality"}) // the caller unlocks; a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        String call = method.getName() + "/" + arguments.length;
        if (call.equals("equals/1")) {
            return proxy == arguments[0];
        }
        if (!method.getDeclaringClass().equals(TYPE)) {
            return AopUtils.invokeJoinpointUsingReflection(lock, method, arguments);
        }
        return switch (call) {
            case "lock/1" -> {
                leased(arguments[0]).lock();
                yield null;
            }
            case "tryLock/2" ->
                leased(arguments[1])
                        .tryLock(TimeUnit.NANOSECONDS.convert((Duration) arguments[0]), TimeUnit.NANOSECONDS);
            default -> throw new UnsupportedOperationException("Coordkit's locks do not support " + method);
        };
    }

    /** All objects for one name are the same lock, so {@link #lock} can unlock this one. */
    private Lock leased(Object ttl) {
        return mutex.withLease((Duration) ttl).asLock();
    }
}
