package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.internal.PastedPasswords;
import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("extended")
class SettingsCommandTest {
    private static final PastedPasswords PASSWORDS = new PastedPasswords();

    @ParameterizedTest
    @MethodSource("io.coordkit.testkit.internal.PastedPasswords#forms")
    void passwordInAnAddress_isNotShown(String form, @TempDir Path empty) {
        PASSWORDS.assertHidden(form, empty, settings -> {
            Ctl run = Ctl.with(settings, "settings");
            assertThat(run.out()).contains(settings.keySet());
            return run.toString();
        });
    }

    @Test
    void stores_areThoseOfTheApplication_beforeAndAfterItsStart(@TempDir Path folder) throws Exception {
        ScratchDatabase database = ScratchDatabase.on(Servers.shared().postgreSql());
        Path file =
                Files.writeString(folder.resolve("application.properties"), """
                spring.datasource.url=DATABASE
                spring.datasource.hikari.data-source-properties.currentSchema=SCHEMA
                coordkit.key-prefix=SCHEMA
                coordkit.locks.uri=app:database
                coordkit.ids.order.type=segment
                coordkit.ids.order.store=REDIS
                coordkit.ids.order.floor=app:database
                coordkit.ids.event.type=snowflake
                coordkit.ids.event.worker-store=app:database
                coordkit.tcc.log=app:database
                coordkit.sagas.database=app:database
                coordkit.outbox.database=app:database
                """.replace("DATABASE", database.adminUrl())
                        .replace("SCHEMA", database.name())
                        .replace("REDIS", Servers.shared().redis().uri()));
        Properties settings = new Properties();
        try (var text = Files.newBufferedReader(file)) {
            settings.load(text);
        }
        List<String> before = stores(file);
        assertThat(database.tables()).isEmpty();

        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database.adminUrl());
            pool.addDataSourceProperty("currentSchema", database.name());
            try (Coordkit kit =
                    Coordkit.open(CoordkitConfig.fromProperties(settings).withClients(Map.of("database", pool)))) {
                List<String> logged =
                        kit.openStores().stream().map(use -> "Store of " + use).toList();

                assertThat(logged)
                        .hasSize(7)
                        .anyMatch(line -> line.endsWith("table " + database.name() + ".coordkit_lock"))
                        .anyMatch(line -> line.endsWith("key prefix " + database.name()))
                        .containsExactlyInAnyOrderElementsOf(before)
                        .containsExactlyInAnyOrderElementsOf(stores(file));
                try (var hold = kit.locks().mutex("job").tryAcquire().orElseThrow()) {
                    Ctl.run("-c", file.toString(), "lock", "run", "job", "--", "true")
                            .expect(ExitCode.BUSY);
                    assertThat(hold.isHeld()).isTrue();
                }
            }
        }
    }

    private static List<String> stores(Path file) {
        return Ctl.run("settings", "-c", file.toString())
                .expect(ExitCode.DONE)
                .out()
                .lines()
                .filter(line -> line.startsWith("Store of"))
                .toList();
    }

    @Test
    void values_haveTheirOrigins_andNoSecrets(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("shop.yml"), """
                spring.data.redis: {host: "${CACHE}", password: s3cret}
                coordkit:
                  locks: {uri: "app:redis", ttl: 5s, pasword: s3cret}
                  http.secret: s3cret
                  ids.a: {type: snowflake, worker-store: "etcd://u:it's s3cret@e"}
                  tcc: {log: "file:/log", name: "${POD}", participants.bank: "https://bank/?api_key=s3cret"}
                """);
        Map<String, String> variables = Map.of(
                "COORDCTL_CONFIG", file.toString(),
                "CACHE", "cache",
                "COORDKIT_LOCKS_TTL", "9s",
                "SPRING_APPLICATION_JSON", "{\"coordkit.key-prefix\": \"shop\"}");

        String table = Ctl.run(variables, "settings").expect(ExitCode.DONE).out();
        String json = Ctl.run(variables, "settings", "-o", "json")
                .expect(ExitCode.DONE)
                .out();

        assertThat(table)
                .containsPattern("coordkit.key-prefix +shop +SPRING_APPLICATION_JSON")
                .containsPattern("coordkit.locks.ttl +9s +variable")
                .containsPattern("coordkit.tcc.name +\\(unknown\\)")
                .containsPattern("spring.data.redis.host +cache +\\S+shop.yml, CACHE from variable")
                .contains("https://bank/?api_key=***", "Store of locks: redis://cache:6379/0, key prefix shop");
        assertThat(json).contains("{\"part\":\"locks\",\"address\":\"redis://cache:6379/0\"");
        assertThat(table + json).doesNotContain("s3cret");
    }

    @Test
    void unknownStore_isRefusedAfterTheValues() {
        Ctl run = Ctl.with(Map.of("coordkit.locks.uri", "app:ownPool"), "settings")
                .expect(ExitCode.CALLED_WRONGLY);

        assertThat(run.out()).containsPattern("app:ownPool +command line").doesNotContain("Store of");
        assertThat(run.err()).contains("COORDKIT_LOCKS_URI");
    }
}
