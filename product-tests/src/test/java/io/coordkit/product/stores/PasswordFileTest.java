package io.coordkit.product.stores;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All components that open connections to a database follow a change of its password, without a restart. */
@Execution(ExecutionMode.CONCURRENT)
class PasswordFileTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final String user = "app_" + UUID.randomUUID().toString().substring(0, 8);
    private final String onRedis = "redis-" + UUID.randomUUID();
    private final Path file;

    PasswordFileTest(@TempDir Path directory) throws IOException {
        this.file = Files.writeString(directory.resolve("password"), "first\n");
    }

    private Map<String, String> settings(String url) {
        Map<String, String> settings = new HashMap<>();
        for (String tag : List.of("segment", onRedis)) {
            Map.of("type", "segment", "step", "1", "max-step", "1", "patience", "PT1S")
                    .forEach((key, value) -> settings.put("coordkit.ids." + tag + "." + key, value));
        }
        settings.put(
                "coordkit.ids." + onRedis + ".store", Servers.shared().redis().uri());
        settings.put("coordkit.ids." + onRedis + ".reserve", "1");
        settings.put("coordkit.ids.snowflake.type", "snowflake");
        settings.put("coordkit.ids.snowflake.window", "PT1S");
        Map<String, String> accounts = Map.of(
                "locks.uri",
                "locks.",
                "ids.segment.store",
                "ids.segment.",
                "ids." + onRedis + ".floor",
                "ids." + onRedis + ".floor.",
                "ids.snowflake.worker-store",
                "ids.snowflake.worker-",
                "two-phase.log",
                "two-phase.",
                "two-phase.databases.shop.jdbc-url",
                "two-phase.databases.shop.");
        accounts.forEach((urlKey, account) -> {
            settings.put("coordkit." + urlKey, url);
            settings.put("coordkit." + account + "user", user);
            settings.put("coordkit." + account + "password-file", file.toString());
        });
        return settings;
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void passwordChangesOnTheServerAndLaterInTheFile_allPartsRecover(Database kind) throws Exception {
        String url = kind.createUrl();
        try (Handle administrator = Jdbi.open(url)) {
            Account account = new Account(administrator, kind == Database.POSTGRESQL, user);
            account.create("first");
            String withoutAccount = url.replaceFirst("user=[^&]*&(password=[^&]*&)?", "");
            try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings(withoutAccount)));
                    Hold held = kit.locks().mutex("held").acquire(MAX_WAIT)) {
                useAllParts(kit, administrator);

                account.changePassword("second");
                account.endSessions();
                assertThatThrownBy(() -> {
                            for (int id = 0; id < 10; id++) { // more than are fetched ahead
                                kit.ids("segment").next();
                            }
                        })
                        .isInstanceOf(CoordException.class);
                Files.writeString(file, "second\n");

                useAllParts(kit, administrator);
                held.check();
            }
        }
    }

    private void useAllParts(Coordkit kit, Handle administrator) throws Exception {
        Hold first = kit.locks().mutex("job").acquire(MAX_WAIT);
        CompletableFuture<Hold> next =
                kit.locks().mutex("job").withLease(MAX_WAIT).acquireAsync(MAX_WAIT);
        first.close();
        next.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).close();

        for (String tag : List.of("segment", onRedis)) {
            for (int id = 0; id < 10; id++) { // more than are fetched ahead
                eventually("an id of " + tag, () -> kit.ids(tag).next() > 0);
            }
        }
        String reservation = "SELECT MAX(reserved_until) FROM coordkit_worker_lease";
        long reserved = administrator.select(reservation).mapTo(Long.class).one();
        eventually(
                "a renewal of the worker number",
                () -> administrator.select(reservation).mapTo(Long.class).one() > reserved);
        eventually("a Snowflake id", () -> kit.ids("snowflake").next() > 0);
        eventually("a commit", () -> commits(kit));
    }

    private static boolean commits(Coordkit kit) throws InterruptedException {
        return kit.twoPhase().begin(UUID.randomUUID().toString()).run(tx -> {
                    try (Statement statement = tx.connection("shop").createStatement()) {
                        return statement.executeUpdate("INSERT INTO sale VALUES (1)");
                    }
                })
                instanceof Outcome.Committed;
    }

    private static void eventually(String what, Callable<Boolean> works) {
        Patiently.await(what, MAX_WAIT, () -> {
            try {
                return works.call();
            } catch (CoordException notYet) {
                return false;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @Test
    void passwordInTheUrlBesideTheFile_isRefused() {
        for (String url : List.of(
                "jdbc:postgresql://localhost/shop?password=hidden",
                "jdbc:mysql://app:hidden@localhost/shop",
                "jdbc:h2:mem:shop;PASSWORD=hidden")) {
            CoordkitConfig config = CoordkitConfig.fromMap(
                    Map.of("coordkit.locks.uri", url, "coordkit.locks.password-file", file.toString()));
            assertThatThrownBy(() -> Coordkit.open(config).close())
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("coordkit.locks.password-file", "also contains a password")
                    .hasMessageNotContaining("hidden");
        }
    }

    private record Account(Handle administrator, boolean isOnPostgreSql, String user) {
        void create(String password) {
            administrator.execute("CREATE USER " + user + identifiedBy(password));
            administrator.execute("CREATE TABLE sale (quantity INT)");
            administrator.execute("GRANT ALL ON " + (isOnPostgreSql ? "SCHEMA public" : "*") + " TO " + user);
            administrator.execute("GRANT ALL ON sale TO " + user);
        }

        void changePassword(String password) {
            administrator.execute("ALTER USER " + user + identifiedBy(password));
        }

        private String identifiedBy(String password) {
            return (isOnPostgreSql ? " PASSWORD '" : " IDENTIFIED BY '") + password + "'";
        }

        void endSessions() {
            administrator.execute(
                    isOnPostgreSql
                            ? "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '" + user + "'"
                            : "KILL USER " + user);
        }
    }
}
