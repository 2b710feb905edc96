package io.coordkit.product.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A running {@link ShopProcess}, as the test sees it. Its output stays in {@code target}. */
final class Instance {
    final ChildJvm process;
    private final Path output;
    private int linesRead;

    Instance(String name, String... arguments) {
        output = Path.of("target", name + ".log");
        process = ChildJvm.startOn(System.getProperty("java.class.path"), ShopProcess.class, output, arguments);
    }

    /** Returns the complete lines that the process has printed since the last call. */
    List<String> newLines() {
        try {
            String text = Files.readString(output);
            List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .skip(linesRead)
                    .toList();
            linesRead += lines.size();
            assertThat(process.isAlive())
                    .as("%s still runs after %s", this, lines)
                    .isTrue();
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void await(String line, Duration limit) {
        Patiently.await("'" + line + "' in " + this, limit, () -> newLines().contains(line));
    }

    @Override
    public String toString() {
        return output.toString();
    }
}
