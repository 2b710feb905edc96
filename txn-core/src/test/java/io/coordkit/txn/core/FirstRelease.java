package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Transaction logs that release 1 has stored. Each has two unfinished transactions, {@code committed} and
 * {@code aborted}. The tables have no columns for facts, and the files have format 1.
 */
final class FirstRelease {
    private static final Path DATA = Path.of("../compatibility/released/data/4436835");

    private FirstRelease() {}

    /** Fills an empty H2 or MariaDB database. The leases of the stored coordinators are over. */
    static void loadTables(DataSource database) throws IOException, SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            boolean isH2 = connection.getMetaData().getDatabaseProductName().equals("H2");
            for (String sql : Files.readAllLines(DATA.resolve(isH2 ? "h2.sql" : "mariadb.sql"))) {
                statement.execute(sql);
            }
            statement.execute("UPDATE coordkit_txn_coordinator SET until_ms = 1");
        }
    }

    static void copyFiles(Path directory) throws IOException {
        Files.createDirectories(directory);
        try (Stream<Path> files = Files.list(DATA.resolve("log"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
    }

    /** Stores a commit like the stored one. The statement names the same columns as that of release 1. */
    static void commit(DataSource database, String gid) throws SQLException {
        String columns =
                "format, state, epoch, coordinator, reason, decided_ms, deadline_ms, attention, note, branches";
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO coordkit_txn_log (gid, " + columns + ") SELECT '" + gid + "', " + columns
                    + " FROM coordkit_txn_log WHERE gid = 'committed'");
        }
    }

    static void assertHasTheCommit(TxnLog log, String gid) {
        TxnRecord found = log.find(gid).orElseThrow();
        assertThat(found.state()).isEqualTo(TxnState.COMMITTING);
        assertThat(found.branches())
                .containsExactly(new TxnBranch("1", "stock", Payload.of("a piece".getBytes(StandardCharsets.UTF_8))));
    }
}
