package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens if a command cannot use {@code --uri}. */
class UriOptionTest {
    @ParameterizedTest
    @ValueSource(strings = {"postgres://u:s3cret@db/shop", "mysql://db/shop", "u:s3cret@db:5432", "/var/lib/log"})
    void addressInAnotherForm_neverFallsBackToTheSettings(String uri) {
        Ctl run = Ctl.with(Map.of("coordkit.tcc.log", "jdbc:h2:mem:other"), "txn", "ls", "--uri", uri);

        assertThat(run.expect(ExitCode.CALLED_WRONGLY).err())
                .contains("--uri", "jdbc:postgresql://")
                .doesNotContain("s3cret");
    }

    @Test
    void inDoubt_asksForTheDatabases() {
        Ctl run = Ctl.run("in-doubt", "--uri", "jdbc:h2:mem:log").expect(ExitCode.CALLED_WRONGLY);

        assertThat(run.err())
                .contains("coordkit.two-phase.databases", "--config")
                .doesNotContain("with --uri");
    }
}
