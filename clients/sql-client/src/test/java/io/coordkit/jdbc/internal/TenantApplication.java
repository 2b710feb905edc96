package io.coordkit.jdbc.internal;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.pool.EnlistingPool;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.jdbc.internal.search.CallerConnections;
import io.coordkit.testkit.Patiently;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * An application on PostgreSQL, whose tenant belongs to the thread that has created it. Words describe its situation:
 *
 * <ul>
 *   <li>The source is a {@code bare} pool, or {@code wrapped} to set the tenant, or also {@code sharing} the connection
 *       of its own open transaction.
 *   <li>The pool is {@code idle}, {@code busy} for two seconds, or {@code blocked} for good. If it is {@code crowded},
 *       another thread also waits there, and keeps what it gets.
 *   <li>The {@code starter} suspends all transactions of the framework.
 *   <li>A {@code manager} borrows its own connection. Code with {@code entities} cannot run without that manager.
 * </ul>
 */
final class TenantApplication implements ApplicationFramework, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Thread caller = Thread.currentThread();
    private final List<String> situation;
    private final HikariDataSource pool;
    private final DataSource source;
    private final UserCodeRunner runner;
    private @Nullable Connection shared;

    TenantApplication(List<String> situation) throws SQLException {
        this.situation = situation;
        TestDatabase database = TestDatabase.of(TestDatabase.Kind.POSTGRESQL);
        pool = database.hikari(5);
        pool.setAutoCommit(!has("no auto-commit"));
        source = has("bare")
                ? pool
                : proxy(
                        DataSource.class,
                        (self, method, arguments) ->
                                method.getName().equals("getConnection") ? prepared() : method.invoke(pool, arguments));
        SqlClient client = new SqlClient(source, "The database");
        client.start(Optional.empty(), (session, tables) -> tables.find(session, "t"));
        runner = new UserCodeRunner(client, this);
        runner.reserve();
        Patiently.await(
                "the spare connection",
                TIMEOUT,
                () -> has("once") || runner.executor().isIndependent());
    }

    private boolean has(String fact) {
        return situation.contains(fact);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler calls) {
        return type.cast(
                Proxy.newProxyInstance(TenantApplication.class.getClassLoader(), new Class<?>[] {type}, calls));
    }

    private Connection prepared() throws SQLException {
        boolean isCaller = Thread.currentThread().equals(caller);
        if (isCaller && shared != null) {
            Set<String> ignored = Set.of("commit", "rollback", "close", "setAutoCommit");
            return proxy(
                    Connection.class,
                    (self, method, arguments) ->
                            ignored.contains(method.getName()) ? null : method.invoke(shared, arguments));
        }
        return marked(pool.getConnection(), isCaller ? "prepared" : "plain");
    }

    private static Connection marked(Connection connection, String mark) throws SQLException {
        Statements.on(connection).execute("SET test.mark = '" + mark + "'");
        return connection;
    }

    private static String markOf(LocalTransaction local) throws SQLException {
        return local.sql().one(row -> row.getString(1), "SELECT COALESCE(current_setting('test.mark', true), 'plain')");
    }

    /** Runs code, and says which connection it has got. */
    String connectionOfCode() throws SQLException {
        if (has("sharing")) {
            shared = marked(source.getConnection(), "joined");
            shared.setAutoCommit(false);
        }
        if (!has("idle")) {
            exhaustPool();
        }
        HookRunner hook = has("hook") ? HookRunner.of((call, work) -> work.run()) : HookRunner.NONE;
        try {
            return hook.run("stock", "order-1", () -> "book", this::runCode);
        } catch (CallerConnections.WrongTables refusal) {
            return "refused";
        } catch (CallerConnections.NoConnection exhausted) {
            return Thread.interrupted() ? "interrupted" : "none";
        }
    }

    private String runCode() throws SQLException {
        if (!has("own writes")) {
            return runner.run("order-1", TenantApplication::markOf);
        }
        return runner.asCaller(TIMEOUT, connections -> {
            connections.limitPoolWait(has("crowded") ? Duration.ZERO : TIMEOUT);
            return runner.executor()
                    .repeat(
                            SqlRetryPolicy.NEVER,
                            attempt -> runner.run("order-1", TenantApplication::markOf, connections));
        });
    }

    private void exhaustPool() throws SQLException {
        int free = pool.getMaximumPoolSize() - (has("once") ? 0 : 1);
        List<Connection> held = new ArrayList<>();
        while (held.size() < free) {
            held.add(pool.getConnection());
        }
        if (has("crowded")) {
            Thread.startVirtualThread(new FutureTask<>(pool::getConnection));
            Patiently.await(
                    "a waiter", TIMEOUT, () -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection() > 0);
        }
        if (has("busy")) {
            CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(() -> held.forEach(EnlistingPool::close));
        }
    }

    @Override
    public boolean borrowsAsCaller() {
        return has("once");
    }

    @Override
    public Suspension suspend(DataSource ofPart) {
        return new Suspension() {
            @Override
            public boolean isComplete() {
                return has("starter");
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void run(DataSource ofPart, Transaction transaction) throws SQLException {
        if (!has("manager")) {
            withoutManager(transaction);
        } else {
            transaction.onFrameworkConnection(() -> withManager(transaction), () -> withoutManager(transaction));
        }
    }

    private boolean withoutManager(Transaction transaction) throws SQLException {
        if (has("entities")) {
            return false;
        }
        transaction.onLentConnection(lent -> transaction.runAndCommit());
        return true;
    }

    private boolean withManager(Transaction transaction) throws SQLException {
        try (Connection connection = marked(source.getConnection(), "of the manager")) {
            connection.setAutoCommit(false);
            transaction.adopt(connection);
            transaction.work();
            transaction.beforeCommit();
            transaction.allowEnd();
            connection.commit();
            transaction.ended(true);
            transaction.restore();
            return true;
        }
    }

    @Override
    public void close() {
        runner.release();
        pool.close();
    }
}
