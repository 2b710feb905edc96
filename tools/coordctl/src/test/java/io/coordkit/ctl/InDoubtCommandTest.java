package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.ctl.TxnShop.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TxnBranch;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What operators see and do in the databases of two-phase commit. */
@Tag("extended")
class InDoubtCommandTest {
    private final String gid = "move-" + UUID.randomUUID();
    private final String log = Store.H2.create();
    private final TxnShop shop = new TxnShop()
            .with("two-phase", log)
            .set("two-phase.keep-locks", "false") // MariaDB would prepare only after the slow participant
            .set("two-phase.lease", "PT2M");

    private void database(String name, String url) throws SQLException {
        execute(url, "CREATE TABLE item (id INT PRIMARY KEY)");
        shop.set("two-phase.databases." + name + ".jdbc-url", url);
    }

    /** Other tests may have prepared branches on the same server. */
    private Ctl ours(int code) {
        Ctl all = shop.ctl("in-doubt", "-o", "json").expect(code);
        return new Ctl(
                code, all.out().lines().filter(line -> line.contains(gid)).collect(Collectors.joining()), all.err());
    }

    @ParameterizedTest
    @EnumSource
    void aPreparedBranch_isListedOnce_withWhatTheLogSays(Store store, @TempDir Path empty) throws Exception {
        database("archive", store.create());
        database("orders", store.create());
        try (Coordkit kit = shop.set("two-phase.scan-every", "PT1H").start()) {
            FutureTask<Outcome<String>> run = prepare(kit);
            try {
                await("the prepared branch", () -> !ours(ExitCode.DONE).out().isEmpty());
                Ctl undecided = ours(ExitCode.DONE);
                assertThat(TxnShop.values(undecided, "database")).containsExactly("orders");
                assertThat(TxnShop.values(undecided, "log says")).containsExactly("undecided");

                commitInLog(TxnShop.values(undecided, "branch").get(0));
                assertThat(TxnShop.values(ours(ExitCode.DONE), "log says")).containsExactly("commit");
                execute(
                        log,
                        "UPDATE coordkit_txn_log SET attention = 0, note = 'branch "
                                + TxnShop.values(undecided, "branch").get(0)
                                + " (orders): 1 attempts, last error: disk full' WHERE gid = '" + gid + "'");
                assertThat(TxnShop.values(ours(ExitCode.DONE), "what to do").get(0))
                        .contains("disk full");
                commitInLog("of-another-run");
                assertThat(TxnShop.values(ours(ExitCode.DONE), "log says")).containsExactly("roll back");
                execute(log, "DELETE FROM coordkit_txn_log WHERE gid = '" + gid + "'");
                shop.ctl("txn", "force", gid, "--abort", "--reason=x").expect(ExitCode.DONE);
                assertThat(TxnShop.values(ours(ExitCode.DONE), "log says")).containsExactly("roll back");

                String otherLog = Store.H2.create();
                new TxnShop().with("tcc", otherLog).start().close();
                shop.with("two-phase", otherLog).set("two-phase.databases.lost.jdbc-url", "jdbc:h2:" + empty + "/x");
                Ctl foreign = ours(ExitCode.CALLED_WRONGLY);
                assertThat(TxnShop.values(foreign, "log says")).containsExactly("not its log");
                assertThat(foreign.err()).contains("Database 'lost'");
            } finally {
                shop.vote.complete(new BranchReply.Done());
            }
            assertThat(run.get()).isInstanceOf(Outcome.Aborted.class);
        }
    }

    @Test
    void liveSection_showsWhatTheScansHaveFound() throws Exception {
        database("orders", Store.H2.create());
        try (Coordkit kit = shop.set("two-phase.scan-every", "PT0.1S").start()) {
            Section section = LiveSections.of(LiveParts.of(kit)).get(1);
            FutureTask<Outcome<String>> run = prepare(kit);
            await("a scan", () -> !kit.twoPhase().inDoubt().isEmpty());
            assertThat(section.list(new SectionQuery(Map.of(), "", 9)).rows())
                    .singleElement()
                    .satisfies(row -> {
                        assertThat(row.cells()).containsEntry("gid", gid).containsEntry("log says", "undecided");
                        assertThat(section.show(row.key())).isPresent();
                    });
            assertThat(section.attention().groups()).isEmpty();
            shop.vote.complete(new BranchReply.Done());
            assertThat(run.get()).isInstanceOf(Outcome.Committed.class);
        }
    }

    /** Begins a transaction whose branch in the database stays prepared until the other participant has voted. */
    private FutureTask<Outcome<String>> prepare(Coordkit kit) {
        FutureTask<Outcome<String>> run = new FutureTask<>(() -> kit.twoPhase()
                .begin(gid)
                .timeout(TxnShop.LONG.multipliedBy(5))
                .awaitPhase2(TxnShop.LONG)
                .run(tx -> {
                    try (Statement statement = tx.connection("orders").createStatement()) {
                        statement.execute("INSERT INTO item VALUES (1)");
                    }
                    return tx.enlist(TxnShop.type("slow"), new byte[1]);
                }));
        new Thread(run).start();
        return run;
    }

    private void commitInLog(String branch) throws SQLException {
        byte[] branches = BranchCodec.encode(List.of(new TxnBranch(branch, "orders", Payload.of(new byte[0]))));
        execute(
                log,
                "MERGE INTO coordkit_txn_log KEY (gid) VALUES ('" + gid + "', 2, 1, 1, 'c/1', '', 0, 0, 1, '', X'"
                        + HexFormat.of().formatHex(branches) + "', NULL, NULL, NULL, NULL, NULL)");
    }

    @Test
    void force_respectsDatabasesThatCommitAlone() throws Exception {
        String orders = Store.H2.create();
        database("orders", orders);
        try (Coordkit kit = shop.set("two-phase.one-phase", "true").start()) {
            assertThat(alone(kit, "first", 1, () -> {})).isInstanceOf(Outcome.Committed.class);
            assertThat(shop.ctl("txn", "show", "first").expect(ExitCode.DONE).out())
                    .contains("its database alone");
            assertThat(shop.ctl("txn", "force", "first", "--abort", "--reason=x")
                            .expect(ExitCode.FAILED)
                            .err())
                    .contains("committed by its only database");

            Runnable abort = () ->
                    shop.ctl("txn", "force", "second", "--abort", "--reason=x").expect(ExitCode.DONE);
            assertThat(alone(kit, "second", 2, abort)).isInstanceOf(Outcome.Aborted.class);

            // Only a row in the database stops a commit whose coordinator has already read the log.
            shop.ctl("txn", "force", "third", "--abort", "--reason=x").expect(ExitCode.DONE);
            try (Connection connection = DriverManager.getConnection(orders);
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(
                            "SELECT 1 FROM coordkit_xa_outcome WHERE gid = 'third' AND committed = 0")) {
                assertThat(rows.next()).isTrue();
            }
        }
    }

    private static Outcome<Boolean> alone(Coordkit kit, String gid, int item, Runnable meanwhile)
            throws InterruptedException {
        return kit.twoPhase().begin(gid).timeout(TxnShop.LONG).run(tx -> {
            try (Statement statement = tx.connection("orders").createStatement()) {
                statement.execute("INSERT INTO item VALUES (" + item + ")");
            }
            meanwhile.run();
            return true;
        });
    }
}
