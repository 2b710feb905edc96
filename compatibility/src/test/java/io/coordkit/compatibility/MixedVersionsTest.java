package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application's build has kept one module of an earlier release. */
@Tag("compatibility")
class MixedVersionsTest {

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            Coordkit.open(CoordkitConfig.fromMap(Map.of("coordkit.tcc.log", "jdbc:h2:mem:log;WRITE_DELAY=0")))
                    .close();
        }
    }

    @Test
    void theStart_namesTheJars(@TempDir Path folder) throws Exception {
        String version = Coordkit.class.getPackage().getImplementationVersion();
        assumeTrue(
                Coordkit.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .getPath()
                        .endsWith(".jar"),
                "The modules are not packaged as jars");
        Path output = folder.resolve("output");

        try (ChildJvm application =
                ChildJvm.startOn(Released.classPath(Released.THIRD, "txn-tcc"::equals), Application.class, output)) {
            Patiently.await("the end of the application", Duration.ofMinutes(2), () -> !application.isAlive());
        }

        assertThat(Files.readString(output))
                .contains("An earlier release: txn-tcc.jar.", "Version " + version + ": coord-api-" + version + ".jar");
    }
}
