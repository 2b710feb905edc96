package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A process that exits without closing its lock client finishes the releases that it has begun, and no others. */
@Tag("slow")
@Tag("extended")
class ExitTest {

    @ParameterizedTest
    @CsvSource({"CLOSES, acknowledged", "CLOSES_IN_A_HOOK, acknowledged", "LEAVES_OPEN, ''", "GETS_NO_ANSWER, ''"})
    void exit_waitsOnlyForReleasesThatWereBegun(Program program, String output, @TempDir Path folder)
            throws IOException {
        Path file = folder.resolve("output");
        try (ChildJvm child = ChildJvm.start(Program.class, file, program.name())) {
            assertThat(child.waitFor(Duration.ofSeconds(60))).hasValue(0);
        }
        assertThat(Files.readString(file).strip()).isEqualTo(output);
    }

    /** What a program does with its lease. Its store needs some time to acknowledge a release. */
    enum Program {
        CLOSES,
        CLOSES_IN_A_HOOK,
        LEAVES_OPEN,
        GETS_NO_ANSWER;

        public static void main(String... arguments) throws InterruptedException {
            Program program = valueOf(arguments[0]);
            DelegatingBackend store = new DelegatingBackend(MemoryLocks.create().backend());
            store.onAbandon(answer -> CompletableFuture.runAsync(
                    () -> System.out.println("acknowledged"),
                    CompletableFuture.delayedExecutor(
                            program == GETS_NO_ANSWER ? 600_000 : 300, TimeUnit.MILLISECONDS, Runnable::run)));
            LockClient locks = Locks.on(store, LockOptions.DEFAULTS, LockRuntime.standard(CoordObserver.NONE));
            Hold hold = locks.mutex("job").withLease(Duration.ofHours(1)).acquire(Duration.ofMinutes(1));
            if (program == CLOSES_IN_A_HOOK) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                    LockSupport.parkNanos(Duration.ofMillis(200).toNanos()); // the client's hook has ended by then
                    hold.close();
                }));
            } else if (program != LEAVES_OPEN) {
                hold.close();
            }
        }
    }
}
