package io.coordkit.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real page, contracts and columns, with results in which every backend has passed every rule. */
class ConformancePageTest {
    private static final Path REPOSITORY = Path.of("..");
    private static final String NEWEST = "conformance";
    private static final String OLDEST = "conformance-oldest";

    @TempDir
    private Path target;

    @BeforeEach
    void passBothRuns() throws IOException {
        Files.copy(REPOSITORY.resolve("coord-testkit/CONFORMANCE.md"), page());
        ContractDocument document = contracts();
        List<String> lines = new ArrayList<>();
        String group = "";
        for (String line : Files.readAllLines(REPOSITORY.resolve("scripts/conformance-columns.txt"))) {
            if (line.startsWith("### ")) {
                group = line.substring("### ".length());
            } else if (line.startsWith("| Rule | ")) {
                for (String backend :
                        line.replaceAll("^[|] Rule [|] | [|]$", "").split(" [|] ", -1)) {
                    for (String rule : document.rules(group)) {
                        lines.add(String.join("\t", "rule", group.split(",", -1)[0], backend, rule, "passed", ""));
                    }
                }
            }
        }
        for (String run : List.of(NEWEST, OLDEST)) {
            Files.write(Files.createDirectory(target.resolve(run)).resolve("1.tsv"), lines);
            Files.createFile(target.resolve(run + ".passed"));
        }
    }

    @Test
    void theTable_countsTheRules_andNamesTheServersAndTheirImages() throws IOException {
        add(NEWEST, "server\tRedis\t8.8.0\tthe image redis:8.8");
        add(OLDEST, "server\tRedis\t6.2.6\tthe image redis:6.2 (a stand-in from conda-forge)");
        add(NEWEST, "server\tJava\t25.0.1+8-LTS\tthis JVM");
        for (String run : List.of(NEWEST, OLDEST)) {
            add(run, "rule\tLockBackendContract\tRedlock Five\tL1\tnot promised\tFAIR");
            add(run, "rule\tLockBackendContract\tRedlock Five\tL2\tnot promised\tFAIR");
        }
        add(OLDEST, "rule\tLockBackendContract\tetcd\tL1\tnot promised\tWAKES_ONE");
        add(OLDEST, "rule\tLockBackendContract\tH2\tL1\tlate\ttimed out");
        int rules = contracts().rules("LockBackendContract").size();

        String page = write();

        assertThat(page)
                .contains("| Locks | Redlock Five | %d | 2 (`FAIR`) | Redis 6.2.6 and 8.8.0 |".formatted(rules - 2))
                .contains("| Locks | etcd | %d; oldest servers: %d | 0; oldest servers: 1 (`WAKES_ONE`) |"
                        .formatted(rules, rules - 1))
                .contains("| Locks | H2, MariaDB, MySQL, ")
                .contains("ran in their official images: Redis 8.8.0.")
                .contains("and not in their official images: Redis 6.2.6.")
                .contains("outside containers: Java 25.0.1.", "after a stall of the machine: 1.")
                .doesNotContainPattern("(?m)^[|] \\w+Contract")
                .startsWith("# Results of the conformance suite");
        assertThat(write()).isEqualTo(page);
    }

    @ParameterizedTest
    @ValueSource(strings = {NEWEST, OLDEST})
    void aRunThatDidNotEndWell_isRejected(String run) throws IOException {
        Files.delete(target.resolve(run + ".passed"));
        assertRejected(run + " is not from a full run that has passed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"failed", "skipped"})
    void aRuleThatDidNotPass_isRejected(String result) throws IOException {
        add(OLDEST, "rule\tLockBackendContract\tetcd\tL1\t" + result + "\tNode.js is missing");
        assertRejected("L1 on etcd: " + result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\tetcd\tL1\t", "\tetcd Cluster\t", "\tOutboxContract\t"})
    void aMissingRuleBackendOrContract_isRejected(String missing) throws IOException {
        Path file = target.resolve(NEWEST).resolve("1.tsv");
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.removeIf(line -> line.contains(missing));
        Files.write(file, lines);
        assertRejected(": not run");
    }

    private void assertRejected(String why) throws IOException {
        String before = Files.readString(page());
        assertThatIllegalStateException().isThrownBy(this::write).withMessageContaining(why);
        assertThat(Files.readString(page())).isEqualTo(before);
    }

    private void add(String run, String line) throws IOException {
        Files.write(target.resolve(run).resolve("1.tsv"), List.of(line), APPEND);
    }

    private String write() throws IOException {
        ConformancePage.write(REPOSITORY, target, page());
        return Files.readString(page());
    }

    private Path page() {
        return target.resolve("page.md");
    }

    private static ContractDocument contracts() throws IOException {
        return ContractDocument.read(REPOSITORY.resolve("docs/contributors/contract.md"));
    }
}
