package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.internal.SettleChoice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The help and the runbook have the words of each {@link SettleChoice}. The console's tests read them in a browser. */
class ChoiceWordsTest {
    @Test
    void runbook_hasExactlyTheChoices() throws IOException {
        List<String> rows = Stream.of(SettleChoice.values())
                .map(each -> "| %s | %s | `%s` | %s. |".formatted(each.call(), each.label(), each.flag(), each.text()))
                .toList();

        assertThat(Files.readAllLines(Path.of("../../docs/production/runbook.md")))
                .filteredOn(line -> line.matches("\\|.*--(took|no)-effect.*"))
                .containsExactlyInAnyOrderElementsOf(rows);
    }

    @ParameterizedTest
    @ValueSource(strings = {"saga", "reservation", "outside"})
    void help_hasTheChoicesOfItsCommand(String command) {
        String help = Ctl.run(command, "settle", "--help").expect(ExitCode.DONE).out();

        assertThat(command.equals("saga") ? SettleChoice.ofSagas() : SettleChoice.ofBranches())
                .allSatisfy(each -> assertThat(help)
                        .containsIgnoringWhitespaces(
                                each.call() + ", " + each.flag() + ": " + each.label() + each.text()));
    }

    @Test
    void everyChoice_belongsToSagasOrToBranches() {
        assertThat(Stream.concat(SettleChoice.ofSagas().stream(), SettleChoice.ofBranches().stream()))
                .containsExactly(SettleChoice.values());
    }
}
