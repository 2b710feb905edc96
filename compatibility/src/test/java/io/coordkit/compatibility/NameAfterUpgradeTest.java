package io.coordkit.compatibility;

import static io.coordkit.compatibility.UnnamedShop.CARDS;
import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static io.coordkit.testkit.Patiently.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.txn.tcc.OutsideCall;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service gets its name while work that the last release began without one is unfinished. */
@Tag("slow")
@Tag("compatibility")
class NameAfterUpgradeTest {
    @Test
    void workOfAReleasedProcess_isFinishedUnderTheNewName(@TempDir Path folder) throws InterruptedException {
        Path output = folder.resolve("output");
        List<OutsideCall> calls = new CopyOnWriteArrayList<>();
        try (Bookshop database = new Bookshop(Database.POSTGRESQL);
                ChildJvm old = ChildJvm.startOn(
                        ReleasedJars.classPath(), UnnamedShop.class, output, database.pool.getJdbcUrl())) {
            assertThat(old.waitFor(MAX_WAIT.multipliedBy(2)))
                    .as(() -> contentOf(output.toFile()))
                    .hasValue(0);

            try (Coordkit shop = UnnamedShop.setup(database.pool)
                    .name("shop")
                    .participant(STOCK, Bookshop.stock())
                    .participant(CARDS, UnnamedShop.cards(calls::add))
                    .open()) {
                shop.awaitIdle(MAX_WAIT);
                await("the end of the prepared branches", MAX_WAIT, () -> UnnamedShop.prepared(database.pool) == 0);
                assertThat(shop.twoPhase()
                                .outcome("alone")
                                .orElseThrow()
                                .state()
                                .isCommit())
                        .isTrue();
                boolean isCommitted = shop.twoPhase()
                        .outcome("prepared")
                        .orElseThrow()
                        .state()
                        .isCommit();
                assertThat(database.effects()).filteredOn("half"::equals).hasSize(isCommitted ? 2 : 0);
            }

            assertThat(database.effects()).containsOnlyOnce("sold atlas", "returned novel", "alone");
            assertThat(calls.get(0).toString()).startsWith("CANCEL");
            assertThat(output)
                    .content()
                    .contains("TRY gid=undecided branch=2 key=" + calls.get(0).tryKey());
        }
    }
}
