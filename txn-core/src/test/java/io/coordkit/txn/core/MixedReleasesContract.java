package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes of the last release and of today on one table. */
@Tag("compatibility")
abstract class MixedReleasesContract {
    static final Duration LONG = Duration.ofMinutes(10);
    static final TxnFacts FACTS = TxnFacts.NONE.ofKind("tcc").abortedBy(AbortCode.REFUSED, "stock");

    private static final TxnFacts VALUE = TxnFacts.NONE.withValue("0123456789abcdef:long:17");

    private final LogUser today = new LogUser();

    /** An empty database. */
    abstract DataSource database() throws Exception;

    static void decide(TxnLog log, String gid) {
        Decision abort = Decision.abort("sold out");
        log.decide(new TxnProposal(gid, abort, log.now().plus(LONG), "gone/1", List.of()), FACTS);
    }

    @Test
    void eachReleaseReadsFinishesAndClaims_whatTheOtherWrote() throws Exception {
        assertShared(database());
    }

    @Test
    void tableOfTheLastRelease_getsTheColumnForValues_andThatReleaseKeepsWorking() throws Exception {
        DataSource database = database();
        try (ReleasedLogs released = new ReleasedLogs()) {
            released.ask(database, "commit released-1");
            migrate(database);
            assertValuesAreShared(released, database, () -> SqlTxnLog.using(database));
            assertThat(SqlTxnLog.using(database).facts("today-1")).hasValue(VALUE);
        }
    }

    /** Does what an administrator must do if the start alters no table. */
    void migrate(DataSource database) throws Exception {}

    /** @param store has the commit {@code released-1} of the last release */
    static void assertValuesAreShared(ReleasedLogs released, Object store, Supplier<TxnLog> today) {
        try (TxnLog log = today.get()) {
            log.decide(new TxnProposal("today-1", Decision.COMMIT, log.now().plus(LONG), "gone/1", List.of()), VALUE);
        }
        try (TxnLog log = today.get()) {
            assertThat(log.facts("today-1")).as("after a restart").hasValue(VALUE);
        }
        assertThat(released.ask(store, "finish today-1")).containsExactly("COMMITTED");
        released.ask(store, "commit released-2");
        try (TxnLog log = today.get()) {
            assertThat(log.status("today-1").orElseThrow().state()).isEqualTo(TxnState.COMMITTED);
            assertThat(log.facts("released-1")).hasValue(TxnFacts.NONE);
            assertThat(log.facts("released-2")).hasValue(TxnFacts.NONE);
        }
    }

    /** @param store an empty database or directory */
    final void assertShared(Object store) {
        try (ReleasedLogs released = new ReleasedLogs()) {
            assertTakeTurns(released, store);
        }
    }

    private void assertTakeTurns(ReleasedLogs released, Object store) {
        List<String> written = released.ask(store, "commit released-1");
        released.ask(store, "commit released-2");
        assertThat(today.apply(store, "find released-1")).containsExactly(written.get(0), "whole: true");
        assertThat(today.apply(store, "finish released-1")).containsExactly("COMMITTED");

        List<String> writtenToday = today.apply(store, "commit today-1");
        today.apply(store, "commit today-2");
        assertThat(released.ask(store, "find today-1")).containsExactly(writtenToday.get(0), "whole: true");
        assertThat(released.ask(store, "finish today-1")).containsExactly("COMMITTED");

        assertThat(released.ask(store, "claim released")).containsExactly("released-2 2", "today-2 2");
        released.ask(store, "leave released");
        assertThat(today.apply(store, "claim today")).containsExactly("released-2 3", "today-2 3");
        today.apply(store, "leave today");
        assertThat(released.ask(store, "claim released")).containsExactly("released-2 4", "today-2 4");
        assertThat(released.ask(store, "commit released-3")).hasSize(1);
        assertThat(today.apply(store, "find released-3")).contains("whole: true");
    }
}
