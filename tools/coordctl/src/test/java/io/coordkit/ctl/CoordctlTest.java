package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What all commands have in common. */
@Tag("extended")
class CoordctlTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lock                                         | Usage: coordctl lock
            lokc                                         | Did you mean lock
            lock run x --wait 30 -- true                 | such as 500ms
            lock run x -- true                           | --config
            lock run x --config none.yml -- true         | none.yml does not exist
            lock run \uFFFD -- true                      | LC_ALL
            settings --password s3cret                   | --password
            settings --set a.password s3cret             | --help
            settings --config redis://:s3cret@host      | expected a file
            lock redis://u:s3cret@host                   | redis://***@host
            lock run x --uri odd://u:s3cret@host -- true | odd
            """)
    void wrongCall_saysWhatToDo_withoutSecretsOrStackTraces(String arguments, String expected) {
        Ctl run = Ctl.run(arguments.split(" ", -1)).expect(ExitCode.CALLED_WRONGLY);

        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains(expected).doesNotContain("s3cret", " at io.coordkit");
    }

    @Test
    void storeThatDoesNotAnswer_hasItsExitCode() {
        String uri = "jdbc:postgresql://127.0.0.1:" + FreePort.find() + "/x?password=s3cret";

        Ctl run = Ctl.run("-v", "lock", "run", "x", "--uri", uri, "--", "true").expect(ExitCode.UNREACHABLE);

        assertThat(run.err()).contains(" at io.coordkit").doesNotContain("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock ls", "lock run x -- true", "id workers --tag a"})
    void wrongPasswordForRedis_isAWrongSetting(String arguments) {
        String uri = "redis://nobody:s3cret@" + Servers.shared().redis().address();

        Ctl run = Ctl.run(Map.of("COORDCTL_URI", uri), arguments.split(" ", -1)).expect(ExitCode.CALLED_WRONGLY);

        assertThat(run.err()).contains("WRONGPASS").doesNotContain("s3cret");
    }

    /** PostgreSQL's driver rejects this port, and uses the JDK's log. */
    @Test
    void logsOfDrivers_containNoSecret(@TempDir Path folder) throws IOException {
        Map<String, String> variables = Map.of("COORDCTL_URI", "jdbc:postgresql://127.0.0.1:99999/a?password=s3cret");
        try (CtlProcess process = CtlProcess.start(folder, variables, "lock", "run", "x", "-v", "--", "true")) {
            assertThat(process.awaitEnd().err())
                    .contains("WARNING org.postgresql")
                    .doesNotContain("s3cret");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "lock ru, run",
        "txn ls -o j, json",
        "schema --for p, postgresql",
        "txn ls --state at, attention",
        "saga ls --state r, running",
        "message ls --state s, skipped",
        "txn show --log tw, two-phase"
    })
    void completion_offersCommandsAndValuesInBash(String typed, String offered, @TempDir Path folder)
            throws IOException {
        Files.writeString(folder.resolve("script"), Ctl.run("completion").out());
        String complete = "source ./script; COMP_LINE='coordctl " + typed + "'; COMP_WORDS=($COMP_LINE);"
                + " COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _complete_coordctl; echo \"${COMPREPLY[@]}\"";
        try (CtlProcess bash = CtlProcess.start(List.of("bash", "-c", complete), folder, Map.of())) {
            assertThat(bash.awaitEnd().out()).isEqualTo(offered + "\n");
        }
    }

    @Test
    void completion_changesNoOptionOfZsh() {
        assertThat(Ctl.run("completion").out().lines())
                .filteredOn(line -> line.strip().startsWith("setopt"))
                .isEmpty();
    }
}
