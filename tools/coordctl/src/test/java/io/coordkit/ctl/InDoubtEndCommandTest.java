package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.LONG;
import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.ctl.TxnShop.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.twophase.XaDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator ends prepared branches, but never against the log. */
@Tag("extended")
class InDoubtEndCommandTest {
    private final String gid = "end-" + UUID.randomUUID();
    private final TxnShop shop = new TxnShop();
    private String log = "";
    private String orders = "";

    /** Prepares a branch for each gid, and dies before any decision. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws InterruptedException {
            TxnShop shop = configure(new TxnShop(), arguments[0], arguments[1]);
            Coordkit kit = shop.start();
            List<String> gids = List.of(arguments).subList(2, arguments.length);
            // On a busy machine, a transaction can time out before it is prepared. The next ones get more time.
            for (int seconds = 3; ; seconds *= 2) {
                String round = "." + seconds;
                Duration timeout = Duration.ofSeconds(seconds);
                var runs = gids.stream()
                        .map(gid -> prepare(kit, gid + round, timeout))
                        .toList();
                Instant late = Instant.now().plus(timeout).minusSeconds(1);
                while (Instant.now().isBefore(late) && runs.stream().noneMatch(FutureTask::isDone)) {
                    if (kit.twoPhase().inDoubt().stream()
                                    .filter(each -> each.gid().endsWith(round))
                                    .count()
                            == gids.size()) {
                        Runtime.getRuntime().halt(0);
                    }
                    Thread.sleep(20);
                }
                await(
                        "the aborts",
                        () -> runs.stream().allMatch(FutureTask::isDone)
                                && kit.twoPhase().unfinished(1).isEmpty());
            }
        }
    }

    private static TxnShop configure(TxnShop shop, String log, String orders) {
        return shop.with("two-phase", log)
                .set("two-phase.databases.orders.jdbc-url", orders)
                .set("two-phase.keep-locks", "false") // MariaDB would prepare only after the slow participant
                .set("two-phase.lease", "PT2M")
                .set("two-phase.scan-every", "PT0.1S");
    }

    private static FutureTask<Outcome<String>> prepare(Coordkit kit, String gid, Duration timeout) {
        FutureTask<Outcome<String>> run = new FutureTask<>(() -> kit.twoPhase()
                .begin(gid)
                .timeout(timeout)
                .awaitPhase2(LONG)
                .run(tx -> {
                    XaDatabase.jdbi(tx, "orders").useHandle(sql -> sql.execute("INSERT INTO item VALUES (?)", gid));
                    return tx.enlist(TxnShop.type("slow"), new byte[1]);
                }));
        new Thread(run).start();
        return run;
    }

    private void create(Store store) throws SQLException {
        log = store.create();
        orders = store.create();
        execute(orders, "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
        configure(shop, log, orders);
    }

    /** Other tests may have prepared branches on the same server. */
    private List<String> inDoubt(String start, String field) {
        String ours = shop.ctl("in-doubt", "-o", "json")
                .expect(ExitCode.DONE)
                .out()
                .lines()
                .filter(line -> line.contains(start))
                .collect(Collectors.joining());
        return TxnShop.values(new Ctl(ExitCode.DONE, ours, ""), field);
    }

