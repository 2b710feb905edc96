package io.coordkit.txn.tcc;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the guard sends for the usual steps, and the settings of drivers that could mislead so few statements. */
@CoordkitServers
class GuardStatementsTest {
    private final String name = "steps_" + UUID.randomUUID().toString().substring(0, 8);
    private final HikariDataSource pool = new HikariDataSource();
    /** The first word of each statement, and the commits. */
    private final List<String> sent = new CopyOnWriteArrayList<>();

    private final List<Operation> effects = new CopyOnWriteArrayList<>();
    private volatile boolean hidesDriver;
    private volatile long callBegan;

    @AfterEach
    void close() {
        pool.close();
    }

    private String postgreSql() {
        return Servers.shared().postgreSql().createDatabase(name);
    }

    private String mariaDb() {
        return Servers.shared().mariaDb().createDatabase(name);
    }

    private GuardedParticipant open(String url, EveryStep step) {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
        return GuardedParticipant.on((DataSource) watched(DataSource.class, pool, ""), raw("stock"), step)
                .asksNobody()
                .open();
    }

    private Object watched(Class<?> type, Object target, String sql) {
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
            String text = given != null && given[0] instanceof String first ? first : sql;
            // The search for old rows runs at any time, and is the only work that asks for the time of the last change.
            boolean isStep = !text.matches(".*(WHERE|AND) updated_ms .*");
            if (isStep && method.getName().matches("execute.*|commit")) {
                sent.add(text.isEmpty() ? "COMMIT" : text.substring(0, text.indexOf(' ')));
            }
            // On a stalled machine, the guard takes its slow insert for one that has waited, and begins again.
            if (method.getName().equals("rollback")
                    && System.nanoTime() - callBegan > TimeUnit.MILLISECONDS.toNanos(250)) {
                sent.clear();
            }
            if (hidesDriver && method.getName().equals("isWrapperFor")) {
                return false;
            }
            try {
                Object result = method.invoke(target, given);
                Class<?> returned = method.getReturnType();
                boolean canSend = returned == Connection.class || Statement.class.isAssignableFrom(returned);
                return canSend ? watched(returned, result, text) : result;
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        });
    }

    /** Returns what the call has sent. */
    private List<String> call(GuardedParticipant participant, String gid, Operation operation) throws Exception {
        TxnOrigin origin = new TxnOrigin("home", "coordinator/1", 1, Instant.now());
        sent.clear();
        callBegan = System.nanoTime();
        assertThat(participant
                        .call(new BranchCall(gid, "1", "stock", operation, 1, origin, Payload.of(new byte[0]), ""))
                        .toCompletableFuture()
                        .get(1, TimeUnit.MINUTES))
                .isInstanceOf(BranchReply.Done.class);
        return List.copyOf(sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "MariaDB"})
    void usualTryAndConfirm_takeOneStatementEach(String database) throws Exception {
        String url = database.equals("MariaDB") ? mariaDb() : postgreSql();
        try (GuardedParticipant stock =
                open(url, step -> effects.add(step.call().operation()))) {
            assertThat(call(stock, "sold", TRY)).containsExactly("INSERT", "COMMIT");
            assertThat(call(stock, "sold", CONFIRM)).containsExactly("UPDATE", "COMMIT");
            call(stock, "returned", TRY);
            assertThat(call(stock, "returned", CANCEL)).containsExactly("INSERT", "UPDATE", "COMMIT");
        }
        assertThat(effects).containsExactly(TRY, CONFIRM, TRY, CANCEL);
    }

    @ParameterizedTest
    @CsvSource({"PostgreSQL, UPDATE COMMIT", "MariaDB, UPDATE SELECT COMMIT"})
    void confirmAndCancel_getTheResultFromTheirUpdate_ifTheDatabaseCan(String database, String expected)
            throws Exception {
        pool.setJdbcUrl(database.equals("MariaDB") ? mariaDb() : postgreSql());
        pool.setMaximumPoolSize(2);
        List<String> results = new CopyOnWriteArrayList<>();
        TccSteps.End<String, String> end = (step, request, result) -> results.add(String.valueOf(result));
        try (GuardedParticipant stock = GuardedParticipant.on(
                        (DataSource) watched(DataSource.class, pool, ""),
                        ParticipantType.of("stock", Codec.text(), Codec.text()),
                        TccSteps.of((step, request) -> step.gid(), end, end))
                .asksNobody()
                .open()) {
            call(stock, "sold", TRY);
            call(stock, "returned", TRY);

            assertThat(String.join(" ", call(stock, "sold", CONFIRM))).isEqualTo(expected);
            assertThat(String.join(" ", call(stock, "returned", CANCEL))).isEqualTo("INSERT " + expected);
        }
        assertThat(results).containsExactly("sold", "returned");
    }

    @ParameterizedTest
    @ValueSource(strings = {"compensateOnDuplicateKeyUpdateCounts", "useAffectedRows", "useServerPrepStmts"})
    void settingsOfConnectorJ_repeatNoStep(String setting) throws Exception {
        String url = mariaDb() + "&" + setting + "=true";
        try (GuardedParticipant stock =
                open(url, step -> effects.add(step.call().operation()))) {
            for (Operation operation : List.of(TRY, TRY, CANCEL, CANCEL)) {
                call(stock, "repeated", operation);
            }
        }
        assertThat(effects).containsExactly(TRY, CANCEL);
    }

    /** The driver would report the commit as a success. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void swallowedFailureOnPostgreSql_isNotTakenForDone(boolean isDriverHidden) {
        hidesDriver = isDriverHidden;
        try (GuardedParticipant stock = open(postgreSql(), step -> {
            try (Statement statement = step.connection().createStatement()) {
                statement.execute("SELECT 1 / 0");
            } catch (SQLException e) {
                // The code continues as if nothing had happened.
            }
        })) {
            assertThatThrownBy(() -> call(stock, "swallowed", TRY)).hasMessageContaining("division by zero");
        }
    }

    /** The last state is that of a lost connection, after which the commit may stand. */
    @ParameterizedTest
    @CsvSource({"23505, true", "U0001, true", "42501, true", "08006, false"})
    void deferredTriggerOnPostgreSql_failsTheStep_andRunsItsActionsAfterRollback(String state, boolean isKnown) {
        List<String> actions = new CopyOnWriteArrayList<>();
        try (GuardedParticipant stock = open(postgreSql(), step -> {
            step.handle().afterCommit(() -> actions.add("committed"));
            step.handle().afterRollback(() -> actions.add("rolled back"));
            step.handle().execute("CREATE TABLE seat (place INT)");
            step.handle()
                    .execute("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql"
                            + " AS 'BEGIN RAISE ''sold out'' USING ERRCODE = ''" + state + "''; END'");
            step.handle()
                    .execute("CREATE CONSTRAINT TRIGGER late AFTER INSERT ON seat INITIALLY DEFERRED"
                            + " FOR EACH ROW EXECUTE FUNCTION refuse()");
            step.handle().execute("INSERT INTO seat VALUES (1)");
        })) {
            assertThatThrownBy(() -> call(stock, "deferred", TRY)).hasMessageContaining("sold out");
        }
        assertThat(actions).isEqualTo(isKnown ? List.of("rolled back") : List.of());
    }
}
