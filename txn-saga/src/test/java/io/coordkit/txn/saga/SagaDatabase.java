package io.coordkit.txn.saga;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.RefusedException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A database for all tests of one class, with a table in which local steps record their effects. */
final class SagaDatabase implements BeforeAllCallback, AfterAllCallback {
    private final Supplier<String> create;
    private HikariDataSource pool = new HikariDataSource();

    SagaDatabase(Supplier<String> create) {
        this.create = create;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws SQLException {
        pool.setJdbcUrl(create.get());
        pool.setMaximumPoolSize(12);
        pool.setMinimumIdle(1);
        execute("CREATE TABLE effect (n SERIAL PRIMARY KEY, saga VARCHAR(64), what VARCHAR(64))");
    }

    @Override
    public void afterAll(ExtensionContext context) {
        pool.close();
        pool = new HikariDataSource(); // PIT runs a class many times in one JVM
    }

    String url() {
        return pool.getJdbcUrl();
    }

    DataSource pool() {
        return pool;
    }

    /** Returns another pool, which the caller closes. */
    HikariDataSource pool(Consumer<HikariDataSource> settings) {
        HikariDataSource other = new HikariDataSource();
        other.setJdbcUrl(url());
        other.setMinimumIdle(0);
        settings.accept(other);
        return other;
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    long number(String sql) {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The committed effects of a saga, in their order. */
    List<String> effects(String saga) throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement query =
                        connection.prepareStatement("SELECT what FROM effect WHERE saga = ? ORDER BY n")) {
            query.setString(1, saga);
            try (ResultSet rows = query.executeQuery()) {
                List<String> effects = new ArrayList<>();
                while (rows.next()) {
                    effects.add(rows.getString(1));
                }
                return effects;
            }
        }
    }

    static void record(SagaContext.Local step, String what) throws SQLException {
        try (PreparedStatement insert =
                step.connection().prepareStatement("INSERT INTO effect (saga, what) VALUES (?, ?)")) {
            insert.setString(1, step.sagaId());
            insert.setString(2, what);
            insert.executeUpdate();
        }
    }

    /** Returns a step that records its action and its compensation. It refuses if the input is its name. */
    static SagaStep<String, Void> step(String name) {
        return SagaStep.local(
                name,
                (step, input) -> {
                    record(step, name);
                    if (input.equals(name)) {
                        throw new RefusedException("The input says so");
                    }
                },
                (step, input) -> record(step, "undo " + name));
    }
}
