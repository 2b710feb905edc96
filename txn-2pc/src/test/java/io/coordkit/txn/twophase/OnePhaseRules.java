package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** Commits in one phase, and work in the database of the log. */
abstract class OnePhaseRules extends TwoPhaseRecoveryRules {

    private int paid() {
        return Jdbi.create(logDatabase)
                .withHandle(handle -> handle.select("SELECT COUNT(*) FROM paid")
                        .mapTo(Integer.class)
                        .one());
    }

    private Outcome<String> order(TwoPhase coordinator, String number, String item, boolean refused)
            throws InterruptedException {
        return coordinator
                .begin(gid + number)
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(
                        tx -> {
                            insert(tx, "orders", item);
                            insert(tx, "stock", item);
                            tx.enlist(raw("shop"), (refused ? "no" : "yes").getBytes(StandardCharsets.UTF_8));
                            return item;
                        },
                        (connection, value) -> {
                            execute(connection, "INSERT INTO paid VALUES ('" + value + "')");
                            if (value.equals("broke")) {
                                throw new SQLException("no money");
                            }
                        });
    }

    @Test
    void X15_aLastResource_isWrittenWithTheDecision_orNotAtAll() throws Exception {
        Jdbi.create(logDatabase).useHandle(handle -> handle.execute("CREATE TABLE paid (id VARCHAR(64) NOT NULL)"));
        BranchEndpoint shop = call -> CompletableFuture.completedStage(
                call.operation() == Operation.TRY
                                && new String(call.payload().toByteArray(), StandardCharsets.UTF_8).equals("no")
                        ? new BranchReply.Refused(BranchReply.Code.BUSINESS, "closed")
                        : new BranchReply.Done());
        TwoPhase coordinator = open(builder("first").participant("shop", shop));
        assertThat(order(coordinator, "1", "a", false)).isEqualTo(new Outcome.Committed<>(gid + "1", "a"));
        assertThat(order(coordinator, "1", "again", false)).isEqualTo(new Outcome.Committed<>(gid + "1", "a"));
        assertThat(order(coordinator, "2", "b", true)).isInstanceOf(Outcome.Aborted.class);
        assertThatThrownBy(() -> order(coordinator, "3", "broke", false))
                .isInstanceOf(TxnException.class)
                .hasMessageContaining("no money");
        assertThat(paid()).isEqualTo(1);
        await("the rest is rolled back", () -> coordinator.unfinished(1).isEmpty());
        assertThat(items(orders)).containsExactly("a");
        assertThat(items(stock)).containsExactly("a");
        assertThat(coordinator.outcome(gid + "3").orElseThrow().state()).isEqualTo(TxnState.ABORTED);
    }

