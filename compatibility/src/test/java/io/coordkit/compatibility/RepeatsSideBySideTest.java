package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retried gids with release 3 on either side. Committed branches are always confirmed. */
@Tag("compatibility")
class RepeatsSideBySideTest {
    private record Pair(RepeatingShop files, boolean isShopCurrent, boolean areParticipantsCurrent) {}

    @Test
    void eachUpgradedSideAddsItsProtection(@TempDir Path directory) throws IOException {
        List<Pair> pairs = new ArrayList<>();
        List<String> current = new ArrayList<>();
        List<String> released = new ArrayList<>();
        for (String transport : List.of("http", "grpc")) {
            for (String old : List.of("shop", "participants", "nothing")) {
                Path files = Files.createDirectory(directory.resolve(transport + "-with-old-" + old));
                pairs.add(new Pair(new RepeatingShop(files), !old.equals("shop"), !old.equals("participants")));
                for (String side : List.of("shop", "participants")) {
                    (side.equals(old) ? released : current).add(side + " " + files);
                }
            }
        }

        try (ChildJvm one = ChildJvm.start(
                        RepeatingShop.class, directory.resolve("current"), current.toArray(String[]::new));
                ChildJvm other = ChildJvm.startOn(
                        Released.classPath(Released.THIRD),
                        RepeatingShop.class,
                        directory.resolve("released"),
                        released.toArray(String[]::new))) {
            for (Pair pair : pairs) {
                check(pair);
            }
            assertThat(one.isAlive() && other.isAlive()).isTrue();
        }
    }

    private static void check(Pair pair) throws IOException {
        expect(pair, "lost-confirm.card", "confirmed");
        expect(pair, "other-path.wallet", "confirmed");
        expect(pair, "two-logs.card", "confirmed");
        expect(pair, "same-table.outcome", "Aborted");
        expect(pair, "same-table.voucher", "cancelled");
        if (pair.areParticipantsCurrent()) {
            expect(pair, "two-logs.outcome", "Aborted");
            expect(pair, "same-table.log", "finished");
        }
        // A released side still mistakes the card for the wallet.
        expect(
                pair,
                "other-path.card",
                pair.isShopCurrent() && pair.areParticipantsCurrent() ? "cancelled" : "confirmed");
    }

    private static void expect(Pair pair, String name, String text) throws IOException {
        assertThat(pair.files().await(name)).as("%s of %s", name, pair).isEqualTo(text);
    }
}
