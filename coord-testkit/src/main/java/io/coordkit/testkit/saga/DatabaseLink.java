package io.coordkit.testkit.saga;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The way from one process to its database. A test can pause it, and can make a commit fail. Thread-safe. */
final class DatabaseLink {
    /** What is lost of a commit. */
    enum Loss {
        REQUEST,
        ANSWER
    }

    private volatile @Nullable ThreadGate pause;
    private volatile @Nullable Failure next;

    private record Failure(Thread thread, Loss loss) {}

    /** From now on, the process can begin no statement until the gate opens. */
    void pauseAt(ThreadGate gate) {
        pause = gate;
    }

    /** Makes the next commit of this thread fail. */
    void loseAtNextCommit(Loss loss) {
        next = new Failure(Thread.currentThread(), loss);
    }

    DataSource to(DataSource database) {
        return watched(DataSource.class, database);
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private <T> T watched(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                DatabaseLink.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "equals" -> {
                            return proxy == arguments[0];
                        }
                        case "getConnection", "createStatement", "prepareStatement" -> awaitEndOfPause();
                        case "commit" -> failIfAsked((Connection) real);
                        default -> {}
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return method.getName().equals("getConnection")
                                ? watched(Connection.class, (Connection) result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private void awaitEndOfPause() {
        ThreadGate gate = pause;
        if (gate != null) {
            gate.pass();
        }
    }

    private void failIfAsked(Connection connection) throws SQLException {
        Failure failure = next;
        if (failure == null || !failure.thread().equals(Thread.currentThread())) {
            return;
        }
        next = null;
        if (failure.loss() == Loss.ANSWER) {
            connection.commit();
        } else {
            connection.rollback();
        }
        throw new SQLException("The test has cut the connection", "08006");
    }
}