    @Test
    void X16_aLastResourceAlone_isCommittedInOnePhase() throws Exception {
        Jdbi.create(logDatabase).useHandle(handle -> handle.execute("CREATE TABLE paid (id VARCHAR(64) NOT NULL)"));
        TwoPhase coordinator = coordinator();
        for (int run = 1; run <= 2; run++) {
            assertThat(coordinator
                            .begin(gid)
                            .timeout(MAX_WAIT)
                            .run(
                                    tx -> "a",
                                    (connection, value) -> execute(connection, "INSERT INTO paid VALUES ('a')")))
                    .isEqualTo(new Outcome.Committed<>(gid, "a"));
            await("it is finished", () -> isFinished(coordinator));
            assertThat(paid()).as("by run %s", run).isEqualTo(1);
        }
        assertThatThrownBy(
                        () -> coordinator.begin(gid + "outer").timeout(MAX_WAIT).run(tx -> inside(coordinator)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(gid + "inner", gid + "outer");
    }

    private Outcome<String> inside(TwoPhase coordinator) {
        try {
            return coordinator.begin(gid + "inner").timeout(MAX_WAIT).run(tx -> "b", (connection, value) -> {});
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static FragileProcess losing(boolean after) {
        return new FragileProcess(new Point("XAResource.commit", after, Victim.CONNECTION), 1);
    }

    private static Outcome<String> alone(TwoPhase coordinator, String gid, String item) throws InterruptedException {
        return coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
            insert(tx, "orders", item);
            return item;
        });
    }

    @Test
    @InSurroundings
    void X17_oneDatabaseAlone_isCommittedInOnePhase_andAnswersForIt() throws Exception {
        FragileProcess process = new FragileProcess(new Point("nowhere", false, Victim.MESSAGE), 0);
        TwoPhase coordinator = inOnePhase(process);
        assertThat(alone(coordinator, gid, "a")).isEqualTo(new Outcome.Committed<>(gid, "a"));
        assertThat(alone(coordinator, gid, "again")).isEqualTo(new Outcome.Committed<>(gid, "a"));
        assertThat(items(orders)).containsExactly("a");
        assertThat(process.passed().keySet()).noneMatch(key -> key.startsWith("XAResource.prepare"));
        assertThat(log.find(gid)).isEmpty();
        assertThat(coordinator.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTED);
        assertThat(coordinator.resolve(gid).state()).isEqualTo(TxnState.COMMITTED);
        assertThat(coordinator.admin().force(gid, true, "seen").state()).isEqualTo(TxnState.COMMITTED);
        assertThat(coordinator.admin().show(gid)).isPresent();
        assertThatThrownBy(() -> coordinator.admin().force(gid, false, "undone"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(gid);
        assertThat(log.find(gid)).isEmpty();
        assertThat(inTwo(coordinator, gid, "b")).isEqualTo(new Outcome.Committed<>(gid, "a"));
        assertThat(items(stock)).as("of another run of the same gid").isEmpty();
        assertThat(inTwo(coordinator, gid + "2", "b")).isInstanceOf(Outcome.Committed.class);
        assertThat(items(stock)).containsExactly("b");
        assertThat(log.find(gid + "2")).isPresent();
        assertThat(coordinator.resolve(gid + "2").state().isCommit()).isTrue();
        assertThatThrownBy(() -> coordinator.admin().force(gid + "2", false, "undone"))
                .isInstanceOf(IllegalStateException.class);
        assertThat(inTwo(coordinator, gid + "2", "again")).isEqualTo(new Outcome.Committed<>(gid + "2", "b"));
        assertThat(alone(coordinator, gid + "2", "late")).isEqualTo(new Outcome.Committed<>(gid + "2", "b"));
        assertThat(items(orders)).containsExactly("a", "b");
    }

    private static Outcome<String> inTwo(TwoPhase coordinator, String gid, String item) throws InterruptedException {
        return coordinator.begin(gid).timeout(MAX_WAIT).awaitPhase2(MAX_WAIT).run(tx -> {
            insert(tx, "stock", item);
            insert(tx, "orders", item);
            return item;
        });
    }

    @Test
    void X18_whatIsDecidedAgainst_noDatabaseCommitsAlone() throws Exception {
        TwoPhase coordinator = inOnePhase(new FragileProcess(new Point("nowhere", false, Victim.MESSAGE), 0));
        assertThat(coordinator.resolve(gid + "1").state()).isEqualTo(TxnState.ABORTED);
        assertThat(coordinator.admin().force(gid + "2", false, "unwanted").state())
                .isEqualTo(TxnState.ABORTED);
        for (String number : List.of("1", "2")) {
            assertThat(alone(coordinator, gid + number, "a")).isInstanceOf(Outcome.Aborted.class);
        }
        assertThat(coordinator.begin(gid + "3").timeout(MAX_WAIT).run(tx -> {
                    insert(tx, "orders", "a");
                    assertThat(coordinator.outcome(gid + "3")).isEmpty();
                    coordinator.resolve(gid + "3"); // as by an operator who does not wait
                    return "a";
                }))
                .isInstanceOf(Outcome.Aborted.class);
        assertThat(items(orders)).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> coordinator.admin().force(gid + "4", false, " "))
                .withMessageContaining("reason");
        assertThat(alone(coordinator, gid + "4", "a")).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void X19_aLostAnswerOfALoneCommit_isAskedForInItsDatabase() throws Exception {
        for (boolean after : new boolean[] {false, true}) {
            FragileProcess process = losing(after);
            TwoPhase coordinator = inOnePhase(process);
            String id = gid + after;
            String item = "a" + after;
            String reason = "database 'orders' did not commit it";
            List<Outcome<String>> expected = after
                    ? List.of(new Outcome.Committed<>(id, item))
                    : List.of( // not every driver's error shows that the connection is lost
                            new Outcome.Aborted<>(id, reason),
                            new Outcome.Aborted<>(id, reason + ", because the connection to it was lost"));
            Outcome<String> outcome = alone(coordinator, id, item);
            if (outcome instanceof Outcome.Aborted<String> aborted) {
                outcome =
                        new Outcome.Aborted<>(id, aborted.reason().replaceFirst(" \\(\\w+, SQL state \\w{5}\\)$", ""));
            }
            assertThat(outcome).as("without the database's own words").isIn(expected);
            assertThat(outcome instanceof Outcome.Committed<String> own && own.isDuplicate())
                    .as("takes its own commit for that of another run")
                    .isFalse();
            assertThat(process.hasFired()).isTrue();
            assertThat(coordinator
                            .outcome(gid + after)
                            .filter(known -> known.state().isCommit())
                            .isPresent())
                    .isEqualTo(after);
            coordinator.close();
        }
        assertThat(items(orders)).containsExactly("atrue");
    }

    @Test
    void X65_anUnknownOnePhaseCommit_isResolved_whenItsDatabaseHasAnsweredForAWhile() throws Exception {
        Duration wait = Duration.ofMillis(500);
        AtomicBoolean down = new AtomicBoolean();
        FragileProcess process = losing(false);
        TwoPhase coordinator = open(TwoPhaseCoordinator.builder()
                .log(log)
                .lease(LEASE)
                .database(XaDatabase.of("orders", downWhile(down, process.around(orders.source(), () -> {}))))
                .onePhase()
                .resolveAfter(wait));
        assertThat(coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    insert(tx, "orders", "lost");
                    down.set(true);
                    return "lost";
                }))
                .isInstanceOf(Outcome.Unknown.class);
        LockSupport.parkNanos(wait.multipliedBy(2).toNanos()); // the outage does not count
        long back = System.nanoTime();
        down.set(false);

        await("the outcome is known", () -> coordinator.outcome(gid).isPresent());
        assertThat(Duration.ofNanos(System.nanoTime() - back)).isGreaterThanOrEqualTo(wait);
        assertThat(coordinator.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.ABORTED);
        assertThat(items(orders)).isEmpty();
    }
}
