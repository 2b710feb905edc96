package io.coordkit.txn.coordinator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.time.ManualScheduler;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CoordinatorThreadsTest {
    private static final String WARNING = "the transaction log has not answered";

    /** A failed startup closes without a wait. Its own error must be the only message. */
    @Test
    void close_warnsOfARunningRequestOnlyAfterAWait() {
        assertThat(loggedByClose(Duration.ZERO)).doesNotContain(WARNING);
        assertThat(loggedByClose(Duration.ofMillis(1))).contains(WARNING);
    }

    private static String loggedByClose(Duration timeout) {
        CoordinatorThreads threads = new CoordinatorThreads(new ManualScheduler(), Duration.ofMinutes(1));
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        threads.onLogThread(answer::join);
        PrintStream before = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try {
            threads.close(timeout);
        } finally {
            System.setErr(before);
            answer.complete(true);
        }
        return logged.toString(StandardCharsets.UTF_8);
    }
}
