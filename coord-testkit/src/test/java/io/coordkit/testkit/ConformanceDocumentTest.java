package io.coordkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A full run of scripts/conformance expects backends for each contract. Otherwise it would not miss a whole contract. */
class ConformanceDocumentTest {
    static List<String> groups() throws Exception {
        return List.copyOf(ContractDocument.read(Path.of("../docs/contributors/contract.md"))
                .groups());
    }

    @ParameterizedTest
    @MethodSource("groups")
    void everyContract_hasItsColumns(String group) throws Exception {
        assertThat(Files.readString(Path.of("../scripts/conformance-columns.txt")))
                .contains("\n### " + group + "\n| Rule | ");
    }
}
