package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.txn.TxnLogContract;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.internal.PlainLogAccess;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The contract of the log, on a server that a subclass provides. */
@SuppressWarnings("NullAway.Init") // startOn, before all tests
abstract class SqlServerTxnLogContract extends TxnLogContract {
    private static final Duration LONG = Duration.ofMinutes(10);

    static HikariDataSource dataSource;

    static void startOn(SqlServer server) {
        dataSource = new HikariDataSource();
        dataSource.setJdbcUrl(server.createDatabase("txn_log"));
        dataSource.setMinimumIdle(0);
        dataSource.setMaximumPoolSize(30);
    }

    @AfterAll
    static void closePool() {
        dataSource.close();
    }

    @Override
    protected TxnLog openLog() {
        return SqlTxnLog.using(dataSource);
    }

    /** All releases keep a finished commit that has a note for ever, as one that an operator has ended. */
    @Test
    void aNoteAboutFailures_replacesNoMark_andEndsWithItsEpochOrItsTransaction() {
        TxnLog log = openLog();
        SqlLogAccess tables = (SqlLogAccess) PlainLogAccess.of(log);
        String gid = "noted-" + UUID.randomUUID();
        TxnBranch branch = new TxnBranch("1", "stock", Payload.of(new byte[0]));
        TxnRecord first =
                log.decide(new TxnProposal(gid, Decision.COMMIT, log.now().plus(LONG), "gone/1", List.of(branch)));
        Supplier<String> note = () -> log.status(gid).orElseThrow().note();

        log.needAttention(gid, "given up");
        tables.noteFailures(first, "late");
        assertThat(note.get()).isEqualTo("given up");

        TxnRecord second = log.retry(gid, "gone/2").orElseThrow();
        tables.noteFailures(second, "disk full");
        tables.noteFailures(first, "late");
        assertThat(note.get()).isEqualTo("disk full");

        log.finish(List.of(gid));
        tables.noteFailures(second, "late");
        assertThat(note.get()).isEmpty();
    }

    @Test
    void anEntryThatSomebodyHasLocked_holdsUpNoOtherThatIsClaimed() throws Exception {
        TxnLog log = openLog();
        String locked = "locked-" + UUID.randomUUID();
        String free = "free-" + UUID.randomUUID();
        TxnBranch branch = new TxnBranch("1", "stock", Payload.of(new byte[0]));
        for (String gid : List.of(locked, free)) {
            log.decide(new TxnProposal(gid, Decision.COMMIT, log.now().plus(LONG), "gone/1", List.of(branch)));
        }
        String coordinator = log.join("claimer", LONG).coordinator();
        try (Connection somebody = dataSource.getConnection();
                Statement statement = somebody.createStatement()) {
            somebody.setAutoCommit(false);
            statement.execute("SELECT gid FROM coordkit_txn_log WHERE gid = '" + locked + "' FOR UPDATE");
            assertThat(CompletableFuture.supplyAsync(() -> log.claim(coordinator, 10))
                            .get(20, TimeUnit.SECONDS))
                    .extracting(TxnRecord::gid)
                    .containsExactly(free);
            somebody.rollback();
        }
        assertThat(log.claim(coordinator, 10)).extracting(TxnRecord::gid).containsExactly(locked);
        log.finish(List.of(locked, free));
    }
}
