package io.coordkit.txn.twophase;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** A data source that pauses branches at chosen calls of the driver, until {@link #resume}. Thread-safe. */
final class PausingSource {
    private static final Set<Class<?>> WRAPPED =
            Set.of(XAConnection.class, XAResource.class, Connection.class, Statement.class, PreparedStatement.class);

    private final Map<String, Pause> pauses = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    /** What happens at the chosen call. */
    enum Fate {
        LATE_CALL,
        LATE_CALL_AND_LOST_ANSWER,
        EARLY_CALL_AND_LOST_ANSWER
    }

    private record Pause(AtomicInteger callsLeft, Fate fate, CompletableFuture<Boolean> reached) {}

    /**
     * Pauses the first connection that executes this statement, at a later call. The next call has the number 1.
     *
     * @return becomes true when the connection pauses. Complete it to withdraw the pause
     */
    CompletableFuture<Boolean> pauseAfter(String statement, int call, Fate fate) {
        Pause pause = new Pause(new AtomicInteger(call), fate, new CompletableFuture<>());
        pauses.put(statement, pause);
        return pause.reached();
    }

    void resume() {
        resumed.complete(true);
    }

    XADataSource around(XADataSource source) {
        return (XADataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {XADataSource.class}, (proxy, method, arguments) -> {
                    Object answer = invoke(source, method, arguments);
                    return answer instanceof XAConnection opened
                            ? new Session(opened).wrap(XAConnection.class, opened)
                            : answer;
                });
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private final class Session {
        private final XAConnection physical;
        private volatile @Nullable Pause next;

        Session(XAConnection physical) {
            this.physical = physical;
        }

        Object wrap(Class<?> type, Object target) {
            return Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        Object answer =
                                type == XAResource.class || method.getName().startsWith("execute")
                                        ? send(target, method, arguments)
                                        : invoke(target, method, arguments);
                        Class<?> kind = method.getReturnType();
                        return answer != null && WRAPPED.contains(kind) ? wrap(kind, answer) : answer;
                    });
        }

        private @Nullable Object send(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
            Pause armed = arguments != null && arguments[0] instanceof String sql ? pauses.remove(sql) : null;
            if (armed != null) {
                next = armed;
            }
            Pause pause = next;
            if (armed != null || pause == null || pause.callsLeft().decrementAndGet() != 0) {
                return invoke(target, method, arguments);
            }
            boolean isEarly = pause.fate() == Fate.EARLY_CALL_AND_LOST_ANSWER;
            Object answer = isEarly ? invoke(target, method, arguments) : null;
            boolean pausesHere = pause.reached().complete(true);
            if (pausesHere) {
                resumed.join();
            }
            if (!isEarly) {
                answer = invoke(target, method, arguments);
            }
            if (!pausesHere || pause.fate() == Fate.LATE_CALL) {
                return answer;
            }
            physical.close();
            throw target instanceof XAResource
                    ? new XAException(XAException.XAER_RMFAIL)
                    : new SQLException("The answer was lost", "08S01");
        }
    }
}
