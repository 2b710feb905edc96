package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.internal.ReleasedJars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retried gids over HTTP and gRPC, with the last release on either side. Only committed branches are confirmed. */
@Tag("compatibility")
class RepeatsSideBySideTest {
    @Test
    void coordinatorsAndParticipantsOfBothVersions_agree(@TempDir Path directory) throws IOException {
        List<RepeatingShop> pairs = new ArrayList<>();
        List<String> current = new ArrayList<>();
        List<String> released = new ArrayList<>();
        for (String transport : List.of("http", "grpc")) {
            for (String old : List.of("shop", "participants")) {
                Path files = Files.createDirectory(directory.resolve(transport + "-with-old-" + old));
                pairs.add(new RepeatingShop(files));
                for (String side : List.of("shop", "participants")) {
                    (side.equals(old) ? released : current).add(side + " " + files);
                }
            }
        }

        try (ChildJvm one = ChildJvm.start(
                        RepeatingShop.class, directory.resolve("current"), current.toArray(String[]::new));
                ChildJvm other = ChildJvm.startOn(
                        ReleasedJars.classPath(),
                        RepeatingShop.class,
                        directory.resolve("released"),
                        released.toArray(String[]::new))) {
            for (RepeatingShop pair : pairs) {
                check(pair);
            }
            assertThat(one.isAlive() && other.isAlive()).isTrue();
        }
    }

    private static void check(RepeatingShop pair) throws IOException {
        expect(pair, "lost-confirm.card", "confirmed");
        expect(pair, "other-path.wallet", "confirmed");
        expect(pair, "two-logs.card", "confirmed");
        expect(pair, "same-table.outcome", "Aborted");
        expect(pair, "same-table.voucher", "cancelled");
        expect(pair, "two-logs.outcome", "Aborted");
        expect(pair, "same-table.log", "finished");
        expect(pair, "other-path.card", "cancelled");
    }

    private static void expect(RepeatingShop pair, String name, String text) throws IOException {
        assertThat(pair.await(name)).as("%s of %s", name, pair).isEqualTo(text);
    }
}