    private Ctl end(String id, String... options) {
        return shop.ctl(
                Stream.concat(Stream.of("in-doubt", "end", id, "--reason=the row is needed"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private void assertRefused(String why, String id, String... options) {
        assertThat(end(id, options).expect(ExitCode.FAILED).err()).contains(why);
        assertThat(inDoubt(id, "gid")).containsExactly(id);
    }

    private List<String> items() {
        return Jdbi.create(orders)
                .withHandle(sql ->
                        sql.select("SELECT id FROM item").mapTo(String.class).list());
    }

    private void commitInLog(String id) {
        byte[] branches = BranchCodec.encode(
                List.of(new TxnBranch(inDoubt(id, "branch").get(0), "orders", Payload.of(new byte[0]))));
        Jdbi.create(log)
                .useHandle(sql -> sql.execute(
                        "INSERT INTO coordkit_txn_log VALUES (?, 2, 1, 1, 'c/1', '', 0, 0, 1, '', ?, NULL, NULL, NULL, NULL, NULL)",
                        id,
                        branches));
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aRunningTransaction_isLeftAlone_andCommits(Store store) throws Exception {
        create(store);
        try (Coordkit kit = shop.start()) {
            FutureTask<Outcome<String>> run = prepare(kit, gid, LONG.multipliedBy(5));
            try {
                await("the branch", () -> !inDoubt(gid, "gid").isEmpty());
                assertRefused("is undecided, and can commit until", gid);
                assertRefused("this log, which is not lost", gid, "--log-lost", "--abort");
                end(gid, "--abort").expect(ExitCode.CALLED_WRONGLY);
                end(gid, "--log-lost").expect(ExitCode.CALLED_WRONGLY);

                String otherLog = Store.H2.create();
                new TxnShop().with("tcc", otherLog).start().close();
                shop.with("two-phase", otherLog);
                assertRefused("may still be running", gid, "--log-lost", "--abort");
            } finally {
                shop.vote.complete(new BranchReply.Done());
            }
            assertThat(run.get()).isInstanceOf(Outcome.Committed.class);
        }
        assertThat(items()).containsExactly(gid);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void branchesOfADeadCoordinator_followTheLog_orTheOperatorIfItIsLost(Store store, @TempDir Path folder)
            throws Exception {
        create(store);
        try (ChildJvm application = ChildJvm.start(
                Application.class,
                folder.resolve("out"),
                log,
                orders,
                gid + "-a",
                gid + "-b",
                gid + "-c",
                gid + "-d")) {
            await("the death", () -> !application.isAlive());
        }
        List<String> ids = inDoubt(gid, "gid").stream().sorted().toList();
        assertThat(ids).hasSize(4);
        await("the deadlines", () -> !inDoubt(gid, "log says").contains("undecided"));
        String committed = ids.get(0);
        String undecided = ids.get(1);
        String chosen = ids.get(2);
        String dropped = ids.get(3);

        commitInLog(committed);
        assertRefused("this log, which is not lost", committed, "--log-lost", "--abort");
        shop.set("two-phase.databases.orders.schema", "information_schema");
        assertRefused("may belong to this log", committed, "--log-lost", "--abort");
        shop.settings.remove("coordkit.two-phase.databases.orders.schema");
        shop.follow(inDoubt(committed, "what to do").get(0));
        end(committed).expect(ExitCode.NOT_FOUND);
        assertThat(end(undecided).expect(ExitCode.DONE).out()).contains("in database 'orders' is rolled back");
        assertThat(shop.shown(undecided, "state")).isEqualTo("aborted");
        assertThat(shop.shown("coordkit:ended:" + undecided, "reason")).contains("the row is needed");

        String newLog = store.create();
        shop.with("two-phase", newLog).start().close();
        assertRefused("belongs to another log", chosen);
        shop.set("two-phase.home", "billing");
        assertRefused("belongs to the log 'default'", chosen, "--log-lost", "--commit");
        shop.set("two-phase.home", "default");
        shop.follow(inDoubt(chosen, "what to do").get(0) + " --commit");
        // As if a command had stored a commit of the other transaction, and had then been killed.
        execute(
                newLog,
                "UPDATE coordkit_txn_log SET gid = REPLACE(gid, '%1$s', '%2$s'), reason = REPLACE(reason, '%1$s', '%2$s')"
                        .formatted(chosen, dropped));
        assertRefused("was decided otherwise by an operator", dropped, "--log-lost", "--abort");
        execute(newLog, "DELETE FROM coordkit_txn_log WHERE gid = 'coordkit:lost:" + dropped + "'");
        end(dropped, "--log-lost", "--abort").expect(ExitCode.DONE);

        assertThat(shop.shown("coordkit:lost:" + dropped, "reason")).contains("is aborted by", "the row is needed");
        assertThat(inDoubt(gid, "gid")).isEmpty();
        assertThat(items()).containsExactlyInAnyOrder(committed, chosen);
    }
}
