package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** Which prepared branches a coordinator ends, and which ones it leaves alone. */
abstract class TwoPhaseRecoveryRules extends TwoPhaseConnectionRules {

    @Test
    @InSurroundings
    void X9_whatADeadCoordinatorLeftUndecided_isRolledBack_alsoIfItsConnectionLives() throws Exception {
        for (boolean open : new boolean[] {true, false}) {
            leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), open);
            assertThat(prepared(orders)).hasSize(1);
            TwoPhase coordinator = open(builder("finder"));
            await("nothing is prepared", () -> prepared(orders).isEmpty());
            assertThat(items(orders)).isEmpty();
            assertThat(coordinator.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.ABORTED);
            coordinator.close();
        }
    }

    @Test
    void X10_whatALivingCoordinatorHasPrepared_isLeftAloneUntilItsDeadline() throws Exception {
        TwoPhase living = open(builder("living"));
        living.begin("any").timeout(MAX_WAIT).run(tx -> "joins the log");
        String coordinator = log.join("other", Duration.ofMinutes(1)).coordinator();
        Instant deadline = log.now().plusSeconds(10);
        leavePrepared(orders, coordinator, deadline, true);
        try {
            assertIsSeenWaiting(living, coordinator);
        } catch (AssertionError | IndexOutOfBoundsException e) {
            if (log.now().isBefore(deadline)) {
                throw e;
            }
            throw new TooLate("The deadline passed before the end of the check", e);
        }
        await("its deadline is over", () -> prepared(orders).isEmpty());
        assertThat(living.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.ABORTED);
    }

    private void assertIsSeenWaiting(TwoPhase living, String coordinator) {
        awaitLooks();
        assertThat(prepared(orders)).hasSize(1);
        await("it is seen waiting", () -> !living.inDoubt().isEmpty());
        assertThat(living.inDoubt())
                .singleElement()
                .satisfies(waiting -> assertThat(waiting.gid()).isEqualTo(gid))
                .satisfies(waiting -> assertThat(waiting.database()).isEqualTo("orders"))
                .satisfies(waiting -> assertThat(waiting.coordinator()).isEqualTo(coordinator));
        Duration age = living.inDoubt().get(0).age();
        assertThat(age).isPositive();
        await(
                "it gets older",
                () -> living.inDoubt().stream()
                        .anyMatch(waiting -> waiting.age().compareTo(age) > 0));
        assertThat(living.outcome(gid)).isEmpty();
    }

    /** Their names differ only in the last letter, and are too long for XA IDs. */
    @Test
    void X55_coordinatorsWithLongNames_workSideBySide_andLeaveEachOthersBranchesAlone() throws Exception {
        BranchEndpoint slow = call -> CompletableFuture.supplyAsync(
                () -> {
                    awaitLooks();
                    return new BranchReply.Done();
                },
                task -> new Thread(task).start());
        List<TwoPhase> coordinators = new ArrayList<>();
        for (String pod : List.of("orders-7d9c5b6d4f-x2x9k", "orders-7d9c5b6d4f-x2x9j")) {
            coordinators.add(open(builder(pod)
                    .lease(MAX_WAIT)
                    .home("order-service-production")
                    .participant("remote", slow)));
        }
        for (TwoPhase coordinator : coordinators) {
            String own = gid + coordinators.indexOf(coordinator);
            Outcome<String> outcome = coordinator.begin(own).timeout(MAX_WAIT).run(tx -> {
                insert(tx, "orders", own);
                tx.enlist(raw("remote"), new byte[0]);
                return own;
            });
            assertThat(outcome).isEqualTo(new Outcome.Committed<>(own, own));
        }
        await("both are committed", () -> items(orders).size() == 2);
    }

    /** An XA ID that belongs to another application, for example. */
    private record Foreign(int getFormatId, String gid) implements Xid {
        @Override
        public byte[] getGlobalTransactionId() {
            return gid.getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {'1'};
        }
    }

    private BranchXid xidOn(XaDatabase database) throws SQLException {
        List<String> owner = new ArrayList<>();
        withConnection(database, connection -> owner.add(TestShop.owner(connection, identity())));
        return BranchXid.of(gid, "1", log.now(), 0, 1, "default", "dead/1").ownedBy(owner.get(0));
    }

    @Test
    void X11_branchesOfOthers_areLeftAlone() throws Exception {
        coordinator();
        // Both logs have the default name, and both databases are on one server, which lists all branches.
        Xid ofALogOfTheSameName = xidOn(stock);
        XAConnection physical = orders.source().getXAConnection();
        Connection connection = physical.getConnection();
        for (Xid each :
                List.of(new Foreign(1, gid + "1"), new Foreign(BranchXid.FORMAT, gid + "2"), ofALogOfTheSameName)) {
            XAResource xa = physical.getXAResource();
            xa.start(each, XAResource.TMNOFLAGS);
            execute(connection, "INSERT INTO item VALUES ('" + UUID.randomUUID() + "')");
            xa.end(each, XAResource.TMSUCCESS);
            xa.prepare(each);
            awaitLooks();
            assertThat(prepared(orders)).hasSize(1);
            xa.commit(each, false);
        }
        physical.close();
    }

    @Test
    void X54_branchesOfAnotherLogOfTheSameName_areLeftAlone_onTheSameDatabaseToo() throws Exception {
        TwoPhase coordinator = open(builder("first").home("twin"));
        JdbcDataSource elsewhere = new JdbcDataSource();
        elsewhere.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        TxnLog other = SqlTxnLog.using(elsewhere);
        OpenDatabase zombie = OpenDatabase.open(orders, StoredLogId.of(other, "dead/1"));
        opened.add(zombie);
        XaBranch branch = zombie.begin(
                connection -> BranchXid.of(gid, "1", Instant.EPOCH, connection, 1, "twin", "dead/1"), false);
        execute(branch.lent(), "INSERT INTO item VALUES ('left')");
        branch.end();
        branch.prepare();
        awaitLooks();
        assertThat(prepared(orders)).hasSize(1);
        assertThat(coordinator.inDoubt()).isEmpty();
        open(builder("finder").home("twin").log(other));
        await("its own coordinators end it", () -> prepared(orders).isEmpty());
        assertThat(coordinator.outcome(gid)).isEmpty();
    }

    @Test
    void X11_connectionsOfOthers_areLeftAlone_alsoWithTheNumberOfOneThatHasPreparedABranch() throws Exception {
        XAConnection physical = orders.source().getXAConnection();
        try {
            Connection ofSomebodyElse = physical.getConnection();
            OpenDatabase zombie = OpenDatabase.open(orders, identity());
            opened.add(zombie);
            long number = number(ofSomebodyElse);
            XaBranch branch = zombie.begin(
                    connection -> BranchXid.of(gid, "1", log.now().plusSeconds(3600), number, 1, "default", "dead/1"),
                    false);
            execute(branch.lent(), "INSERT INTO item VALUES ('left')");
            branch.prepare();
            leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), true, "INSERT INTO item VALUES ('second')");
            coordinator();
            // To end the second branch, the coordinator ends its connection. It treats both branches alike.
            await("the second branch is ended", () -> prepared(orders).size() <= 1);
            awaitLooks();
            assertThat(number(ofSomebodyElse)).isEqualTo(number);
            zombie.close();
            await("nothing is prepared", () -> prepared(orders).isEmpty());
        } finally {
            physical.close();
        }
    }

    @Test
    void X12_aCommitThatTheLogKnows_isCarriedOutByAnotherCoordinator_whoeverHoldsTheConnection() throws Exception {
        BranchXid left = leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), true);
        var branch = new TxnBranch(left.branch(), "orders", left.payload());
        log.decide(new TxnProposal(gid, Decision.COMMIT, left.deadline(), "dead/1", List.of(branch)));
        TwoPhase coordinator = open(builder("finder"));
        await("it is finished", () -> isFinished(coordinator));
        assertThat(items(orders)).containsExactly("left");
        assertThat(prepared(orders)).isEmpty();
    }

    @Test
    void X12_aCommit_isNotTakenForDone_byADatabaseThatNeverHadTheBranch() throws Exception {
        BranchXid left = leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), false);
        var branch = new TxnBranch(left.branch(), "orders", left.payload());
        log.decide(new TxnProposal(gid, Decision.COMMIT, left.deadline(), "dead/1", List.of(branch)));
        XaDatabase right = orders;
        orders = XaDatabase.of("orders", database());
        try (TwoPhase misled = open(builder("misled").maxAttempts(1))) {
            await(
                    "it is complained of, or done",
                    () -> isFinished(misled)
                            || !misled.admin().needingAttention(1).isEmpty());
            if (isFinished(misled)) { // the same server has both, and ends what is in any
                assertThat(items(right)).containsExactly("left");
                return;
            }
            assertThat(misled.admin().needingAttention(1).get(0).note()).contains("another database", "(orders)");
        }
        assertThat(prepared(right)).hasSize(1);
        orders = right;
        TwoPhase coordinator = open(builder("finder"));
        assertThat(coordinator.admin().retry(gid)).isTrue();
        await("it is finished", () -> isFinished(coordinator));
        assertThat(items(orders)).containsExactly("left");
    }

    @Test
    void X51_aBranchThatHasOnlyLocked_isCommittedWithoutComplaint() throws Exception {
        commitWhatHasOnlyLocked(true);
    }

    @Test
    void X51_aBranchThatHasOnlyLocked_isCommittedWithoutComplaint_alsoIfItsConnectionIsLost() throws Exception {
        commitWhatHasOnlyLocked(false);
    }

    private void commitWhatHasOnlyLocked(boolean open) throws Exception {
        withConnection(orders, connection -> execute(connection, "INSERT INTO item VALUES ('there')"));
        BranchXid left =
                leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), open, "SELECT * FROM item FOR UPDATE");
        var branch = new TxnBranch(left.branch(), "orders", left.payload());
        log.decide(new TxnProposal(gid, Decision.COMMIT, left.deadline(), "dead/1", List.of(branch)));
        TwoPhase coordinator = open(builder("finder"));
        await("it is finished", () -> isFinished(coordinator));
        assertThat(coordinator.admin().needingAttention(1)).isEmpty();
        assertThat(prepared(orders)).isEmpty();
    }
}
