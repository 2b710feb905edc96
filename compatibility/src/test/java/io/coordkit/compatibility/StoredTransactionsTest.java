package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.TxnLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** The current version completes the transactions that killed processes of each release left behind. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("compatibility")
class StoredTransactionsTest {
    static final List<Arguments> STORED = Released.databasesSince(2);

    @ParameterizedTest
    @CsvSource({"1, H2", "1, MARIADB"})
    @FieldSource("STORED")
    void transactionsInTables_areCompleted(int release, Database kind) throws Exception {
        DataSource database = SqlDump.loadForParticipants(kind, Released.data(release, kind.prefix() + ".sql"));
        assertCompletes(SqlTxnLog.using(database), database);
        assertIdsContinue(database);
    }

    @ParameterizedTest
    @FieldSource("io.coordkit.compatibility.Released#ALL")
    void transactionsInFiles_areCompleted(int release, @TempDir Path directory) throws Exception {
        try (var segments = Files.list(Released.data(release, "log"))) {
            for (Path segment : segments.toList()) {
                Files.copy(segment, directory.resolve(segment.getFileName()));
            }
        }
        DataSource stock = SqlDump.loadForParticipants(Database.H2, Released.data(release, "beside-log.sql"));
        try (TxnLog log = FileTxnLog.open(directory)) {
            assertCompletes(log, stock);
        }
    }

    private static void assertCompletes(TxnLog log, DataSource stock) throws Exception {
        assertThat(log.unfinished(10))
                .extracting(each -> each.gid() + " " + each.state())
                .isEqualTo(List.of("committed COMMITTING", "aborted ABORTING"));
        assertThat(Shop.finish(log, stock))
                .isEqualTo("available " + (Shop.PIECES - Shop.SOLD) + ", reserved 0, sold " + Shop.SOLD
                        + ", unfinished []");
    }

    private static void assertIdsContinue(DataSource database) {
        try (RangeAllocator ranges = SqlRangeAllocator.using(database);
                WorkerLeaseSource workers = SqlWorkerLeases.using(database)) {
            assertThat(ranges.allocate(Shop.TAG, 0).from()).isEqualTo(Shop.LAST_ID + 1);
            assertThat(workers.acquire(Shop.TAG, 1, Shop.WINDOW).worker()).isZero();
        }
    }
}
