package io.coordkit.product.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LeaderListener;
import io.coordkit.lock.LeaderStatus;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader of an election runs in a process of its own, which is first paused, and later killed. */
@Tag("slow")
@Tag("extended")
class LeaderProcessTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    /** Five times the two TTLs within which a dead holder's lock is taken over. */
    private static final Duration TAKEOVER = TTL.multipliedBy(2 * 5);

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final String name = "leader:" + UUID.randomUUID();

    /** Prints its callbacks. It is a candidate until its standard input ends. */
    public static final class Printing implements LeaderListener {
        public static void main(String[] args) throws IOException {
            LeaderElection.join(open(args[0]), args[1], "child:8080", new Printing());
            System.in.readAllBytes();
        }

        @Override
        public void elected(Hold leadership) {
            System.out.println("callback elected " + leadership.token());
        }

        @Override
        public void deposed() {
            System.out.println("callback deposed");
        }
    }

    private static LockClient open(String uri) {
        Settings settings = new Settings("", Map.of("ttl", TTL.toString()));
        return Patiently.open(() -> Locks.open(uri, settings, CoordObserver.NONE));
    }

    @Test
    void aPausedOrKilledLeader_isReplaced_onRedis() throws Exception {
        aPausedOrKilledLeader_isReplaced(LockStore.REDIS);
    }

    @Tag("variant")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REDIS")
    void aPausedOrKilledLeader_isReplaced(LockStore store) throws Exception {
        String uri = store.uri();
        try (LockClient locks = open(uri);
                ChildJvm child = ChildJvm.start(Printing.class, directory.resolve("output"), uri, name)) {
            long first = awaitElected(1);
            assertThat(address(locks)).hasValue("child:8080");

            long second;
            try (LeaderElection parent = LeaderElection.join(locks, name, "parent:8080", new Printing())) {
                child.pause();
                second = takeOver(parent, locks);
                child.resume();
                assertThat(awaitCallback(2)).isEqualTo("callback deposed");
                assertThat(parent.token())
                        .as("after the old leader has woken up")
                        .hasValue(second);
            }
            long third = awaitElected(3);
            assertThat(address(locks)).hasValue("child:8080");

            child.kill9();
            try (LeaderElection parent = LeaderElection.join(locks, name, "parent:8080", new Printing())) {
                assertThat(List.of(first, second, third, takeOver(parent, locks)))
                        .isSorted()
                        .doesNotHaveDuplicates();
            }
        }
    }

    private long takeOver(LeaderElection parent, LockClient locks) throws InterruptedException {
        assertThat(parent.await(TAKEOVER)).as("elected within %s", TAKEOVER).isTrue();
        assertThat(address(locks)).hasValue("parent:8080");
        return parent.token().orElseThrow();
    }

    private Optional<String> address(LockClient locks) throws InterruptedException {
        return LeaderElection.leaderOf(locks, name).flatMap(LeaderStatus::address);
    }

    private long awaitElected(int callback) {
        String line = awaitCallback(callback);
        assertThat(line).startsWith("callback elected ");
        return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
    }

    private String awaitCallback(int number) {
        Patiently.await(
                "callback " + number + " of the child",
                PATIENCE,
                () -> callbacks().size() >= number);
        return callbacks().get(number - 1);
    }

    /** Leaves out a line that the child is still writing. */
    private List<String> callbacks() {
        try {
            String output = Files.readString(directory.resolve("output"));
            return output.substring(0, output.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> line.startsWith("callback "))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
