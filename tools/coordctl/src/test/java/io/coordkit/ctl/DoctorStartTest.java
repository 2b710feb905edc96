package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.server.Servers;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** doctor rejects the settings that the application's start rejects, and writes nothing. */
@Tag("extended")
class DoctorStartTest {
    private static Map<String, String> settings(String pairs, String database) {
        Map<String, String> settings = new HashMap<>();
        for (String pair : pairs.strip().split("\\s+", -1)) {
            String[] sides = pair.split("=", 2);
            settings.put(
                    "coordkit." + sides[0],
                    switch (sides[1]) {
                        case "DB" -> database;
                        case "REDIS" -> Servers.shared().redis().uri();
                        default -> sides[1];
                    });
        }
        return settings;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            locks.uri=REDIS locks.ttl=PT0.01S                            | ttl
            locks.uri=DB locks.fair=true                                 | FAIR
            locks.uri=REDIS locks.require=SURVIVES_NODE_LOSS             | SURVIVES_NODE_LOSS
            locks.uri=REDIS locks.max-ttl=PT20S                          | coordkit.locks.max-ttl
            locks.uri=REDIS lock.ttl=PT20S                               | coordkit.lock.ttl
            ids.a.type=segment ids.a.store=DB ids.a.databases=2          | striped
            ids.a.type=snowflake ids.a.worker=1 ids.a.layout=20/10/12    | layout
            ids.a.type=snowflake ids.a.worker-store=DB ids.a.step=1      | coordkit.ids.a.step
            tcc.log=DB tcc.lease=PT0.001S                                | lease
            tcc.log=DB tcc.participants.a=htp://127.0.0.1                | htp
            two-phase.log=DB two-phase.databases.a.jdbc-url=DB two-phase.databases.a.ttl=1 | databases.a.ttl
            sagas.database=DB sagas.threads=0                            | threads
            outbox.database=DB outbox.concurrency=0                      | concurrency
            """)
    void whatTheStartRefuses_isAProblem(String pairs, String word) {
        String database = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        Map<String, String> settings = settings(pairs, database);
        Coordkit.open(CoordkitConfig.fromMap(Map.of("coordkit.locks.uri", database)))
                .close(); // creates it

        DoctorRun.of(settings).exits(ExitCode.FAILED).has("problem", "start", word);

        assertThatThrownBy(() -> Coordkit.open(CoordkitConfig.fromMap(settings)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(word);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rightSettings_pass_andCreateNoTableOrKey(boolean isPostgreSql) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(
                isPostgreSql ? Servers.shared().postgreSql() : Servers.shared().mariaDb());

        DoctorRun run = DoctorRun.of(settings("""
                schema=NAME key-prefix=NAME locks.uri=DB console.enabled=true
                ids.a.type=segment ids.a.store=REDIS ids.a.floor=DB
                ids.b.type=segment ids.b.store=DB ids.b.table=auto-increment
                ids.c.type=snowflake ids.c.worker-store=DB
                ids.d.type=snowflake ids.d.worker-store=REDIS
                ids.e.type=snowflake ids.e.worker=ordinal
                tcc.log=DB tcc.participants.a=http://127.0.0.1:1/a tcc.participants.b=grpc://127.0.0.1:1
                two-phase.log=DB two-phase.databases.a.jdbc-url=DB
                sagas.database=DB sagas.participants.a=app:bean sagas.endpoints.secret=${OF_THE_APPLICATION}
                outbox.database=DB
                """.replace("NAME", database.name()), database.adminUrl()));

        run.has(
                "ok",
                "start",
                "[\"all\",\"locks\",\"ids.a\",\"ids.b\",\"ids.c\",\"ids.d\",\"ids.e\",\"tcc\",\"two-phase\",\"sagas\",\"outbox\"]");
        assertThat(database.tables()).isEmpty();
        Config config = new Config();
        config.useSingleServer().setAddress(Servers.shared().redis().uri());
        RedissonClient redis = Redisson.create(config);
        try {
            assertThat(redis.getKeys().getKeys()).noneMatch(key -> key.contains(database.name()));
        } finally {
            redis.shutdown();
        }
    }

    @Test
    void files_areNotCreated(@TempDir Path folder) {
        URI log = folder.resolve("log").toUri();

        DoctorRun.of(settings(
                        "locks.uri=memory:doctor locks.era-file=" + folder.resolve("era") + " tcc.log=" + log, ""))
                .has("ok", "start", "\"locks\",\"tcc\"");

        assertThat(folder).isEmptyDirectory();
    }
}
