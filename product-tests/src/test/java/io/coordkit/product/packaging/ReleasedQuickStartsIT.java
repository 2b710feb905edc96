package io.coordkit.product.packaging;

import io.coordkit.testkit.internal.ReleasedJars;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The quick starts of the last release's manual compile against the current modules, and print what it shows. */
@Tag("compatibility")
class ReleasedQuickStartsIT extends QuickStartCases {
    @Override
    Path root() {
        return ReleasedJars.folder().resolve("source");
    }
}
