package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.awaitState;
import static io.coordkit.ctl.TxnShop.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.config.Settings;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.txn.TransactionSection;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.core.internal.detached.DetachedLogs;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.spi.TxnBranch;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reading a log from outside changes nothing, and works on every kind of log. */
@Tag("slow")
@Tag("extended")
class TxnReadingTest {
    private final TxnShop shop = new TxnShop();

    private List<String> gids(String options) {
        return TxnShop.values(
                shop.ctl(("-o json txn ls " + options).strip().split(" ", -1)).expect(ExitCode.DONE), "gid");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void anAccountThatMayOnlyRead_readsTheTableOfTheFirstRelease(Store store) throws Exception {
        String url = store.create();
        try (Coordkit kit = shop.with("tcc", url).start()) {
            shop.stuck(kit, "order-1", "stock");
        }
        String user = "reader_" + UUID.randomUUID().toString().substring(0, 8);
        execute(
                url,
                "ALTER TABLE coordkit_txn_log DROP COLUMN kind, DROP COLUMN abort_code, DROP COLUMN abort_participant,"
                        + " DROP COLUMN traceparent",
                "CREATE USER " + user + (store == Store.POSTGRESQL ? " PASSWORD" : " IDENTIFIED BY") + " 'test-only'",
                "GRANT SELECT ON coordkit_txn_log TO " + user);
        shop.with("tcc", url.replaceFirst("user=[^&]*(&password=[^&]*)?", "user=" + user + "&password=test-only"));

        assertThat(gids("--state attention")).containsExactly("order-1");
        assertThat(shop.ctl("txn", "show", "order-1").expect(ExitCode.DONE).out())
                .contains("stock");
        assertThat(shop.ctl("txn", "retry", "order-1")
                        .expect(ExitCode.CALLED_WRONGLY)
                        .err())
                .contains("Grant")
                .doesNotContain("test-only");

        shop.with("tcc", url).ctl("txn", "retry", "order-1").expect(ExitCode.DONE);
        shop.ctl("txn", "force", "order-2", "--abort", "--reason=x").expect(ExitCode.DONE);
        execute(url, "ALTER TABLE coordkit_txn_log ADD COLUMN kind VARCHAR(16)"); // fails if coordctl has added it
    }

    @Test
    void aMissingLog_isNotCreated(@TempDir Path directory) {
        for (String log : List.of(
                Store.H2.create(),
                directory.toUri().toString(),
                directory.resolve("txn").toUri().toString(),
                "jdbc:h2:" + directory.resolve("h2") + ";WRITE_DELAY=0")) {
            shop.with("tcc", log)
                    .ctl("txn", "force", "a", "--abort", "--reason=x")
                    .expect(ExitCode.CALLED_WRONGLY);
            shop.ctl("txn", "ls").expect(ExitCode.CALLED_WRONGLY);
        }
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void files_openOnlyWhileTheApplicationIsDown_andReadingLeavesThem(boolean isH2, @TempDir Path directory)
            throws Exception {
        shop.with("tcc", isH2 ? "jdbc:h2:" + directory.resolve("log") + ";WRITE_DELAY=0" : directory.toUri() + "");
        try (Coordkit kit = shop.start()) {
            shop.stuck(kit, "order-1", "stock");
            shop.stuck(kit, "order-2", "stock");
            if (!isH2) {
                assertInUse();
            }
        }
        if (isH2) { // H2 shares an open database within one JVM, so the lock stands for another process
            try (FileChannel file = FileChannel.open(directory.resolve("log.mv.db"), StandardOpenOption.WRITE)) {
                assertThat(file.lock().isValid()).isTrue();
                assertInUse();
            }
        }
        Map<Path, String> before = content(directory);
        assertThat(gids("--state attention")).containsExactly("order-1", "order-2");
        assertThat(shop.ctl("txn", "show", "order-1").expect(ExitCode.DONE).out())
                .contains("(stock)");
        assertThat(content(directory)).isEqualTo(before);

        shop.down.clear();
        shop.ctl("txn", "force", "order-2", "--commit", "--reason=x").expect(ExitCode.DONE);
        shop.ctl("txn", "retry", "--participant", "stock").expect(ExitCode.DONE);
        try (Coordkit kit = shop.start()) {
            awaitState(kit.tcc(), "order-1", TxnState.COMMITTED);
            assertThat(kit.tcc().outcome("order-2").orElseThrow().note()).startsWith("ended by hand");
        }
    }

    private void assertInUse() {
        assertThat(shop.ctl("txn", "ls").expect(ExitCode.UNREACHABLE).err())
                .contains("only while the application is down");
    }

    private static Map<Path, String> content(Path directory) throws IOException {
        Map<Path, String> content = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                content.put(file, Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return content;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tccAndTwoPhase_haveOneLogOrTwo(boolean isShared) throws Exception {
        String log = Store.H2.create();
        shop.with("tcc", log).with("two-phase", isShared ? log + ";LOCK_TIMEOUT=9000" : Store.H2.create());
        shop.set("two-phase.lease", "PT1M");
        try (Coordkit kit = shop.start()) {
            shop.stuck(kit, "order-1", "stock");
            var _ = kit.twoPhase()
                    .begin("move-1")
                    .timeout(TxnShop.LONG)
                    .run(tx -> tx.enlist(TxnShop.type("bank"), new byte[1]));
            assertThat(gids("")).containsExactly("order-1", "move-1");
            assertThat(gids("--log tcc")).hasSize(isShared ? 2 : 1);
            shop.down.clear();
            shop.ctl("txn", "retry", "order-1").expect(ExitCode.DONE);
            awaitState(kit.tcc(), "order-1", TxnState.COMMITTED);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLargeLog_isPagedByKey(Store store) throws Exception {
        int count = TestSize.of(240, store == Store.H2 ? 2_400 : 100_000);
        String url = store.create();
        shop.with("tcc", url).start().close();
        fill(url, count);
        execute(url, "UPDATE coordkit_txn_log SET format = 9 WHERE gid = '" + gid(1) + "'");

        try (LogAccess log = DetachedLogs.open(new Settings("", Map.of("log", url)))) {
            TransactionSection section =
                    new TransactionSection(List.of(new TxnOperatorView(log, List.of(), null)), List::of);
            assertThat(log.identity()).isNotEmpty();
            int limit = TestSize.of(30, 500);
            List<String> all = new ArrayList<>();
            List<Long> millis = new ArrayList<>();
            String after = "";
            do {
                long began = System.nanoTime();
                SectionPage page = section.list(new SectionQuery(Map.of(), after, limit));
                millis.add((System.nanoTime() - began) / 1_000_000);
                assertThat(page.rows()).hasSizeLessThanOrEqualTo(limit);
                page.rows().forEach(row -> all.add(row.key()));
                after = page.next();
            } while (!after.isEmpty());
            System.out.println(store + ", " + count + " transactions, milliseconds for each page: " + millis);
            assertThat(all)
                    .isEqualTo(IntStream.concat(
                                    IntStream.range(0, count).filter(i -> i % 4 < 2),
                                    IntStream.range(0, count).filter(i -> i % 4 >= 2))
                            .mapToObj(TxnReadingTest::gid)
                            .toList());
            assertThat(section.list(new SectionQuery(Map.of("gid", gid(6)), "", 9))
                            .rows())
                    .hasSize(1);
            assertThat(section.list(new SectionQuery(Map.of("gid", gid(6), "state", "aborted"), "", 9))
                            .rows())
                    .isEmpty();
            assertThat(section.show(gid(0)).orElseThrow().facts()).containsEntry("trace id", "a".repeat(32));
        }
        assertThat(gids("--state attention")).containsExactly(gid(0), gid(1));
        assertThat(gids("--state aborting --limit 2")).containsExactly(gid(1), gid(5));
        assertThat(gids("--participant rare")).containsExactly(gid(count - 1));
        assertThat(gids("--older-than 7d")).containsExactly(gid(0), gid(1), gid(4), gid(2), gid(3));
        assertThat(shop.ctl("txn", "force", gid(1), "--abort", "--reason=x")
                        .expect(ExitCode.FAILED)
                        .err())
                .contains("the version that wrote it");
    }

    private static String gid(int number) {
        return "g" + (1_000_000 + number);
    }

    /** The states alternate, many rows have the same time, and the last row has a large payload. */
    private static void fill(String url, int count) throws SQLException {
        long now = System.currentTimeMillis();
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement insert =
                        connection.prepareStatement("INSERT INTO coordkit_txn_log VALUES (?, 2, ?, 1,"
                                + " 'c/1', '', ?, 0, ?, '', ?, 'tcc', NULL, NULL, '00-" + "a".repeat(32) + "-"
                                + "b".repeat(16)
                                + "-01', NULL)")) {
            connection.setAutoCommit(false);
            for (int i = 0; i < count; i++) {
                boolean isLast = i == count - 1;
                insert.setString(1, gid(i));
                insert.setInt(2, 1 + i % 4);
                insert.setLong(3, i < 5 ? now - 1_000_000_000 : now - 1_000_000 + i / 50);
                insert.setInt(4, i == 0 || i == 2 ? 1 : 0);
                insert.setBytes(
                        5,
                        BranchCodec.encode(List.of(new TxnBranch(
                                "1", isLast ? "rare" : "stock", Payload.of(new byte[isLast ? 9_000 : 50])))));
                insert.addBatch();
            }
            insert.executeBatch();
            connection.commit();
        }
    }
}
