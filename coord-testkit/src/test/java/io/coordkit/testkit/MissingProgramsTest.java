package io.coordkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rules that need a program which the machine lacks are reported as not run. They hide no other fault. */
class MissingProgramsTest {
    private static final String PASSED = "rule\tSurroundingsContract\tLock\tS1\tpassed\t";
    private static final String NO_PROGRAM = "rule\tSurroundingsContract\tLock\tS2\tskipped\tno pgbouncer";
    private static final String NO_SERVER = "skipped\tSurroundingsContract\tLog\tno MySQL";

    @TempDir
    private Path results;

    @Test
    void aSkippedRuleOrClass_isNotRun() throws IOException {
        ConformanceMatrix matrix = read(PASSED, NO_PROGRAM, PASSED.replace("S1", "S3"), NO_SERVER);

        assertThat(matrix.faults()).isEmpty();
        assertThat(matrix.markdown()).contains("| S1 | pass | **not run** |", "| S2 | **not run** | **not run** |");
        assertThat(matrix.totals())
                .containsExactly(
                        "NOT RUN: 3 of the rules: no MySQL",
                        "NOT RUN: 1 of the rules: no pgbouncer",
                        "Rules: 2 passed, 0 not promised, 4 not run. Failures: 0");
    }

    @Test
    void aFailure_orAnotherReasonToSkip_staysAFault() throws IOException {
        ConformanceMatrix matrix = read(
                PASSED,
                NO_PROGRAM,
                NO_PROGRAM.replace("skipped", "failed"),
                "rule\tSurroundingsContract\tLock\tS3\tskipped\tdisabled");

        assertThat(matrix.faults())
                .containsExactly("S2 on Lock: failed: no pgbouncer", "S3 on Lock: skipped: disabled");
    }

    @Test
    void aRunInWhichNoRuleCouldRun_isAFault() throws IOException {
        assertThat(read(NO_SERVER).faults()).containsExactly("No contract has run");
    }

    private ConformanceMatrix read(String... lines) throws IOException {
        Files.write(results.resolve("1.tsv"), List.of(lines));
        return ConformanceMatrix.read(
                results, Path.of("../docs/contributors/contract.md"), reason -> reason.startsWith("no "));
    }
}
