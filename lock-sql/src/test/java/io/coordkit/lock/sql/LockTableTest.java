package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.TTL;
import static io.coordkit.lock.sql.Requests.answer;
import static io.coordkit.lock.sql.Requests.grant;
import static io.coordkit.lock.sql.Requests.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import java.lang.reflect.Proxy;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which table a client uses, and which tables and URLs it accepts. */
@CoordkitServers
@Tag("extended")
class LockTableTest {
    @Test
    void accountsWithSchemasOfTheirOwn_shareTheChosenSchema(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("accounts"));
        database.execute("CREATE SCHEMA \"Shared\"; GRANT ALL ON SCHEMA \"Shared\" TO PUBLIC");
        for (String user : List.of("billing", "shipping")) {
            database.execute("CREATE USER " + user + " PASSWORD 'secret'; CREATE SCHEMA AUTHORIZATION " + user);
        }
        Settings settings = new Settings("", Map.of("schema", "Shared"));
        DataSource shipping = new UrlDataSource(database.urlOf("shipping", "secret"));
        try (LockClient one = Locks.open(database.urlOf("billing", "secret"), settings, CoordObserver.NONE);
                Hold hold = one.mutex("a").acquire(MAX_WAIT)) {
            database.execute("GRANT ALL ON \"Shared\".coordkit_lock TO shipping");
            try (LockClient two = SqlLocks.using(shipping, "Shared", LockOptions.DEFAULTS, CoordObserver.NONE);
                    LockBackend three =
                            new SqlLockProvider().using(shipping, settings).orElseThrow()) {
                assertThat(two.mutex(hold.name()).tryAcquire()).isEmpty();
                assertThat(answer(three.stand("a", TTL, () -> {}).requestOnce()))
                        .isInstanceOf(Answer.Pending.class);
            }
        }
        assertThatThrownBy(() -> SqlLocks.using(shipping, "missing", LockOptions.DEFAULTS, CoordObserver.NONE))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Schema 'missing' does not exist");
    }

    @Test
    void tenantOfACaller_doesNotChooseTheDatabase() throws Exception {
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        DataSource routing = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, args) -> method.invoke(new UrlDataSource(h2(tenant.get())), args));
        SqlLocks.connect(h2("blue")).close();
        tenant.set("red");
        try (LockClient one = SqlLocks.using(routing);
                LockClient two = SqlLocks.using(routing);
                Hold hold = one.mutex("a").acquire(MAX_WAIT)) {
            tenant.set("blue");
            assertThat(two.mutex(hold.name()).tryAcquire()).isEmpty();
        } finally {
            tenant.remove();
        }
    }

    private static String h2(String name) {
        return "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1";
    }

    @Test
    void numberedColumn_neverBecomesTheGrant(MariaDbServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("numbered"));
        try (LockBackend backend = database.open()) {
            database.execute("ALTER TABLE coordkit_lock DROP PRIMARY KEY,"
                    + " ADD id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY, ADD UNIQUE (name)");
            for (String row : List.of("new", "existing")) {
                assertThat(grant(backend, "a")).as("%s row", row).isEqualTo(database.number("last_grant", "a"));
            }
        }
        try (LockBackend backend = database.open()) {
            assertThat(answer(backend.renew(List.of(granted(backend, "b"))).get(0)))
                    .isInstanceOf(Renewal.Extended.class);
        }
    }

    @Test
    void urlsThatTheDriverAccepts_work(PostgreSqlServer server) throws Exception {
        for (String url : List.of(
                server.createDatabase("urls") + "&options=-c statement_timeout=5s",
                h2("lower") + ";DATABASE_TO_UPPER=false")) {
            try (LockClient locks = Locks.open(url)) {
                locks.mutex("a").acquire(MAX_WAIT).close();
                try (Hold hold = locks.mutex("a").withLease(TTL).acquire(MAX_WAIT)) {
                    assertThat(hold.isHeld()).isTrue();
                }
            }
        }
    }

    @Test
    void databaseWithoutEmptyTexts_isRefused() {
        assertThatThrownBy(() -> Locks.open(h2("oracle") + ";MODE=Oracle").close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("MODE=Oracle");
    }

    @Test
    void loginTimeoutOfTheProcess_staysAsItIs() {
        int before = DriverManager.getLoginTimeout();
        DriverManager.setLoginTimeout(77);
        try {
            Locks.open(h2("login")).close();
            assertThat(DriverManager.getLoginTimeout()).isEqualTo(77);
        } finally {
            DriverManager.setLoginTimeout(before);
        }
    }
}
