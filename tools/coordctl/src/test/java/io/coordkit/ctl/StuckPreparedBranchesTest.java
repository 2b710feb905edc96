package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.LONG;
import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.ctl.TxnShop.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.xa.PGXADataSource;

/** An operator sees the states of two-phase commit in {@code docs/production/runbook.md}, and does what coordctl prints. */
@Tag("extended")
class StuckPreparedBranchesTest {
    private final String gid = "move-" + UUID.randomUUID();
    private final TxnShop shop = new TxnShop();
    private volatile InquiryEndpoint answers =
            inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided());

    /** Prepares a branch for each gid, and then waits for a vote that never comes. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            Coordkit kit = new TxnShop()
                    .with("two-phase", arguments[0])
                    .set("two-phase.databases.orders.jdbc-url", arguments[1])
                    .set("two-phase.keep-locks", "false") // MariaDB would prepare only after that vote
                    .set("two-phase.lease", "PT2M")
                    .set("two-phase.scan-every", "PT1H")
                    .start();
            for (String gid : List.of(arguments).subList(2, arguments.length)) {
                new Thread(new FutureTask<>(() -> kit.twoPhase()
                                .begin(gid)
                                .timeout(LONG.multipliedBy(5))
                                .run(tx -> {
                                    XaDatabase.jdbi(tx, "orders")
                                            .useHandle(sql -> sql.execute("INSERT INTO item VALUES (?)", gid));
                                    return tx.enlist(TxnShop.type("slow"), new byte[1]);
                                })))
                        .start();
            }
        }
    }

    private String database(Store store) throws SQLException {
        String url = store.create();
        execute(url, "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
        return url;
    }

    /** Other tests may have prepared branches on the same server. */
    private List<String> inDoubt(String field) {
        String ours = shop.ctl("in-doubt", "-o", "json")
                .expect(ExitCode.DONE)
                .out()
                .lines()
                .filter(line -> line.contains(gid))
                .collect(Collectors.joining());
        return TxnShop.values(new Ctl(ExitCode.DONE, ours, ""), field);
    }

    private static List<String> items(String url) {
        return Jdbi.create(url)
                .withHandle(sql ->
                        sql.select("SELECT id FROM item").mapTo(String.class).list());
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void branchesOfADeadCoordinator_endByHandWithoutTheirLog_andByAStartWithIt(Store store, @TempDir Path folder)
            throws Exception {
        String log = store.create();
        String orders = database(store);
        shop.with("two-phase", log)
                .set("two-phase.databases.orders.jdbc-url", orders)
                .set("two-phase.scan-every", "PT0.1S")
                .start()
                .close();
        try (ChildJvm application =
                ChildJvm.start(Application.class, folder.resolve("out"), log, orders, gid + "-a", gid + "-b")) {
            await(
                    "both branches",
                    () -> !application.isAlive() || inDoubt("gid").size() == 2);
            application.kill9();
        }

        shop.with("two-phase", Store.H2.create()).start().close();
        assertThat(inDoubt("log says")).containsExactly("not its log", "not its log");
        assertThat(inDoubt("what to do").get(0)).contains("with the log 'default'", "--log-lost");
        commitByHand(store, orders, gid + "-a");

        shop.with("two-phase", log);
        assertThat(inDoubt("gid")).containsExactly(gid + "-b");
        shop.follow(inDoubt("what to do").get(0));
        assertThat(inDoubt("what to do").get(0)).contains("start one", "rolled back");
        try (Coordkit kit = shop.start()) {
            await(
                    "the rollback",
                    () -> inDoubt("gid").isEmpty() && kit.twoPhase().inDoubt().isEmpty());
        }
        assertThat(items(orders)).containsExactly(gid + "-a");
    }

    /** Uses the statements of the manual. */
    private static void commitByHand(Store store, String url, String gid) throws IOException, SQLException {
        String manual = Files.readString(Path.of("../../docs/production/runbook.md"))
                .split("\n### coordctl cannot end a prepared branch\n", -1)[1];
        if (store == Store.POSTGRESQL) {
            execute(url, "COMMIT PREPARED '" + find(url, manual.split("```(sql)?", -1)[1], "part_1", gid, "gid") + "'");
        } else {
            String rest = find(url, "XA RECOVER", "data", gid, "data").substring(gid.length());
            String commit = manual.substring(manual.indexOf("XA COMMIT")).split("`", -1)[0];
            execute(url, commit.replace("gid", gid).replace("rest", rest));
        }
    }

    private static String find(String url, String query, String column, String start, String wanted) {
        return Jdbi.create(url)
                .withHandle(sql -> sql.select(query)
                        .map((row, context) -> row.getString(column).startsWith(start) ? row.getString(wanted) : "")
                        .collect(Collectors.joining()));
    }

    private static XaParticipant.Builder<String> participant(String url) {
        PGXADataSource source = new PGXADataSource();
        source.setUrl(url);
        return XaParticipant.<String>on(
                        XaDatabase.of("stock", source),
                        (sql, call, item) -> sql.execute("INSERT INTO item VALUES (?)", item),
                        Codec.text())
                .askEvery(Duration.ofMillis(100));
    }

    /** Commits the gid with one branch, which stays unconfirmed. Returns the origin of its calls. */
    private TxnOrigin commitAt(Coordkit kit, String participant) throws InterruptedException {
        shop.down.add(participant);
        kit.twoPhase()
                .begin(gid)
                .timeout(LONG)
                .run(tx -> tx.enlist(TxnShop.type(participant), new byte[] {'a'}))
                .orElseThrow();
        await("the mark", () -> !kit.twoPhase().admin().needingAttention(1).isEmpty());
        return shop.origin.join();
    }

    private void send(BranchEndpoint stock, Operation operation, TxnOrigin origin) {
        assertThat(stock.call(
                        new BranchCall(gid, "1", "stock", operation, 1, origin, Payload.of(new byte[] {'a'}), "")))
                .succeedsWithin(LONG)
                .isEqualTo(new BranchReply.Done());
    }

    @ParameterizedTest
    @CsvSource({
        "stock, commit, 1, false",
        "bank, roll back, 0, false",
        "stock, commit, 1, true",
        "bank, roll back, 0, true"
    })
    void aParticipantsBranch_commitsOnlyIfTheCommittedRunHasCalledIt(
            String called, String says, int items, boolean byCommand) throws Exception {
        String url = database(Store.POSTGRESQL);
        try (Coordkit kit = shop.with("two-phase", Store.H2.create())
                .set("two-phase.lease", "PT2M")
                .start()) {
            TxnOrigin origin = commitAt(kit, called);
            try (XaParticipant<String> stock = participant(url)
                    .asks("default", inquiry -> new CompletableFuture<>())
                    .open()) {
                send(stock, Operation.TRY, origin);
            }

            shop.set("two-phase.databases.stock.jdbc-url", url);
            assertThat(inDoubt("log says")).containsExactly(says);
            assertThat(inDoubt("what to do").get(0)).contains("its participant runs", "start them");
            if (byCommand) {
                shop.follow(inDoubt("what to do").get(0));
                assertThat(inDoubt("gid")).isEmpty();
            }
            try (XaParticipant<String> stock =
                    participant(url).asks("default", kit.twoPhase().inquiries()).open()) {
                await(
                        "the end",
                        () -> inDoubt("gid").isEmpty() && stock.inDoubt().isEmpty());
            }
            assertThat(items(url)).hasSize(items);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aParticipantsBranch_followsItsLog_afterThatHasGotAName(boolean byCommand) throws Exception {
        String url = database(Store.POSTGRESQL);
        shop.with("two-phase", Store.H2.create()).set("two-phase.lease", "PT2M");
        try (Coordkit unnamed = shop.start();
                XaParticipant<String> stock = participant(url)
                        .asks("default", inquiry -> new CompletableFuture<>())
                        .open()) {
            send(stock, Operation.TRY, commitAt(unnamed, "stock"));
        }

        try (Coordkit named = shop.set("two-phase.home", "shop").start()) {
            shop.set("two-phase.databases.stock.jdbc-url", url);
            assertThat(inDoubt("log says")).containsExactly("commit");
            if (byCommand) {
                shop.follow(inDoubt("what to do").get(0));
            } else {
                try (XaParticipant<String> stock = participant(url)
                        .asks("shop", named.twoPhase().inquiries())
                        .endsAlone(LONG)
                        .open()) {
                    await(
                            "the commit",
                            () -> !items(url).isEmpty() && stock.inDoubt().isEmpty());
                }
            }
            assertThat(items(url)).hasSize(1);
        }
    }

    @Test
    void aThreePhaseBranchUnderDefault_doesNotEndAlone_becauseAnotherLogFails() throws Exception {
        String url = database(Store.POSTGRESQL);
        TxnOrigin origin = new TxnOrigin("default", "c/1#mark", 1, Instant.now());
        try (XaParticipant<String> stock = participant(url)
                .asks("default", inquiry -> new CompletableFuture<>())
                .endsAlone(LONG)
                .open()) {
            send(stock, Operation.CAN_COMMIT, origin);
            send(stock, Operation.PRE_COMMIT, origin);
        }

        AtomicInteger asked = new AtomicInteger();
        try (XaParticipant<String> stock = participant(url)
                .asks(
                        "billing",
                        inquiry -> CompletableFuture.failedStage(new IOException("failure " + asked.incrementAndGet())))
                .endsAlone(Duration.ofMillis(100))
                .open()) {
            await("many inquiries", () -> asked.get() > 10);
            assertThat(stock.endedAlone(1)).isEmpty();
            send(stock, Operation.CANCEL, origin);
        }
    }

    @Test
    void aBranchThatCommittedAlone_isListed_ifAnotherParticipantHasItsNumberInTheCommit() throws Exception {
        String url = database(Store.POSTGRESQL);
        try (Coordkit kit = shop.with("two-phase", Store.H2.create())
                .set("two-phase.lease", "PT2M")
                .start()) {
            TxnOrigin firstRun = new TxnOrigin("default", commitAt(kit, "bank").coordinator(), 1, Instant.now());

            try (XaParticipant<String> stock = participant(url)
                    .asks("default", inquiry -> answers.ask(inquiry))
                    .endsAlone(Duration.ofMillis(100))
                    .open()) {
                send(stock, Operation.CAN_COMMIT, firstRun);
                send(stock, Operation.PRE_COMMIT, firstRun);
                answers = inquiry -> CompletableFuture.failedStage(new IOException("the network is cut"));
                await("the commit", () -> !items(url).isEmpty());
                answers = kit.twoPhase().inquiries();
                await("the decision", () -> stock.endedAlone(1).get(0).decided() != null);
            }

            String report = "coordkit:diverged:" + gid + ":1";
            assertThat(shop.listed("attention")).containsExactlyInAnyOrder(gid, report);
            assertThat(shop.shown(report, "reason")).contains("Branch 1 (stock)", "committed by itself");
            shop.follow(shop.shown(report, "what to do"));
            assertThat(shop.listed("attention")).containsExactly(gid);
        }
    }
}
