package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A coordinator starts with databases that are wrong or do not answer. */
abstract class TwoPhaseStartRules extends TwoPhaseFixture {

    @Test
    void X13_whatIsWrongWithADatabase_isSaidAtTheStart() {
        assertThatThrownBy(() -> builder("first").database(orders))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("orders");
        XaDatabase twice = XaDatabase.of("twice", orders.source());
        assertThatThrownBy(() -> open(builder("first").database(twice)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'twice'", "is known as", "'orders'"); // either may open first
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.withMaxConnections(0))
                .withMessageContaining("maxConnections");
    }

    @Test
    void X13_aDatabaseUnderAnotherNameThanBefore_isRefused_untilItHasBeenToldThatName() throws SQLException {
        coordinator().close();
        orders = XaDatabase.of("sales", orders.source());
        Throwable refusal = catchThrowable(this::coordinator);
        assertThat(refusal).isInstanceOf(ConfigurationException.class).hasMessageContainingAll("'sales'", "'orders'");
        String renaming = String.valueOf(refusal.getMessage()).replaceFirst(".*and (?=UPDATE )", "");
        withConnection(orders, connection -> execute(connection, renaming));
        assertThat(prepared(orders)).isEmpty();
        coordinator();
    }

    @Test
    void X13_aStartThatIsRefused_leavesNoNames() throws SQLException {
        XaDatabase right = stock;
        stock = XaDatabase.of("stock", orders.source());
        assertThatThrownBy(this::coordinator).isInstanceOf(ConfigurationException.class);
        stock = right;
        coordinator();
    }

    @Test
    void X45_aDatabaseThatDoesNotAnswerAtTheStart_holdsUpNoOther() throws Exception {
        for (boolean onePhase : new boolean[] {false, true}) {
            BranchXid left = leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), false);
            AtomicBoolean down = new AtomicBoolean(true);
            TwoPhaseCoordinator.Builder parts = TwoPhaseCoordinator.builder()
                    .log(log)
                    .name("first")
                    .lease(LEASE)
                    .scanEvery(Duration.ofMillis(100))
                    .database(orders)
                    .database(XaDatabase.of("stock", downWhile(down, stock.source())));
            TwoPhase coordinator = open(onePhase ? parts.onePhase() : parts);
            String number = gid + onePhase;
            assertThatThrownBy(() -> coordinator.begin(number).timeout(MAX_WAIT).run(TwoPhaseFixture::both))
                    .isInstanceOf(TxnException.class)
                    .hasMessageContaining("stock");
            await(
                    "what the others have in doubt is ended",
                    () -> prepared(orders).isEmpty());
            if (!onePhase) { // else all databases would be asked
                assertThat(coordinator.outcome(left.gid()).orElseThrow().state())
                        .isEqualTo(TxnState.ABORTED);
            }
            down.set(false);
            await("it takes part", () -> isCommitted(coordinator, number));
            await("nothing is in doubt", () -> prepared(orders).isEmpty());
            assertThat(items(stock)).containsExactly("b");
            coordinator.close();
            for (XaDatabase each : List.of(orders, stock)) {
                withConnection(each, connection -> execute(connection, "DELETE FROM item"));
            }
        }
    }

    private static boolean isCommitted(TwoPhase coordinator, String gid) {
        try {
            return coordinator
                            .begin(gid)
                            .timeout(MAX_WAIT)
                            .awaitPhase2(MAX_WAIT)
                            .run(TwoPhaseFixture::both)
                    instanceof Outcome.Committed;
        } catch (TxnException notYet) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
