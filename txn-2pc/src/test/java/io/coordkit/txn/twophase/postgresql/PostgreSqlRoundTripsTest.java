package io.coordkit.txn.twophase.postgresql;

import static io.coordkit.txn.twophase.TestShop.assertAborted;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.sql.Blob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A branch on PostgreSQL takes few round trips, and still checks its connection and its deferred constraints. */
class PostgreSqlRoundTripsTest {
    private static final int RUNS = 10;

    private final TestShop shop = new TestShop(TestShop.Kind.POSTGRESQL);

    @AfterEach
    void close() {
        shop.close();
    }

    private TwoPhase withOneConnection(XADataSource source) {
        return shop.open(builder(source));
    }

    private TwoPhaseCoordinator.Builder builder(XADataSource source) {
        return shop.builder(XaDatabase.of("shop", source).withMaxConnections(1), false)
                .scanEvery(Duration.ofHours(1));
    }

    private XADataSource counted(String parameters) {
        return XaSources.of(shop.url() + parameters + "&socketFactory=" + CountedSockets.class.getName());
    }

    private List<Integer> roundTrips(String parameters) throws Exception {
        return roundTrips(withOneConnection(counted(parameters)));
    }

    /** Returns the round trips of several transactions. A pause of the machine adds a check of the connection. */
    private List<Integer> roundTrips(TwoPhase coordinator) throws Exception {
        List<Integer> counts = new ArrayList<>();

        for (int i = 0; i < RUNS; i++) {
            String gid = "run-" + i;
            int before = CountedSockets.roundTrips();
            run(coordinator, gid, tx -> write(tx, insert(gid)));
            counts.add(CountedSockets.roundTrips() - before);
        }

        assertThat(shop.items()).hasSize(RUNS);
        return counts;
    }

