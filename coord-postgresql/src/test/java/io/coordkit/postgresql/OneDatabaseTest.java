package io.coordkit.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.QuickJvm;
import io.coordkit.testkit.server.Servers;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of the shop runs on PostgreSQL, with only the dependencies of this module, JSON and the test kit. */
@Tag("extended")
class OneDatabaseTest {

    @Test
    void theShop_sellsTwoBooks_eachTimeThatItRuns(@TempDir Path folder) throws Exception {
        List<String> command = new ArrayList<>(QuickJvm.command("-Xmx256m"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add("../examples/src/main/java/examples/Shop.java");
        command.add(Servers.shared().postgreSql().createDatabase("one_database"));
        File output = folder.resolve("output").toFile();
        for (int run = 0; run < 2; run++) {
            Process shop = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output)
                    .start();
            try {
                assertThat(shop.waitFor(2, TimeUnit.MINUTES)).isTrue();
            } finally {
                shop.destroyForcibly();
            }
            assertThat(Files.readString(output.toPath()))
                    .contains("example_stock: 3 available, 0 reserved", "2 books are on their way");
        }
    }
}
