package io.coordkit.samples.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallFailureTest {
    @Test
    void tableInTheDocuments_hasEachFailure() throws IOException {
        assertThat(Files.readAllLines(Path.of("grpc.md")).stream()
                        .filter(line -> line.matches("\\| .* \\| [A-Z_]+ \\| \\d+ \\| (yes|no) \\|"))
                        .map(line -> line.replaceFirst("\\| .*? \\| ", "")))
                .containsExactlyElementsOf(Stream.of(CallFailure.values())
                        .map(failure -> failure.code() + " | " + failure.httpStatus() + " | "
                                + (failure.isRepeatable() ? "yes" : "no") + " |")
                        .toList());
    }

    @Test
    void statusThatTheServicesDoNotUse_isADefect() {
        assertThat(CallFailure.of(Status.NOT_FOUND)).isEqualTo(CallFailure.NOT_FOUND);
        assertThat(CallFailure.of(Status.DATA_LOSS)).isEqualTo(CallFailure.DEFECT);
    }
}
