package io.coordkit.txn.twophase;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Set;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** A data source that runs a task before it sends the commit of a prepared branch. */
public final class HookedCommits {
    private static final Set<Class<?>> WRAPPED =
            Set.of(XAConnection.class, XAResource.class, Connection.class, Statement.class);

    private HookedCommits() {}

    /** The task may delay the commit, or fail it with a runtime exception, as a driver does that has lost its server. */
    public static XADataSource of(XADataSource source, Runnable beforeCommit) {
        return hooked(XADataSource.class, source, beforeCommit);
    }

    private static <T> T hooked(Class<T> type, Object target, Runnable hook) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (isCommit(method, arguments)) {
                        hook.run();
                    }
                    try {
                        Object answer = method.invoke(target, arguments);
                        Class<?> kind = method.getReturnType();
                        return WRAPPED.contains(kind) ? hooked(kind, answer, hook) : answer;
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
