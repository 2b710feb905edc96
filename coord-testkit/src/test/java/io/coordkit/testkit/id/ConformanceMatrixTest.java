package io.coordkit.testkit.id;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.ConformanceMatrix;
import io.coordkit.testkit.ContractRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConformanceMatrixTest {
    private static final Path CONTRACT = Path.of("../docs/contributors/contract.md");
    private static IdFault fault = IdFault.NONE;
    private static IdOrder order = IdOrder.STRICT;

    @TempDir
    private Path facts;

    @Test
    void aBackendWithoutFaultPassesAllRules() throws Exception {
        run(IdFault.NONE, IdOrder.STRICT);

        ConformanceMatrix matrix = ConformanceMatrix.read(facts, CONTRACT);
        assertThat(matrix.faults()).isEmpty();
        assertThat(matrix.markdown()).contains("### IdGeneratorContract").contains("| I1 | pass |");
    }

    @Test
    void aBrokenBackendFailsItsRule_andNoOther() throws Exception {
        run(IdFault.I7_FORGETS_ITS_TAG, IdOrder.STRICT);

        ConformanceMatrix matrix = ConformanceMatrix.read(facts, CONTRACT);
        assertThat(matrix.faults()).singleElement().asString().startsWith("I7 on Conformance Matrix Broken: failed");
        assertThat(matrix.markdown()).containsOnlyOnce("**failed**").contains("| I7 | **failed** |");
    }

    @Test
    void aMissingGuaranteeIsNamed_andIsNoFault() throws Exception {
        run(IdFault.NONE, IdOrder.IN_EACH_THREAD);

        ConformanceMatrix matrix = ConformanceMatrix.read(facts, CONTRACT);
        assertThat(matrix.faults()).isEmpty();
        assertThat(matrix.markdown())
                .contains("| I4 | not promised: `STRICT` |")
                .contains("| I3 | pass |");
    }

    @Test
    void aColumn_isNamedAfterTheServerThatRan() throws Exception {
        Files.write(
                facts.resolve("1.tsv"),
                List.of(
                        "class\tIdGeneratorContract\tMySQL Redis",
                        "stand-in\tIdGeneratorContract\tMySQL Redis\tMariaDB Redis",
                        "rule\tIdGeneratorContract\tMySQL Redis\tI1\tpassed\t",
                        "class\tIdGeneratorContract\tMySQL Redis Cluster"));

        assertThat(ConformanceMatrix.read(facts, CONTRACT).markdown())
                .contains("| Rule | MariaDB Redis | MySQL Redis Cluster |", "| I1 | pass | **not run** |");
    }

    @Test
    void aRuleThatWasSkippedOrDidNotRun_isAFault() throws Exception {
        Files.write(
                facts.resolve("1.tsv"),
                List.of(
                        "class\tIdGeneratorContract\tRedis",
                        "rule\tIdGeneratorContract\tRedis\tI1\tskipped\tno store of its own",
                        "server\tRedis\t8.0.2\tthe image redis:8.0 (a stand-in from Debian trixie)"));

        ConformanceMatrix matrix = ConformanceMatrix.read(facts, CONTRACT);
        assertThat(matrix.faults())
                .contains("I1 on Redis: skipped: no store of its own", "I2 on Redis: not run")
                .hasSize(11);
        assertThat(matrix.markdown())
                .contains("| Redis | 8.0.2 | the image redis:8.0 (a stand-in from Debian trixie) |")
                .contains("| I2 | **not run** |");
    }

    @Test
    void aMissingOrNewColumn_isAFault() throws Exception {
        run(IdFault.NONE, IdOrder.STRICT);
        ConformanceMatrix matrix = ConformanceMatrix.read(facts, CONTRACT);
        Path earlier = facts.resolve("earlier.md");

        Files.writeString(earlier, "# Any\n\n## Today\n\n" + matrix.markdown());
        matrix.expectColumnsOf(earlier);
        assertThat(matrix.faults()).isEmpty();

        Files.writeString(earlier, matrix.markdown().replaceFirst("[|] Rule [|] ", "| Rule | Gone | "));
        matrix.expectColumnsOf(earlier);
        assertThat(matrix.faults()).singleElement().asString().startsWith("IdGeneratorContract on Gone: not run");

        Files.writeString(earlier, "# Any\n");
        matrix.expectColumnsOf(earlier);
        assertThat(matrix.faults()).hasSize(2).last().asString().contains("has run, but", "does not show it");
    }

    @Test
    void aRunWithoutContracts_isAFault() throws Exception {
        assertThat(ConformanceMatrix.read(facts, CONTRACT).faults()).containsExactly("No contract has run");
    }

    private void run(IdFault planted, IdOrder promised) {
        fault = planted;
        order = promised;
        Optional<String> before = Optional.ofNullable(System.setProperty(Conformance.PROPERTY, facts.toString()));
        try {
            ContractRun.brokenRules(Broken.class);
        } finally {
            before.ifPresentOrElse(
                    value -> System.setProperty(Conformance.PROPERTY, value),
                    () -> System.clearProperty(Conformance.PROPERTY));
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends IdGeneratorContract {
        @Override
        protected IdGenerator open(String tag) {
            return new CountingGenerator(tag, fault);
        }

        @Override
        protected IdOrder order() {
            return order;
        }
    }
}
