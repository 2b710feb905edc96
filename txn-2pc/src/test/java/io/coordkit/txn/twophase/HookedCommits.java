package io.coordkit.txn.twophase;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Set;
import java.util.function.BiPredicate;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** A data source that runs a task before it sends the commit of a prepared branch, or a prepare. */
public final class HookedCommits {
    private static final Set<Class<?>> WRAPPED =
            Set.of(XAConnection.class, XAResource.class, Connection.class, Statement.class);

    private HookedCommits() {}

    /** The task may delay the commit, or fail it with a runtime exception, as a driver does that has lost its server. */
    public static XADataSource of(XADataSource source, Runnable beforeCommit) {
        return hooked(XADataSource.class, source, HookedCommits::isCommit, beforeCommit);
    }

    /** Only for prepares through the driver. */
    public static XADataSource beforePrepares(XADataSource source, Runnable task) {
        return hooked(
                XADataSource.class, source, (method, _) -> method.getName().equals("prepare"), task);
    }

    private static <T> T hooked(Class<T> type, Object target, BiPredicate<Method, Object[]> isWanted, Runnable hook) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (isWanted.test(method, arguments)) {
                        hook.run();
                    }
                    try {
                        Object answer = method.invoke(target, arguments);
                        Class<?> kind = method.getReturnType();
                        return WRAPPED.contains(kind) ? hooked(kind, answer, isWanted, hook) : answer;
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                }));
    }

    private static boolean isCommit(Method method, Object @Nullable [] arguments) {
        return arguments != null
                && (method.getName().equals("commit")
                        || String.valueOf(arguments[0]).startsWith("COMMIT "));
    }
}
