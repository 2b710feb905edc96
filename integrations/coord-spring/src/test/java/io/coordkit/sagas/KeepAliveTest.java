package io.coordkit.sagas;

import static io.coordkit.sagas.RunningApplication.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.OutboxAutoConfiguration;
import io.coordkit.testkit.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** A worker that is about to exit says why. It needs its own JVM, because any thread of another test would count. */
@Tag("one-boot")
@Tag("extended")
class KeepAliveTest {

    @ImportAutoConfiguration({CoordkitAutoConfiguration.class, OutboxAutoConfiguration.class})
    public static class Worker {
        public static void main(String[] arguments) {
            String outbox = "coordkit.outbox.database=jdbc:h2:mem:worker;DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
            run("without an outbox");
            run("exits", outbox);
            run("is kept alive", outbox, "spring.main.keep-alive=true");
        }

        private static void run(String name, String... properties) {
            new SpringApplicationBuilder(Worker.class)
                    .web(WebApplicationType.NONE)
                    .properties(properties)
                    .run()
                    .close();
            System.out.println("Worker " + name);
        }
    }

    @Test
    void onlyAWorkerThatWouldExit_namesTheProperty(@TempDir Path folder) throws IOException {
        Path output = folder.resolve("output");
        try (ChildJvm worker = ChildJvm.start(Worker.class, output)) {
            assertThat(worker.waitFor(MAX_WAIT.multipliedBy(2))).hasValue(0);
        }

        assertThat(Files.readString(output))
                .containsOnlyOnce("spring.main.keep-alive")
                .containsSubsequence("Worker without an outbox", "spring.main.keep-alive", "Worker exits");
    }
}
