package io.coordkit.txn.twophase.outage;

import static io.coordkit.txn.twophase.TwoPhaseFixture.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.twophase.HookedCommits;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/production/backups.md, while transfers run between two databases. */
@Timeout(180)
abstract class DumpCases {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final int TELLERS = 2;

    private final SqlServer server;
    private final String id = UUID.randomUUID().toString().substring(0, 8);
    private final String shop;
    private final String stock;
    private final ExecutorService tellers = Executors.newFixedThreadPool(TELLERS);
    private final List<Future<?>> load = new ArrayList<>();
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final AtomicInteger transfers = new AtomicInteger();

    /** Commits in the stock wait for this. */
    private volatile CompletableFuture<Void> mayCommit = CompletableFuture.completedFuture(null);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path home;

    DumpCases(SqlServer server) {
        this.server = server;
        shop = server.createDatabase("shop_" + id);
        stock = server.createDatabase("stock_" + id);
    }

    @BeforeEach
    void prepare() throws Exception {
        assumeTrue(shell("command -v mysqldump && command -v mysql").waitFor() == 0, "mysqldump is missing");
        String password = shop.contains("password=") ? shop.replaceFirst(".*password=([^&]*).*", "$1") : "";
        Files.writeString(
                home.resolve(".my.cnf"),
                "[client]\nhost=127.0.0.1\nport=" + server.port() + "\nuser=root\npassword=" + password + "\n");
        for (String url : List.of(shop, stock)) {
            Jdbi.create(url).useHandle(db -> db.execute("CREATE TABLE entry (gid VARCHAR(64) PRIMARY KEY, cents INT)"));
        }
    }

    @AfterEach
    void stopTellers() {
        isStopped.set(true);
        mayCommit.complete(null);
        tellers.shutdown();
    }

    private Process shell(String script) throws IOException {
        String ours = script.replaceAll(" (shop|stock)\\b", " $1_" + id);
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", ours)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile());
        shell.environment().put("HOME", home.toString());
        return shell.start();
    }

    private List<String> run(String script) throws Exception {
        int status = shell(script).waitFor();
        List<String> output = Files.readAllLines(home.resolve("output"));
        assertThat(status).as("%s", output).isZero();
        return output;
    }

    /** Runs the first block of commands below this heading. */
    private List<String> follow(String heading) throws Exception {
        String page = Files.readString(Path.of("../docs/production/backups.md"));
        return run(
                page.split("## " + heading + "\n", 2)[1].split("```sh\n", 2)[1].split("```", 2)[0]);
    }

    private TwoPhase open() {
        return TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using((DataSource) XaSources.of(shop)))
                .database(XaDatabase.of("shop", XaSources.of(shop)))
                .database(XaDatabase.of("stock", HookedCommits.of(XaSources.of(stock), () -> mayCommit.join())))
                .open();
    }

    private void startTransfers(TwoPhase bank) {
        for (int i = 0; i < TELLERS; i++) {
            load.add(tellers.submit(() -> {
                while (!isStopped.get()) {
                    String gid = "transfer-" + UUID.randomUUID();
                    bank.begin(gid)
                            .timeout(MAX_WAIT)
                            .run(tx -> {
                                execute(tx.connection("shop"), "INSERT INTO entry VALUES ('" + gid + "', -1)");
                                execute(tx.connection("stock"), "INSERT INTO entry VALUES ('" + gid + "', 1)");
                                return transfers.incrementAndGet();
                            })
                            .orElseThrow();
                }
                return true;
            }));
        }
        Patiently.await("transfers run", MAX_WAIT, () -> transfers.get() > 10);
    }

    /** Fails if a transfer has failed. */
    private void finishTransfers(TwoPhase bank) throws Exception {
        stopTellers();
        for (Future<?> teller : load) {
            teller.get();
        }
        Patiently.await("all are finished", MAX_WAIT, () -> bank.unfinished(1).isEmpty());
    }

    private static List<String> entries(String url) {
        return Jdbi.create(url)
                .withHandle(db -> db.select("SELECT gid FROM entry ORDER BY gid")
                        .mapTo(String.class)
                        .list());
    }

    @Test
    void afterARestore_theManualListsAllPartialTransactions() throws Exception {
        try (TwoPhase bank = open()) {
            startTransfers(bank);
            mayCommit = new CompletableFuture<>();
            Patiently.await(
                    "each teller is between its commits",
                    MAX_WAIT,
                    () -> entries(shop).size() == transfers.get()
                            && entries(stock).size() == transfers.get() - TELLERS);
            run("mysqldump --single-transaction --databases shop stock >backup.sql");
            finishTransfers(bank);
        }
        run("mysql <backup.sql");
        assertThat(entries(stock)).hasSizeLessThan(entries(shop).size());

        for (String gid : follow("After you restore a dump")) {
            Jdbi.create(shop).useHandle(db -> db.execute("INSERT IGNORE INTO entry VALUES (?, -1)", gid));
            Jdbi.create(stock).useHandle(db -> db.execute("INSERT IGNORE INTO entry VALUES (?, 1)", gid));
        }
        try (TwoPhase bank = open()) {
            finishTransfers(bank);
        }

        assertThat(entries(stock)).isEqualTo(entries(shop));
    }

    @Test
    void theDumpOfTheManual_hasNoPartialTransaction_andFailsNoTransfer() throws Exception {
        boolean wasInPause;
        try (TwoPhase bank = open()) {
            startTransfers(bank);
            long began = System.nanoTime();
            follow("Take a dump without partial transactions");
            wasInPause = Duration.ofNanos(System.nanoTime() - began).toSeconds() < 3;
            finishTransfers(bank);
        }
        run("mysql <backup.sql");

        List<String> listed = follow("After you restore a dump");
        if (wasInPause) { // on a slow machine, the manual relies on the list
            assertThat(listed).isEmpty();
        }
        assertThat(entries(stock))
                .filteredOn(gid -> !listed.contains(gid))
                .isNotEmpty()
                .isEqualTo(entries(shop).stream()
                        .filter(gid -> !listed.contains(gid))
                        .toList());
    }
}
