package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.callOf;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.sql.SQLException;
import java.time.Instant;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** MySQL and MariaDB accept {@code XA PREPARE} while they are read-only. */
abstract class BinlogSwitchoverCases extends SwitchoverCases {
    BinlogSwitchoverCases(SqlEndpoint endpoint) {
        super(endpoint);
    }

    final void onOldPrimary(String sql) {
        Jdbi.create(endpoint.first().jdbcUrl(shop.name())).useHandle(db -> db.execute(sql));
    }

    /** Runs a statement in a transaction, and then makes the server read-only. */
    final Outcome<String> runUntilReadOnly(TwoPhase coordinator, String gid, String sql, String flag)
            throws InterruptedException {
        return run(coordinator, gid, tx -> {
            write(tx, sql);
            onOldPrimary("SET GLOBAL " + flag + " = 1");
            return "done";
        });
    }

    final TwoPhase asAdministrator() {
        XaDatabase database =
                XaDatabase.of("shop", XaSources.of(endpoint.first().jdbcUrl(shop.name())));
        return coordinator(database, false, ONLY_AT_START);
    }

    @Test
    void ifTheOldPrimaryKeepsItsConnections_noTransferIsHalfLost() throws Exception {
        try (PausedTransfers transfers = new PausedTransfers(shop)) {
            transfers.assertWholeAfter(endpoint::switchOver);
        }
    }

    /** The parts share their servers, whose start takes most of the time. */
    @Test
    void aReadOnlyServer_votesYesOnlyIfNothingCanBeLost() throws Exception {
        TwoPhase coordinator = shop.open(shop.builder(database(), false).scanEvery(ONLY_AT_START));
        TwoPhase administrator = asAdministrator();

        assertThat(runUntilReadOnly(coordinator, "writer", insert("writer"), "read_only"))
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).contains("read-only"));
        Patiently.await(
                "the abort has ended", MAX_WAIT, () -> coordinator.unfinished(1).isEmpty());
        assertThat(run(coordinator, "reader", tx -> write(tx, "SELECT 1 FROM item")))
                .isInstanceOf(Outcome.Committed.class);

        onOldPrimary("SET GLOBAL read_only = 0"); // the reader's connection has last seen the flag set
        assertThat(runUntilReadOnly(coordinator, "again", insert("again"), "read_only"))
                .isInstanceOf(Outcome.Aborted.class);

        onOldPrimary("SET GLOBAL read_only = 0");
        assertThat(runUntilReadOnly(administrator, "admin", insert("admin"), "read_only"))
                .isInstanceOf(Outcome.Committed.class);

        onOldPrimary("SET GLOBAL read_only = 0");
        aRepeatedPrepareOfAParticipant_isNoYes();
        onOldPrimary("SET GLOBAL read_only = 0");
        aPrepareAfterALostAnswer_isNoYes();
        assertThat(shop.items()).containsExactly("admin");
    }

    private void aRepeatedPrepareOfAParticipant_isNoYes() {
        XaParticipant<byte[]> participant = shop.open(TestShop.participant(database(), (db, call, payload) -> {
                    db.execute(insert(call.gid()));
                    onOldPrimary("SET GLOBAL read_only = 1");
                })
                .askEvery(ONLY_AT_START));
        Instant deadline = Instant.now().plus(MAX_WAIT);

        assertThat(call(participant, "remote", Operation.TRY, deadline)).isInstanceOf(BranchReply.Refused.class);
        assertThatThrownBy(() -> participant
                        .call(callOf("remote", Operation.TRY, 2, deadline))
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("read-only");
        Patiently.await("the rollback is acknowledged", MAX_WAIT, () -> isRolledBack(participant, deadline));
    }

    private static boolean isRolledBack(XaParticipant<byte[]> participant, Instant deadline) {
        return participant
                .call(callOf("remote", Operation.CANCEL, 1, deadline))
                .handle((reply, stillHeld) -> reply instanceof BranchReply.Done)
                .toCompletableFuture()
                .join();
    }

    private void aPrepareAfterALostAnswer_isNoYes() throws SQLException {
        try (OpenDatabase opened = OpenDatabase.open(database(), "lost")) {
            XaBranch branch = opened.begin(
                    connection ->
                            BranchXid.of("lost", "1", Instant.now().plus(MAX_WAIT), connection, 1, "home", "dead/1"),
                    false);
            branch.session().execute(insert("lost"));
            onOldPrimary("SET GLOBAL read_only = 1");
            assertThatThrownBy(() -> {
                        branch.prepare();
                    })
                    .hasMessageContaining("read-only");
            opened.discard(branch);

            assertThatThrownBy(() -> opened.prepare(branch.xid())).hasMessageContaining("read-only");
        }
    }
}
