package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.files.LogFrame;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("extended")
class H2MixedReleasesTest extends MixedReleasesContract {
    @TempDir
    private Path directory = Path.of("unset");

    @Override
    DataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:" + directory.resolve("log") + ";WRITE_DELAY=0");
        return database;
    }

    @Override
    void migrate(DataSource database) {
        Jdbi.create(database)
                .useHandle(handle -> handle.execute(
                        "RUNSCRIPT FROM 'classpath:/io/coordkit/txn/core/tables/h2/R__coordkit_txn_core_003.sql'"));
    }

    @Test
    void lastRelease_continuesFilesWithValues() {
        Path files = directory.resolve("files");
        try (ReleasedLogs released = new ReleasedLogs()) {
            released.ask(files, "commit released-1");
            assertValuesAreShared(released, files, () -> FileTxnLog.open(files));
        }
    }

    @Test
    void tableOfTheFirstRelease_worksWithoutTheFacts_untilAnAdministratorAddsTheColumns() throws Exception {
        FirstRelease.loadTables(database());

        TxnLog log = SqlTxnLog.using(database());
        decide(log, "gid-1");
        assertThat(log.facts("gid-1")).hasValue(TxnFacts.NONE.withValue(LogRules.UNSTORED_VALUE));
        assertThat(log.facts("gid-unknown")).isEmpty();
        String coordinator = log.join("today", LONG).coordinator();
        assertThat(log.claim(coordinator, "tcc", any -> false, 10)).isEmpty();
        assertThat(log.claim(coordinator, "tcc", any -> true, 10)).hasSize(2);

        Jdbi.create(database())
                .useHandle(handle -> handle.execute("ALTER TABLE coordkit_txn_log ADD COLUMN (kind VARCHAR(16),"
                        + " abort_code VARCHAR(24), abort_participant VARCHAR(64), traceparent VARCHAR(55))"));
        TxnLog later = SqlTxnLog.using(database());
        decide(later, "gid-2");
        assertThat(later.facts("gid-2"))
                .as("the column of the value is still missing")
                .hasValue(FACTS.withValue(LogRules.UNSTORED_VALUE));
        decide(log, "gid-3");
        assertThat(log.facts("gid-3")).as("opened before").hasValue(TxnFacts.NONE.withValue(LogRules.UNSTORED_VALUE));
        FirstRelease.assertHasTheCommit(later, "committed");
        FirstRelease.commit(database(), "after-the-migration");
        FirstRelease.assertHasTheCommit(later, "after-the-migration");
    }

    @Test
    void filesOfTheFirstRelease_areRead_andContinuedInFormat2() throws Exception {
        Path files = directory.resolve("files");
        FirstRelease.copyFiles(files);
        LogUser today = new LogUser();
        today.apply(files, "commit today-1");
        assertThat(today.apply(files, "claim today")).containsExactly("aborted 2", "committed 2", "today-1 2");
        try (TxnLog log = FileTxnLog.open(files)) {
            FirstRelease.assertHasTheCommit(log, "committed");
        }
        try (Stream<Path> segments =
                Files.list(files).filter(file -> file.toString().endsWith(".log"))) {
            Path newest = segments.max(Comparator.naturalOrder()).orElseThrow();
            long number = Long.parseLong(newest.getFileName().toString().replaceAll("[^0-9]", ""));
            assertThat(LogFrame.format(number, Files.readAllBytes(newest)))
                    .as("the first release refuses this format")
                    .hasValue(2);
        }
    }

    @Test
    void eachReleaseContinues_theFilesOfTheOther() throws Exception {
        assertShared(directory.resolve("files"));
    }
}