    /** These are the begin with its limits, the body's statement, the check with the prepare, and the commit. */
    @ParameterizedTest
    @ValueSource(strings = {"", "&prepareThreshold=0", "&autosave=conservative"})
    void aBranch_takesFourRoundTrips(String parameters) throws Exception {
        assertThat(roundTrips(parameters)).contains(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&autosave=conservative"})
    void withALazyBegin_aBranchTakesThreeRoundTrips(String parameters) throws Exception {
        assertThat(roundTrips(shop.open(builder(counted(parameters)).lazyBegin())))
                .contains(3);
    }

    @Test
    void withAWeakerSynchronousCommit_theCheckHasItsOwnRoundTrip() throws Exception {
        assertThat(roundTrips("&options=-c%20synchronous_commit=local"))
                .contains(5)
                .doesNotContain(4);
    }

    @Test
    void writeThatTheDriverLetsPassInAReadOnlyBranch_isNotLost() throws Exception {
        TwoPhase coordinator = withOneConnection(XaSources.of(shop.url() + "&autosave=always&cleanupSavepoints=true"));

        run(coordinator, "mistaken", tx -> {
            tx.readOnly("shop");
            return write(tx, insert("mistaken"));
        });

        assertThat(shop.items()).hasSize(1);
    }

    /** Then the triggers of a transaction's databases run one after the other. */
    @Test
    void withADeferredTrigger_theCheckHasItsOwnRoundTrip() throws Exception {
        createTrigger("NULL");
        assertThat(roundTrips("")).contains(5).doesNotContain(4);
    }

    @Test
    void withoutTheRightToReadTheCatalog_theCheckHasItsOwnRoundTrip() throws Exception {
        String role = shop.name() + "_limited";
        shop.execute(
                "CREATE ROLE " + role,
                "GRANT ALL ON SCHEMA public TO " + role,
                "GRANT ALL ON item TO " + role,
                "REVOKE ALL ON pg_trigger FROM PUBLIC");
        assertThat(roundTrips("&options=-c%20role=" + role)).contains(5).doesNotContain(4);
    }

    /** The driver must find the branch by the name that Coordkit has prepared. */
    @ParameterizedTest
    @ValueSource(strings = {"", "&preferQueryMode=simple", "&autosave=always&cleanupSavepoints=true"})
    void aBranchWithTheLongestGid_isCommitted_inEachModeOfTheDriver(String parameters) throws Exception {
        run(withOneConnection(XaSources.of(shop.url() + parameters)), "z".repeat(64), tx -> write(tx, insert("a")));

        assertThat(shop.items()).containsExactly("a");
    }

    private void createTrigger(String statement) {
        shop.execute(
                "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN " + statement
                        + "; RETURN NULL; END'",
                "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON item INITIALLY DEFERRED"
                        + " FOR EACH ROW EXECUTE FUNCTION note()");
    }

    /** @param isLate whether the trigger is newer than the connection, so that it runs in the prepare's round trip */
    private TwoPhase withTrigger(String statement, boolean isLate) throws InterruptedException {
        TwoPhase coordinator = withOneConnection(shop.source());
        if (isLate) {
            run(coordinator, "connect", tx -> write(tx, "SELECT 1"));
        }
        createTrigger(statement);
        return coordinator;
    }

    @Test
    void theServerKeepsThePlanOfTheCheck_whichStillRestoresTheRole() throws Exception {
        String role = shop.name() + "_guest";
        shop.execute(
                "CREATE ROLE " + role,
                "CREATE FUNCTION change_role() RETURNS void LANGUAGE sql AS 'SET ROLE " + role + "'",
                "CREATE TABLE seen (who TEXT, plans BIGINT)",
                "GRANT ALL ON seen TO " + role);
        String note = "INSERT INTO seen SELECT current_user, COUNT(*) FROM pg_prepared_statements"
                + " WHERE statement LIKE '%session_authorization%'";
        createTrigger("NULL"); // so the check has its own round trip
        TwoPhase coordinator = withOneConnection(shop.source());

        for (int i = 0; i < RUNS; i++) {
            run(coordinator, "run-" + i, tx -> write(tx, note, "DO 'BEGIN PERFORM change_role(); END'"));
        }

        assertThat(shop.query("SELECT who FROM seen")).hasSize(RUNS).doesNotContain(role);
        assertThat(shop.query("SELECT MAX(plans) FROM seen")).containsExactly("1");
    }

    @Test
    void aConnectionThatIsLostAfterItsLastUse_isReplaced() throws Exception {
        TwoPhase coordinator = withOneConnection(shop.source());

        for (int i = 0; i < RUNS; i++) {
            String gid = "run-" + i;
            assertThat(run(coordinator, gid, tx -> write(tx, "INSERT INTO item VALUES (pg_backend_pid())")))
                    .isInstanceOf(Outcome.Committed.class);
            shop.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid::text IN (TABLE item)");
        }

        assertThat(shop.items()).as("each on another connection").hasSize(RUNS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeferredTrigger_runsWithTheRoleOfTheBody(boolean isLate) throws Exception {
        String role = shop.name() + "_tenant";
        shop.execute("CREATE TABLE audit (who TEXT)", "CREATE ROLE " + role, "GRANT ALL ON item, audit TO " + role);
        TwoPhase coordinator = withTrigger("INSERT INTO audit VALUES (current_user)", isLate);

        run(coordinator, "one", tx -> write(tx, "SET LOCAL ROLE " + role, insert("a")));

        assertThat(shop.query("SELECT who FROM audit")).containsExactly(role);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowDeferredTrigger_isEndedAtTheTimeout(boolean isLate) throws Exception {
        TwoPhase coordinator = withTrigger("PERFORM pg_sleep(600)", isLate);

        assertAborted(coordinator, Duration.ofSeconds(1), insert("a"));

        shop.execute("SET lock_timeout = '10s'", "DROP TRIGGER late ON item"); // waits for the branch's locks
        assertThat(shop.items()).isEmpty();
    }

    @Test
    void aViolatedDeferredConstraint_abortsTheTransaction_andLeavesNoLocks() throws Exception {
        shop.execute("CREATE TABLE line (item VARCHAR(64) PRIMARY KEY REFERENCES item INITIALLY DEFERRED)");
        TwoPhase coordinator = withOneConnection(shop.source());
        String line = "INSERT INTO line VALUES ('a')";

        assertThat(run(coordinator, "one", tx -> write(tx, line)))
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).endsWith(" (PSQLException, SQL state 23503)"));
        assertThat(coordinator.abortCause("one").map(AbortCause::code)).contains(AbortCode.REFUSED);
        assertThat(shop.query("TABLE line")).isEmpty();
        assertThat(run(coordinator, "two", tx -> write(tx, line, insert("a")))).isInstanceOf(Outcome.Committed.class);
    }

    /** The missing large object fails inside the driver, so Coordkit sees no failed statement. */
    @Test
    void aFailureThatTheBodyHides_abortsTheTransaction() throws Exception {
        Outcome<String> outcome = run(withOneConnection(shop.source()), "one", tx -> {
            write(tx, insert("a"));
            try (Statement statement = tx.connection("shop").createStatement();
                    ResultSet row = statement.executeQuery("SELECT 1::oid")) {
                row.next();
                Blob missing = row.getBlob(1);
                assertThatThrownBy(missing::length).isInstanceOf(SQLException.class);
            }
            return "done";
        });

        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
    }
}
