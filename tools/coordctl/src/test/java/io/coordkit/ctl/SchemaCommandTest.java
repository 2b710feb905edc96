package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.H2Databases;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@CoordkitServers
@Tag("extended")
class SchemaCommandTest {
    @Test
    void onPostgreSql_allPartsStartWithoutTheRightToCreate(PostgreSqlServer server) throws Exception {
        allPartsStart(ScratchDatabase.on(server));
    }

    @Test
    void onMariaDb_allPartsStartWithoutTheRightToCreate(MariaDbServer server) throws Exception {
        allPartsStart(ScratchDatabase.on(server));
    }

    @Test
    void onH2_allPartsStartWithoutTheRightToCreate(H2Databases h2) throws Exception {
        ScratchDatabase database = ScratchDatabase.on(h2);
        try {
            allPartsStart(database);
        } finally {
            database.run("SHUTDOWN");
        }
    }

    private static void allPartsStart(ScratchDatabase database) throws Exception {
        database.withTables();
        String url = database.url();
        Map<String, String> settings = new HashMap<>();
        settings.put("coordkit.schema", database.name());
        settings.put("coordkit.locks.uri", url);
        for (String table : List.of("id-generator", "leaf-alloc")) {
            settings.put("coordkit.ids." + table + ".type", "segment");
            settings.put("coordkit.ids." + table + ".store", url);
            settings.put("coordkit.ids." + table + ".table", table);
        }
        settings.put("coordkit.ids.flake.type", "snowflake");
        settings.put("coordkit.ids.flake.worker-store", url);
        settings.put("coordkit.ids.flake.window", "PT1S");
        settings.put("coordkit.tcc.log", url);
        settings.put("coordkit.sagas.database", url);
        settings.put("coordkit.outbox.database", url);
        if (database.kind() != DatabaseKind.H2) { // there, two-phase commit needs an administrator
            settings.put("coordkit.two-phase.log", url);
            settings.put("coordkit.two-phase.one-phase", "true");
            settings.put("coordkit.two-phase.databases.orders.jdbc-url", url);
        }

        DoctorRun.of(settings)
                .exits(ExitCode.DONE)
                .hasNo("unchecked")
                .has("ok", "coordkit_txn_log")
                .has("ok", "coordkit_saga_process")
                .has("ok", "coordkit_inbox")
                .hides(ScratchDatabase.PASSWORD);
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings));
                Hold hold = kit.locks().mutex("a").acquire(Duration.ofMinutes(1))) {
            hold.check();
            assertThat(kit.ids("id-generator").next()).isPositive();
            assertThat(kit.ids("leaf-alloc").next()).isPositive();
        }
        participantsStart(database);
        assertThat(database.tables()).containsExactlyInAnyOrderElementsOf(tablesOfAllModules(database.kind()));
    }

    private static void participantsStart(ScratchDatabase database) {
        DataSource source = new UrlDataSource(database.url());
        ParticipantType<String, Void> type = ParticipantType.of("stock", Codec.text());
        TccSteps<String, Void> local =
                TccSteps.of((step, request) -> null, (step, request, result) -> {}, (step, request, result) -> {});
        GuardedParticipant.on(source, type, local)
                .schema(database.name())
                .asksNobody()
                .open()
                .close();
        GuardedParticipant.outside(source, type, new NoSteps(), KeyGuarantee.repeatsAnswers(Duration.ofDays(1)))
                .schema(database.name())
                .asksNobody()
                .open()
                .close();
        if (database.kind() == DatabaseKind.MYSQL) {
            MysqlXADataSource xa = new MysqlXADataSource();
            xa.setUrl(database.url());
            XaParticipant.on(XaDatabase.of("stock", xa), type, (step, request) -> {})
                    .asks("default", inquiry -> new CompletableFuture<>())
                    .endsAlone(Duration.ofMinutes(1))
                    .open()
                    .close();
        }
    }

    private static final class NoSteps implements OutsideSteps<String, Void> {
        @Override
        public @Nullable Void onTry(OutsideCall call, String request) {
            return null;
        }

        @Override
        public void onConfirm(OutsideCall call, String request, @Nullable Void result) {}

        @Override
        public void onCancel(OutsideCall call, String request, @Nullable Void result) {}
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void noScriptOfAnyModule_isMissing(DatabaseKind kind) throws IOException {
        String printed =
                Ctl.run("schema", "--for", kind.name()).expect(ExitCode.DONE).out();

        assertThat(found(kind, "(?m)^(CREATE (?:TABLE[^;]*?(?=\\n\\))|INDEX[^;]*))"))
                .hasSizeGreaterThan(12)
                .allSatisfy(statement ->
                        assertThat(printed.replaceAll("\\s+", " ")).contains(statement.replaceAll("\\s+", " ")));
    }

    @Test
    void onePart_hasOnlyItsTables_inTheSchema() {
        String printed = Ctl.run("schema", "--part", "log", "--schema", "My \"own\"")
                .expect(ExitCode.DONE)
                .out();

        assertThat(printed.lines().filter(line -> line.startsWith("CREATE")))
                .hasSize(3)
                .allMatch(line -> line.contains(" \"My \"\"own\"\"\".coordkit_txn_"));
        assertThat(Ctl.run("schema", "--part", "locks", "--output", "json").out())
                .startsWith("[{\"part\":\"locks\",\"table\":\"coordkit_lock\",\"sql\":\"--");
    }

    @Test
    void unknownNames_areRefused() {
        Ctl.run("schema", "--for", "oracle").expect(ExitCode.CALLED_WRONGLY);
        Ctl.run("schema", "--part", "queues").expect(ExitCode.CALLED_WRONGLY);
        Ctl.run("schema", "--schema", "a\nb").expect(ExitCode.CALLED_WRONGLY);
    }

    private static List<String> tablesOfAllModules(DatabaseKind kind) throws IOException {
        return found(kind, "CREATE TABLE IF NOT EXISTS (\\w+)");
    }

    private static List<String> found(DatabaseKind kind, String pattern) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path script : scripts(kind)) {
            Pattern.compile(pattern)
                    .matcher(Files.readString(script))
                    .results()
                    .forEach(match -> found.add(match.group(1)));
        }
        return found.stream().distinct().toList();
    }

    /** The scripts that create tables, in the sources of all modules of the library. */
    private static List<Path> scripts(DatabaseKind kind) throws IOException {
        Path root = Path.of("../..");
        List<Path> scripts = new ArrayList<>();
        for (String module : Files.readString(root.resolve("pom.xml")).split("<module>", -1)) {
            Path resources = root.resolve(module.split("<", 2)[0] + "/src/main/resources");
            if (!module.matches("(?s)(samples|examples|benchmarks).*") && Files.isDirectory(resources)) {
                try (Stream<Path> files = Files.walk(resources)) {
                    files.filter(file -> file.toString()
                                    .contains(Path.of("tables", kind.name().toLowerCase(Locale.ROOT), "R__")
                                            .toString()))
                            .forEach(scripts::add);
                }
            }
        }
        return scripts.stream().distinct().toList();
    }
}
