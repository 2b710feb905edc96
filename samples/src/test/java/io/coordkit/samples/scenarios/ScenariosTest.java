package io.coordkit.samples.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.checkout.CheckoutMain;
import io.coordkit.samples.config.Program;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

@Timeout(600)
@Tag("slow")
@Tag("extended")
class ScenariosTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

    private String printed() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @FieldSource("io.coordkit.samples.scenarios.Scenarios#ALL")
    void everyScenario_endsAsPromised(Scenario scenario) throws Exception {
        int exit = ScenarioCommand.run(List.of(scenario), out);

        assertThat(exit).as(printed()).isZero();
        assertThat(printed())
                .startsWith(scenario.name() + ": " + scenario.proves())
                .contains("Correct: ", "Ledger: ");
    }

    @Test
    void flashSaleWithoutLocks_isReportedAsWrong() throws Exception {
        int exit = ScenarioCommand.run(List.of(new FlashSale(false)), out);

        assertThat(printed())
                .contains("WRONG: with the lock, exactly 100 units are sold")
                .endsWith("Not as promised: flash-sale" + System.lineSeparator());
        assertThat(exit).isEqualTo(1);
    }

    @Test
    void refusedParcel_isUndoneInReverseOrder() throws Exception {
        int exit = ScenarioCommand.run(List.of(new ParcelRefused()), out);

        assertThat(exit).as(printed()).isZero();
        assertThat(printed().lines().map(String::strip).distinct())
                .filteredOn(line -> line.startsWith("order-2"))
                .containsExactly(
                        "order-2 takes 3 from the stock",
                        "order-2 takes 30 from the money",
                        "order-2 gives 30 back to the money",
                        "order-2 gives 3 back to the stock",
                        "order-2 for 3 units: COMPENSATED, because: the parcel is too heavy");
    }

    @Test
    void thePage_listsEveryScenario() throws Exception {
        assertThat(Files.readAllLines(Path.of("scenarios.md")))
                .filteredOn(line -> line.startsWith("| `"))
                .containsExactlyElementsOf(Scenarios.ALL.stream()
                        .map(scenario -> "| `" + scenario.name() + "` | " + scenario.proves() + " |")
                        .toList());
    }

    @Test
    void theCommand_isPartOfTheCheckout() {
        assertThat(Program.run(new CheckoutMain(), "scenario")).isZero();
        assertThat(Program.run(new CheckoutMain(), "scenario", "--list")).isZero();
        assertThat(Program.run(new CheckoutMain(), "scenario", "cancel-before-try"))
                .isZero();
        assertThat(Program.run(new CheckoutMain(), "scenario", "unknown")).isEqualTo(Program.REFUSED);
    }
}
