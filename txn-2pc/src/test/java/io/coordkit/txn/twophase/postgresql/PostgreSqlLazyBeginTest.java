package io.coordkit.txn.twophase.postgresql;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PgBouncer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With a lazy begin, each branch still has its limits, and no other client gets them. */
@Tag("extended")
class PostgreSqlLazyBeginTest {
    private static final String LIMITS = "SELECT string_agg(setting, ' ' ORDER BY name) FROM pg_settings"
            + " WHERE name IN ('client_connection_check_interval', 'idle_in_transaction_session_timeout')";
    /** PostgreSQL 13 has only the second limit. */
    private static final String SET = "(1000 )?60000";

    private static final String NOT_SET = "(0 )?0";
    private static final int RUNS = 6;

    private final TestShop shop = new TestShop(TestShop.Kind.POSTGRESQL);

    @AfterEach
    void close() {
        shop.close();
    }

    private TwoPhase coordinator(String url, boolean onePhase) {
        return shop.open(shop.builder(XaDatabase.of("shop", XaSources.of(url)).withMaxConnections(1), onePhase)
                .lazyBegin());
    }

    private static String read(Handle db, String query) {
        return db.select(query).mapTo(String.class).one();
    }

    private static String read(TwoPhaseTransaction tx, String query) {
        return XaDatabase.jdbi(tx, "shop").withHandle(db -> read(db, query));
    }

    private static String committed(TwoPhase coordinator, String gid, String query) throws InterruptedException {
        return run(coordinator, gid, tx -> read(tx, query)).orElseThrow();
    }

    /** With a weaker {@code synchronous_commit}, and in one phase, the check has a round trip of its own. */
    @ParameterizedTest
    @CsvSource({
        "'', false",
        "'', true",
        "&options=-c%20synchronous_commit=local, false",
        "&autosave=always&cleanupSavepoints=true, false",
        "&preferQueryMode=simple, true"
    })
    void limitsThatAFunctionResets_applyAgainInTheNextBranch(String parameters, boolean onePhase) throws Exception {
        shop.execute("CREATE FUNCTION tidy() RETURNS int LANGUAGE plpgsql"
                + " AS 'BEGIN RESET ALL; RETURN pg_backend_pid(); END'");
        TwoPhase coordinator = coordinator(shop.url() + parameters, onePhase);
        assertThat(committed(coordinator, "first", LIMITS)).matches(SET);

        String process = committed(coordinator, "reset", "SELECT tidy()");
        assertThat(committed(coordinator, "after-commit", LIMITS)).matches(SET);

        assertThatThrownBy(() -> run(coordinator, "failed", tx -> write(tx, "SELECT tidy()", "SELECT 1 / 0")))
                .isInstanceOf(TxnException.class);
        assertThat(committed(coordinator, "after-rollback", LIMITS)).matches(SET);
        assertThat(committed(coordinator, "same", "SELECT pg_backend_pid()")).isEqualTo(process);
    }

    @Test
    void behindPgBouncer_eachBranchHasItsLimits_andNoSessionKeepsThem() throws Exception {
        PgBouncer bouncer = Servers.shared().pgBouncer();
        String url = bouncer.inFrontOf(shop.url());
        TwoPhase coordinator = coordinator(url, false);
        List<String> used = new ArrayList<>();
        for (int i = 0; i < RUNS; i++) {
            assertThat(committed(coordinator, "limits-" + i, LIMITS)).matches(SET);
            used.add(committed(coordinator, "process-" + i, "SELECT pg_backend_pid()"));
        }

        try (Handle other = Jdbi.open(url)) {
            Patiently.await(
                    "another client gets each session in turn",
                    MAX_WAIT,
                    () -> other.inTransaction(db -> {
                        assertThat(read(db, LIMITS)).matches(NOT_SET);
                        used.removeIf(read(db, "SELECT pg_backend_pid()")::equals);
                        return used.isEmpty();
                    }));
        }
    }

    @Test
    void aBranchWithoutAStatement_commits_andAReadOnlyOneRefusesWrites() throws Exception {
        TwoPhase coordinator = coordinator(shop.url(), false);

        assertThat(run(coordinator, "empty", tx -> write(tx))).isInstanceOf(Outcome.Committed.class);
        assertThatThrownBy(() -> run(coordinator, "reader", tx -> {
                    tx.readOnly("shop");
                    return write(tx, insert("a"));
                }))
                .hasMessageContaining("read-only");
    }

    @Test
    void aConnectionThatIsLostBeforeTheFirstStatement_failsOnlyThatTransaction() throws Exception {
        TwoPhase coordinator = coordinator(shop.url(), false);
        String process = committed(coordinator, "connect", "SELECT pg_backend_pid()");

        assertThatThrownBy(() -> run(coordinator, "order", tx -> {
                    write(tx); // takes the connection
                    terminate(process);
                    return write(tx, insert("lost"));
                }))
                .isInstanceOf(TxnException.class);

        run(coordinator, "order", tx -> write(tx, insert("repeated"))).orElseThrow();
        assertThat(shop.items()).containsExactly("repeated");
    }

    @Test
    void aLostConnectionThatWasUnusedForAWhile_isReplaced() throws Exception {
        TwoPhase coordinator = coordinator(shop.url(), false);
        String process = committed(coordinator, "connect", "SELECT pg_backend_pid()");
        long used = System.nanoTime();
        terminate(process);
        Patiently.await(
                "the connection counts as unused",
                MAX_WAIT,
                () -> Duration.ofNanos(System.nanoTime() - used).toMillis() > 500);

        assertThat(committed(coordinator, "later", "SELECT pg_backend_pid()")).isNotEqualTo(process);
    }

    private void terminate(String process) {
        String sessions = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = " + process;
        Patiently.await("the session ends", MAX_WAIT, () -> shop.query(sessions).isEmpty());
    }
}
