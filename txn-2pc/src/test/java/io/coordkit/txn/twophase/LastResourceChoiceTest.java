package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.server.PgBouncer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.core.SqlTxnLog;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When the branch in the log's database commits with the decision, and when it is prepared instead. Either way, the
 * caller sees the same.
 */
@Tag("extended")
class LastResourceChoiceTest extends LastResourceFixture {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "&prepareThreshold=0",
                "&prepareThreshold=1&stringtype=unspecified",
                "&preferQueryMode=extendedForPrepared",
                "&options=-c%20default_transaction_isolation=serializable"
            })
    void branchInTheLogsDatabase_commitsWithTheDecision(String parameters) throws Exception {
        TwoPhase coordinator = open(builder(parameters));

        for (String gid : List.of("a", "b", "c")) {
            assertCommitted(run(coordinator, gid, both(gid)), true);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"&options=-c%20synchronous_commit=local", "&autosave=always", "&preferQueryMode=simple"})
    void unfitConnection_prepares(String parameters) throws Exception {
        assertCommitted(run(open(builder(parameters)), "a", both("a")), false);
    }

    @Test
    void lockedLog_rollsNothingBackBeforeTheAbortIsStored() throws Exception {
        String url = shop.url() + "&options=-c%20lock_timeout=50";
        TwoPhase coordinator = open(builder(XaDatabase.of("shop", XaSources.of(url)))
                .log(SqlTxnLog.using(new UrlDataSource(url)))
                .logTimeout(Duration.ofMinutes(1)));
        try (Connection locker = DriverManager.getConnection(shop.url())) {
            locker.setAutoCommit(false);

            Outcome<String> outcome = coordinator
                    .begin("a")
                    .timeout(Duration.ofSeconds(5))
                    .run(tx -> {
                        TwoPhaseFixture.execute(locker, "LOCK TABLE coordkit_txn_log IN SHARE MODE");
                        return both("a").run(tx);
                    });

            assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
            for (int look = 0; look < 10; look++) {
                awaitWaitFor("relation"); // an attempt to store the abort
                assertThat(hasPrepared(other)).isTrue();
            }
        }
        assertWritten("a", false);
    }

    @Test
    void behindPgBouncer_prepares() throws Exception {
        PgBouncer pooler = closeLater(PgBouncer.start(Servers.shared().postgreSql()));
        XaDatabase pooled = XaDatabase.of("shop", XaSources.of(pooler.inFrontOf(shop.url())));

        assertCommitted(run(open(builder(pooled)), "a", both("a")), false);
    }

    @Test
    void switchedOff_prepares() throws Exception {
        assertCommitted(run(open(builder("").lastResource(false)), "a", both("a")), false);
    }

    @Test
    void withLocalWork_prepares() throws Exception {
        assertCommitted(open(builder("")).begin("a").awaitPhase2(MAX_WAIT).run(both("a"), (db, value) -> {}), false);
    }

    @Test
    void timeoutBeyondTheIdleTimeout_prepares() throws Exception {
        XaDatabase impatient = XaDatabase.of("shop", shop.source()).withIdleTimeout(MAX_WAIT.dividedBy(2));

        assertCommitted(run(open(builder(impatient)), "a", both("a")), false);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REVOKE ALL ON coordkit_txn_log FROM %s",
                "ALTER TABLE coordkit_txn_log ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON coordkit_txn_log TO %s"
                        + " USING (TRUE)"
            })
    void accountWithoutFullAccessToTheLog_prepares(String restriction) throws Exception {
        String role = shop.name() + "_limited";
        TwoPhaseCoordinator.Builder builder = builder("&options=-c%20role=" + role);
        shop.execute(
                "CREATE ROLE " + role,
                "GRANT ALL ON SCHEMA public TO " + role,
                "GRANT ALL ON ALL TABLES IN SCHEMA public TO " + role,
                restriction.formatted(role));

        assertCommitted(run(open(builder), "a", both("a")), false);
    }

    @Test
    void anotherLogOfTheSameName_getsNoDecision() throws Exception {
        SqlTxnLog.using(new UrlDataSource(other.url())).close();

        assertCommitted(run(open(builder("")), "a", both("a")), true);

        assertThat(other.query("SELECT gid FROM coordkit_txn_log")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET TRANSACTION READ ONLY", "SELECT forbid()", "SET application_name = 'changed'"})
    void bodyThatForbidsWritesOrChangesItsSession_prepares(String statement) throws Exception {
        shop.execute("CREATE FUNCTION forbid() RETURNS void LANGUAGE sql AS 'SET LOCAL transaction_read_only = on'");
        TwoPhase coordinator = open(builder(""));

        assertCommitted(run(coordinator, "a", both("a", statement)), false);
        assertCommitted(run(coordinator, "b", both("b")), true);
    }

    @Test
    void bodysRoleAndSettings_doNotApplyToTheDecision() throws Exception {
        String role = shop.name() + "_tenant";
        shop.execute("CREATE ROLE " + role);
        TwoPhaseBody<String> body = both(
                "a",
                "SET LOCAL synchronous_commit = local",
                "SET LOCAL client_min_messages = error",
                "SET LOCAL ROLE " + role);

        assertCommitted(run(open(builder("")), "a", body), true);

        assertThat(decisions.settings()).containsExactly("on warning");
    }

    @Test
    void afterADeferredTrigger_theBodysSettingsDoNotApplyEither() throws Exception {
        shop.execute(
                "CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
                "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON item INITIALLY DEFERRED"
                        + " FOR EACH ROW EXECUTE FUNCTION nothing()");

        assertCommitted(run(open(builder("")), "a", both("a", "SET LOCAL synchronous_commit = local")), true);

        assertThat(decisions.settings()).containsExactly("on warning");
    }

    @Test
    void retryOfACommittedGid_commitsNothing_andGetsTheFirstValue() throws Exception {
        TwoPhase coordinator = open(builder(""));
        Outcome<String> first = run(coordinator, "a", both("a"));
        assertCommitted(first, true);

        assertThat(run(coordinator, "a", tx -> both("second").run(tx) + " again"))
                .isEqualTo(first);

        assertThat(shop.items()).containsExactly("a");
        assertThat(other.items()).containsExactly("a");
    }

    @Test
    void interruptedCaller_aborts() {
        TwoPhase coordinator = open(builder(""));

        assertThatThrownBy(() -> run(coordinator, "a", tx -> {
                    String value = both("a").run(tx);
                    Thread.currentThread().interrupt();
                    return value;
                }))
                .isInstanceOf(InterruptedException.class);

        assertThat(shop.items()).isEmpty();
    }

    private record Seen(String outcome, Optional<AbortCause> cause, List<String> events) {}

    private Seen seen(boolean lastResource, Duration timeout, String statement) throws InterruptedException {
        String gid = "run-" + lastResource;
        Queue<CoordEvent> events = new ConcurrentLinkedQueue<>();
        TwoPhase coordinator = open(builder("").lastResource(lastResource).observer(events::add));
        run(coordinator, "connect-" + gid, both("connect-" + gid));
        events.clear();

        Outcome<String> outcome =
                coordinator.begin(gid).timeout(timeout).awaitPhase2(MAX_WAIT).run(both(gid, statement));

        return new Seen(
                outcome instanceof Outcome.Aborted<String> aborted ? aborted.reason() : outcome.orElseThrow(),
                coordinator.abortCause(gid),
                events.stream()
                        .map(event -> event instanceof CoordEvent.TxnBranchCalled call
                                ? call.operation() + " " + call.branch().charAt(0) + " " + call.result()
                                : event.getClass().getSimpleName())
                        .filter(event -> !event.startsWith("Coordinator"))
                        .sorted()
                        .toList());
    }

    @Test
    void commit_hasTheSameEventsAsWithAPrepare() throws Exception {
        Seen prepared = seen(false, MAX_WAIT, "SELECT 1");

        assertThat(prepared.events())
                .filteredOn(event -> event.matches("(TRY|CONFIRM).*"))
                .hasSize(4);
        assertThat(seen(true, MAX_WAIT, "SELECT 1")).isEqualTo(prepared);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE TEMPORARY TABLE scratch (id INT)", "INSERT INTO line VALUES ('missing')"})
    void refusal_hasTheSameCauseAsWithAPrepare(String statement) throws Exception {
        shop.execute("CREATE TABLE line (item VARCHAR(64) REFERENCES item INITIALLY DEFERRED)");

        Seen prepared = seen(false, MAX_WAIT, statement);

        assertThat(prepared.cause()).contains(new AbortCause(AbortCode.REFUSED, "shop", ""));
        assertThat(seen(true, MAX_WAIT, statement))
                .usingRecursiveComparison()
                .ignoringFields("events") // a refusal may overtake the other prepare
                .isEqualTo(prepared);
        assertThat(other.items()).doesNotContain("run-true");
    }
}
