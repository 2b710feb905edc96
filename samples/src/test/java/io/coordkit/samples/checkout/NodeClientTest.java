package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client checks its arguments before it loads its libraries, so this test needs no {@code npm install}. */
@Tag("slow")
@Tag("extended")
class NodeClientTest {
    @ParameterizedTest
    @CsvSource({"1.5, whole number", "2x, whole number", "18446744073709551617, whole number", "1 SKU-002 3, Usage"})
    void argumentsThatWouldBeCutOff_areRefused(String quantity, String words) throws Exception {
        List<String> command = new ArrayList<>(List.of("node", "clients/node/place-order.js", "N-1", "SKU-001"));
        command.addAll(List.of(quantity.split(" ", -1)));

        Process client = start(command);

        assertThat(new String(client.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains(words);
        assertThat(client.waitFor()).isEqualTo(2);
    }

    private static Process start(List<String> command) {
        try {
            return new ProcessBuilder(command).start();
        } catch (IOException e) {
            return abort("Node.js is missing: " + e.getMessage());
        }
    }
}
