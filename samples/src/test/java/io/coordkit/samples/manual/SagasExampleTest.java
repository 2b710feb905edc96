package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SagasExampleTest {

    @Test
    void theJavaOfThePage_isCompiled() throws IOException {
        List<String> shown = ShownCode.in(Path.of("../docs/guides/sagas.md"));
        assertThat(shown).hasSize(3);
        ShownCode.requireCompiled(shown.get(0), "SagasExample.java", "define");
        ShownCode.requireCompiled(shown.get(1), "SagasExample.java", "start");
        ShownCode.requireCompiled(shown.get(2), "SagasExample.java", "transaction");
    }
}
