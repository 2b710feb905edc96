package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("extended")
class DataDirectoryTest {

    @Test
    void temporaryDirectoryOfAKilledRun_isDeletedByTheNextRun() throws Exception {
        Path left = Files.createTempDirectory("coordkit-checkout-");
        Files.createFile(left.resolve("checkout.lock"));
        Files.writeString(left.resolve("order.log"), "the run was killed");
        Path used;

        InstantSource later = InstantSource.offset(InstantSource.system(), Duration.ofMinutes(2));
        try (DataDirectory fresh = DataDirectory.temporary(later)) {
            used = fresh.path();
            assertThat(left).doesNotExist();
            assertThat(used).isDirectory();
        }

        assertThat(used).doesNotExist();
    }

    @Test
    void recentTemporaryDirectory_isKept() throws Exception {
        Path starting = Files.createTempDirectory("coordkit-checkout-");
        Path lock = Files.createFile(starting.resolve("checkout.lock"));

        try (DataDirectory fresh = DataDirectory.temporary(InstantSource.system())) {
            assertThat(fresh.path()).isDirectory();
            assertThat(starting).isDirectory();
        }

        Files.delete(lock);
        Files.delete(starting);
    }

    @Test
    void directoryOfAKilledCheckout_isDeletedByItsCleaner() throws Exception {
        Path path = Files.createTempDirectory("coordkit-janitor-");
        DataDirectory data = DataDirectory.kept(path);
        Files.writeString(path.resolve("order.log"), "the run was killed");
        DataCleaner cleaner = DataCleaner.of(data);
        // The end of a checkout's process releases its lock and closes the cleaner's input.
        data.close();
        endInput(cleaner);

        assertThat(path).doesNotExist();
    }

    private static void endInput(DataCleaner cleaner) throws Exception {
        cleaner.process().getOutputStream().close();
        Launched.await(() -> !cleaner.process().isAlive());
    }

    @Test
    void directoryInUse_isKeptByItsCleaner() throws Exception {
        try (DataDirectory data = DataDirectory.temporary(InstantSource.system())) {
            endInput(DataCleaner.of(data));

            assertThat(data.path()).isDirectory();
        }
    }
}
