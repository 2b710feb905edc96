package io.coordkit.compatibility;

import static io.coordkit.compatibility.LeaseProcess.LONG_ENOUGH;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.testkit.server.Servers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The released and the current version respect each other's leases, also after the holder has ended. */
@Tag("compatibility")
class LeasesSideBySideTest {
    private final String ofCurrent = "current:" + UUID.randomUUID();
    private final String ofReleased = "released:" + UUID.randomUUID();

    @Test
    void leaseOfOneVersion_excludesTheOther(@TempDir Path directory) throws Exception {
        List<String> stores = List.of(
                Database.POSTGRESQL.createUrl(),
                Database.MARIADB.createUrl(),
                "jdbc:h2:" + directory.resolve("locks") + ";WRITE_DELAY=0",
                Servers.shared().redis().uri(),
                "etcd://" + Servers.shared().etcd().address(),
                "zk://" + Servers.shared().zooKeeper().address());
        for (String store : stores) {
            try (LockClient locks = Locks.open(store)) {
                LeaseProcess.leaveLease(locks, ofCurrent);
            }
        }

        assertThat(busyForReleased(stores, directory)).isEqualTo(stores);

        for (String store : stores) {
            try (LockClient locks = Locks.open(store)) {
                assertThat(locks.mutex(ofReleased).tryAcquire()).as(store).isEmpty();
            }
        }
    }

    private List<String> busyForReleased(List<String> stores, Path directory) throws Exception {
        Path answers = directory.resolve("answers");
        Path output = directory.resolve("output");
        String[] arguments = Stream.concat(Stream.of(answers.toString(), ofCurrent, ofReleased), stores.stream())
                .toArray(String[]::new);
        try (ChildJvm released = ChildJvm.startOn(ReleasedJars.classPath(), LeaseProcess.class, output, arguments)) {
            assertThat(released.waitFor(LONG_ENOUGH))
                    .as("%s", Files.readString(output))
                    .hasValue(0);
        }
        return Files.readAllLines(answers);
    }
}
