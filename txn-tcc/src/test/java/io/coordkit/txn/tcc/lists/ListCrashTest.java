package io.coordkit.txn.tcc.lists;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.tcc.ListedStock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A process with a coordinator and a participant dies in a list of confirms. Another one finishes its transaction. */
@Tag("extended")
class ListCrashTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final int BRANCHES = 12;
    private static final int HALTED = 42;

    @ParameterizedTest
    @CsvSource({"postgresql, before", "postgresql, after", "mariadb, before", "mariadb, after"})
    void deathBeforeOrAfterTheCommit_confirmsEachBranchOnce(String database, String when, @TempDir Path directory) {
        SqlServer server = database.equals("mariadb")
                ? Servers.shared().mariaDb()
                : Servers.shared().postgreSql();
        String url = server.createDatabase("list_crash_" + when);
        try (ListedStock stock = new ListedStock(url).withTables()) {
            try (ChildJvm process = ChildJvm.start(Dying.class, directory.resolve("out"), url, when)) {
                assertThat(process.waitFor(MAX_WAIT)).hasValue(HALTED);
            }

            try (Coordkit kit = open(stock)) {
                Patiently.await(
                        "the transaction is finished",
                        MAX_WAIT,
                        () -> kit.tcc().unfinished(1).isEmpty());
            }

            List<String> branches = stock.texts("SELECT CONCAT(gid, '/', branch) FROM coordkit_tcc_guard");
            assertThat(branches.size() % BRANCHES).isZero();
            assertThat(stock.texts("SELECT CONCAT(gid, '/', branch) FROM sale WHERE gid = result"))
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(branches);
            assertThat(stock.reserved()).isZero();
        }
    }

    private static Coordkit open(ListedStock stock) {
        return Coordkit.on(stock.pool)
                .set("coordkit.tcc.name", "only")
                .participant(ListedStock.TYPE, stock)
                .open();
    }

    /** The confirms of all branches are sent at the same time. */
    static void order(Coordkit kit, String gid, int branches) throws InterruptedException {
        kit.tcc()
                .begin(gid)
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> {
                    for (int i = 0; i < branches; i++) {
                        tx.enlist(ListedStock.TYPE, "book");
                    }
                    return branches;
                })
                .orElseThrow();
    }

    /** Takes the URL, and whether it dies before the commit of its first list or after it. */
    static final class Dying {
        private Dying() {}

        public static void main(String[] args) throws InterruptedException {
            ListedStock stock = new ListedStock(args[0]);
            Runnable halt = () -> Runtime.getRuntime().halt(HALTED);
            stock.afterList = args[1].equals("before")
                    ? list -> halt.run()
                    : list -> list.handle().afterCommit(halt);
            Coordkit kit = open(stock);
            for (int number = 1; ; number++) {
                order(kit, "order-" + number, BRANCHES);
            }
        }
    }
}
