package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.server.UrlDataSource;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Makes a backend's next {@code UPDATE} fail, so that a test can deliver it later, as a slow network would. */
final class LateStatements {
    private final DataSource source;
    private final AtomicReference<Fault> next = new AtomicReference<>(Fault.NONE);
    private final AtomicReference<Late> failed = new AtomicReference<>();

    private enum Fault {
        NONE,
        HANGS,
        LOSES_ANSWER
    }

    /** A statement that can arrive at any time, and as often as the test wants. */
    record Late(DataSource source, String sql, List<Object> arguments) {
        void arrive() throws SQLException {
            try (Connection connection = source.getConnection();
                    PreparedStatement statement = connection.prepareStatement(sql)) {
                for (int i = 0; i < arguments.size(); i++) {
                    statement.setObject(i + 1, arguments.get(i));
                }
                statement.execute();
            }
        }
    }

    LateStatements(TestDatabase database) {
        this.source = new UrlDataSource(database.url());
    }

    LockBackend open() {
        return new SqlLockProvider()
                .using(watched(DataSource.class, source, ""), Settings.NONE)
                .orElseThrow();
    }

    /** Makes a call fail before its statement has reached the database. */
    Late hang(Supplier<CompletionStage<?>> call) {
        next.set(Fault.HANGS);
        assertThatThrownBy(() -> answer(call.get())).hasCauseInstanceOf(BackendUnreachableException.class);
        assertThat(next).hasValue(Fault.NONE);
        return Objects.requireNonNull(failed.get());
    }

    /** Reports a lost connection after the next statement has taken effect. The backend then retries it. */
    void loseNextAnswer() {
        next.set(Fault.LOSES_ANSWER);
    }

    private <T> T watched(Class<T> type, T target, String sql) {
        List<Object> arguments = new ArrayList<>();
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getName().equals("setObject")) {
                arguments.add(args[1]);
            }
            boolean isWrite = method.getName().startsWith("execute") && sql.matches("(.*[;/] )?UPDATE .*");
            Fault fault = isWrite ? next.getAndSet(Fault.NONE) : Fault.NONE;
            if (fault == Fault.HANGS) {
                failed.set(new Late(source, sql, arguments));
                throw new SQLException("no answer", "HY000");
            }
            try {
                Object result = method.invoke(target, args);
                if (fault == Fault.LOSES_ANSWER) {
                    throw new SQLException("connection lost", "08006");
                }
                return switch (method.getName()) {
                    case "getConnection" -> watched(Connection.class, (Connection) result, "");
                    case "prepareStatement" ->
                        watched(PreparedStatement.class, (PreparedStatement) result, (String) args[0]);
                    default -> result;
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
