package io.coordkit.product.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quick starts of the current manual. */
@Tag("platform")
class QuickStartsIT extends QuickStartCases {
    @Override
    Path root() {
        return OutsideBuilds.ROOT;
    }

    @Test
    void everyProgram_isPrintedWholeInAGuide() throws IOException {
        assertThat(quickStarts()).allSatisfy(each -> assertThat(each.file()).hasContent(each.program()));
        try (Stream<Path> files = Files.list(quickStarts().get(0).file().getParent())) {
            assertThat(files).hasSameSizeAs(quickStarts());
        }
    }
}
