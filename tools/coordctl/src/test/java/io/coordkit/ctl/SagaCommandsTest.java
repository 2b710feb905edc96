package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.saga.SagaState;
import io.coordkit.testkit.server.Servers;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class SagaCommandsTest {
    private static List<String> ids(SagaShop shop, String options) {
        return TxnShop.values(
                shop.ctl(("saga ls -o json " + options).split(" ", 0)).expect(ExitCode.DONE), "id");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void stuckSagas_areShownAndResolved(TxnShop.Store store) {
        try (SagaShop shop = new SagaShop(store.create())) {
            shop.stuck(shop.checkout, "a", "ship");
            shop.stuck(shop.checkout, "b", "ship");
            shop.stuck(shop.checkout, "c'", "pay");

            assertThat(shop.ctl("saga", "show", "c'").expect(ExitCode.DONE).out())
                    .contains("no answer from db://", "coordctl saga retry 'c'\\'''")
                    .containsPattern("reserve +done +local")
                    .doesNotContain("hush", TxnShop.PAYLOAD);
            assertThat(shop.ctl("saga", "versions", "-o", "json").out())
                    .contains("\"name\":\"checkout\",\"version\":1,\"open\":3,\"needing attention\":3");

            assertThat(shop.ctl("saga", "cancel", "a", "--reason=x")
                            .expect(ExitCode.FAILED)
                            .err())
                    .contains("cannot be undone");
            shop.ctl("saga", "abandon", "a", "--reason=x", "--if-revision=old").expect(ExitCode.BUSY);
            String revision = TxnShop.values(shop.ctl("saga", "show", "a", "-o", "json"), "revision")
                    .get(0);
            shop.ctl("saga", "abandon", "a", "--reason=by hand", "--operator=ada", "--if-revision", revision)
                    .expect(ExitCode.DONE);
            shop.ctl("saga", "cancel", "c'", "--reason=unwanted").expect(ExitCode.DONE);
            shop.awaitState("c'", SagaState.COMPENSATED);
            assertThat(shop.ctl("saga", "show", "a").out()).containsPattern("abandon +ada +by hand");

            assertThat(ids(shop, "")).containsExactly("a", "b", "c'");
            assertThat(ids(shop, "--limit=2")).containsExactly("a", "b");
            assertThat(ids(shop, "--state=attention --name=checkout")).containsExactly("b");
            assertThat(ids(shop, "--state=ABANDONED")).containsExactly("a");
            assertThat(List.of("--name=refund", "--older-than=1d", "--participant=bank"))
                    .allSatisfy(filter -> assertThat(ids(shop, filter)).isEmpty());

            shop.down.clear();
            assertThat(shop.ctl("saga", "retry", "--name=refund")
                            .expect(ExitCode.DONE)
                            .out())
                    .isEmpty();
            assertThat(shop.ctl("saga", "retry", "a", "none", "b")
                            .expect(ExitCode.NOT_FOUND)
                            .err())
                    .contains("'a' is abandoned", "'none' is not stored");
            shop.awaitState("b", SagaState.COMPLETED);
            assertThat(shop.done).contains("ship b", "undo reserve c'").doesNotContain("ship a", "undo reserve a");
        }
    }

    @Test
    void callThatMayHaveTakenEffect_isRepeatedOnlyAfterACheck() {
        try (SagaShop shop = new SagaShop(TxnShop.Store.POSTGRESQL.create(), Map.of())) {
            shop.stuck(shop.refund, "r", "bank");

            assertThat(shop.ctl("saga", "retry", "--name=refund")
                            .expect(ExitCode.FAILED)
                            .err())
                    .contains("check and settle its call", "coordctl saga show r");
            shop.ctl("saga", "retry", "r").expect(ExitCode.FAILED);
            assertThat(ids(shop, "--state=attention")).containsExactly("r");

            assertThat(shop.ctl("saga", "retry", "r", "--checked", "--reason=not paid")
                            .expect(ExitCode.DONE)
                            .out())
                    .contains("is retried");
        }
    }

    @Test
    void applicationsConsole_hasSagasAndMessages() throws Exception {
        try (SagaShop shop = new SagaShop(TxnShop.Store.POSTGRESQL.create())) {
            shop.stuck(shop.checkout, "a", "pay");
            shop.stuck(shop.checkout, "b", "pay");
            String message = shop.blocked("k", "hello");

            List<Section> sections = LiveSections.of(LiveParts.of(shop.kit));

            assertThat(sections).map(Section::name).containsExactly("sagas", "saga-versions", "messages", "backlog");
            Section sagas = sections.get(0);
            assertThat(sagas.attention().count()).isEqualTo(2);
            assertThat(shop.ctl("saga", "ls").out()).contains("failed").doesNotContain("running", "stopped");
            assertThat(shop.ctl("saga", "ls", "--output=json").out()).contains("\"state\":\"running\"");
            assertThat(sections.get(2).attention().groups())
                    .map(AttentionSummary.Group::example)
                    .containsExactly(message);
            String next = sagas.list(new SectionQuery(Map.of(), "", 1)).next();
            assertThat(sagas.list(new SectionQuery(Map.of(), next, 1)).rows())
                    .map(SectionRow::key)
                    .containsExactly("b");
            assertThat(sagas.list(new SectionQuery(Map.of("id", "b"), "", 5)).rows())
                    .map(SectionRow::key)
                    .containsExactly("b");
            assertThat(sagas.list(new SectionQuery(Map.of("id", "b", "state", "completed"), "", 5))
                            .rows())
                    .isEmpty();
        }
    }

    /** The application is down, and its database is embedded. */
    @Test
    void coordctl_runsNoSagaAndDeliversNoMessage(@TempDir Path folder) throws SQLException {
        String url = "jdbc:h2:" + folder.resolve("shop") + ";WRITE_DELAY=0";
        String message;
        try (SagaShop shop = new SagaShop(url)) {
            shop.stuck(shop.checkout, "a", "pay");
            message = shop.blocked("k", "hello");
        }

        Ctl.run("saga", "retry", "a", "--uri", url).expect(ExitCode.DONE);
        Ctl.run("message", "retry", message, "--uri", url).expect(ExitCode.DONE);

        assertThat(Ctl.run("saga", "versions", "--uri", url).out())
                .contains("No running process has registered version 1");
        assertThat(Ctl.run("saga", "retry", "a", "--uri", url)
                        .expect(ExitCode.FAILED)
                        .err())
                .contains("needs no retry");
        try (SagaShop shop = new SagaShop(url)) {
            shop.awaitState("a", SagaState.COMPLETED);
            shop.awaitDelivery("hello");
        }
    }

    @Test
    void reading_createsNothing_andNeedsNoRightToWrite(@TempDir Path folder) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(Servers.shared().postgreSql());
        String schema = "--set=coordkit.schema=" + database.name();
        for (String command : List.of("saga", "message")) {
            assertThat(Ctl.run(command, "ls", schema, "--uri", database.adminUrl())
                            .expect(ExitCode.CALLED_WRONGLY)
                            .err())
                    .contains("does not exist");
            Ctl.run(command, "ls", "--uri", "jdbc:h2:" + folder.resolve("none")).expect(ExitCode.CALLED_WRONGLY);
        }
        assertThat(database.tables()).isEmpty();
        assertThat(folder).isEmptyDirectory();

        database.withTables("--part=sagas,outbox")
                .run(
                        "REVOKE INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA @ FROM @",
                        "ALTER ROLE @ SET synchronous_commit = off");
        for (String command : List.of("saga ls", "saga versions", "message ls", "message backlog")) {
            Map<String, String> variables = Map.of(
                    "COORDKIT_SCHEMA",
                    database.name(),
                    "COORDKIT_SAGAS_DATABASE",
                    "app:database",
                    "COORDKIT_OUTBOX_DATABASE",
                    "app:database",
                    "SPRING_DATASOURCE_URL",
                    database.url());
            assertThat(Ctl.run(variables, command.split(" ", 0))
                            .expect(ExitCode.DONE)
                            .err())
                    .contains("none found");
        }
    }

    @Test
    void doctor_checksThePoolOfSagas_andTheGuardOfTheirParticipants() throws SQLException {
        ScratchDatabase database =
                ScratchDatabase.on(Servers.shared().postgreSql()).withTables("--part=sagas");

        DoctorRun.of(Map.of(
                        "spring.datasource.url", database.url(),
                        "spring.datasource.hikari.maximum-pool-size", "8",
                        "coordkit.schema", database.name(),
                        "coordkit.sagas.database", "app:database",
                        "coordkit.sagas.threads", "8",
                        "coordkit.participants.threads", "2"))
                .exits(ExitCode.DONE)
                .has("warning", "threads", "coordkit.sagas.threads")
                .has("ok", "coordkit_saga_guard");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            saga ls                                         | --config
            saga ls --uri redis://u:s3cret@localhost        | must be a JDBC URL
            saga ls --uri jdbc:h2:mem: --state odd          | one of attention
            saga retry                                      | either ids
            saga retry a --name b                           | either ids
            saga retry a --checked                          | --reason
            saga retry --name a --checked --reason b        | exactly one id
            saga settle a --reason b                        | either --took-effect
            saga settle a --reason b --no-effect            | --if-revision
            saga settle a --reason b --no-effect --result c | has a result
            saga settle a --reason b --took-effect --result-file none | cannot be read
            saga abandon a                                  | --reason
            saga cancel a --uri jdbc:h2:mem: --reason=      | 1 to 300
            message retry                                   | either ids
            message skip a                                  | --reason
            """)
    void wrongCall_saysWhatToDo(String arguments, String expected) {
        assertThat(Ctl.run(arguments.split(" ", -1))
                        .expect(ExitCode.CALLED_WRONGLY)
                        .err())
                .contains(expected)
                .doesNotContain("s3cret");
    }
}
