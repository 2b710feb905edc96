package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutsideExampleTest {
    @Test
    void theJavaOfThePage_isCompiled() throws IOException {
        List<String> shown = ShownCode.in(Path.of("../docs/guides/outside-calls.md"));

        assertThat(shown).hasSize(2);
        ShownCode.requireCompiled(shown.get(0), "OutsideExample.java", "steps");
        ShownCode.requireCompiled(shown.get(1), "OutsideExample.java", "participant");
    }
}
