package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A branch on PostgreSQL takes few round trips, and still checks its connection and its deferred constraints. */
class PostgreSqlRoundTripsTest {
    private static final int RUNS = 10;

    private final TestShop shop = new TestShop(TestShop.Kind.POSTGRESQL);

    @AfterEach
    void close() {
        shop.close();
    }

    private TwoPhase withOneConnection(XADataSource source) {
        return shop.open(shop.builder(XaDatabase.of("shop", source).withMaxConnections(1), false)
                .scanEvery(Duration.ofHours(1)));
    }

    @Test
    void aBranch_takesOneRoundTripBeforeItsBody_andOneBeforeItsPrepare() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        TwoPhase coordinator = withOneConnection(WatchedSource.of(
                shop.source(), Set.of("isValid", "createStatement", "prepareStatement"), calls::incrementAndGet));
        List<Integer> counts = new ArrayList<>();

        for (int i = 0; i < RUNS; i++) {
            String gid = "run-" + i;
            calls.set(0);
            run(coordinator, gid, tx -> write(tx, insert(gid)));
            counts.add(calls.get());
        }

        assertThat(shop.items()).hasSize(RUNS);
        assertThat(counts)
                .as("with the body's statement, unless the machine pauses")
                .contains(3);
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

    @Test
    void aDeferredTrigger_runsWithTheRoleOfTheBody() throws Exception {
        String role = shop.name() + "_tenant";
        shop.execute(
                "CREATE TABLE audit (who TEXT)",
                "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql"
                        + " AS 'BEGIN INSERT INTO audit VALUES (current_user); RETURN NULL; END'",
                "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON item INITIALLY DEFERRED"
                        + " FOR EACH ROW EXECUTE FUNCTION note()",
                "CREATE ROLE " + role,
                "GRANT ALL ON item, audit TO " + role);

        run(withOneConnection(shop.source()), "one", tx -> write(tx, "SET LOCAL ROLE " + role, insert("a")));

        assertThat(shop.query("SELECT who FROM audit")).containsExactly(role);
    }

    @Test
    void aViolatedDeferredConstraint_abortsTheTransaction() throws Exception {
        shop.execute("CREATE TABLE line (item VARCHAR(64) REFERENCES item INITIALLY DEFERRED)");

        assertThat(run(withOneConnection(shop.source()), "one", tx -> write(tx, "INSERT INTO line VALUES ('a')")))
                .isInstanceOf(Outcome.Aborted.class);
        assertThat(shop.query("TABLE line")).isEmpty();
    }
}
