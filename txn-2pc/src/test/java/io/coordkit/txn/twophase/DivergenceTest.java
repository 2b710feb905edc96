package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A branch of a three-phase commit ends by itself, and the log aborts without knowing the transaction's branches. */
class DivergenceTest {
    private final TestShop shop = new TestShop(TestShop.Kind.H2);
    private volatile InquiryEndpoint line = inquiry -> CompletableFuture.failedStage(new IOException("cut"));
    private final XaParticipant<byte[]> participant = shop.open(XaParticipant.<byte[]>on(
                    XaDatabase.of("shop", shop.source()),
                    (db, call, payload) -> db.execute(insert(call.gid())),
                    bytes -> bytes)
            .asks("home", inquiry -> line.ask(inquiry))
            .askEvery(Duration.ofMillis(50))
            .endsAlone(Duration.ofSeconds(1)));
    private final TwoPhase coordinator =
            shop.open(TwoPhaseCoordinator.builder().log(shop.log()).home("home").participant("shop", participant));

    @AfterEach
    void close() {
        shop.close();
    }

    private void commitAloneAndAbort() {
        Instant deadline = Instant.now().plusSeconds(1);
        call(participant, "right", Operation.CAN_COMMIT, deadline);
        call(participant, "wrong", Operation.CAN_COMMIT, deadline);
        call(participant, "wrong", Operation.PRE_COMMIT, deadline);
        Patiently.await(
                "both end alone", MAX_WAIT, () -> participant.endedAlone(2).size() == 2);
        Patiently.await("one commits", MAX_WAIT, () -> !shop.items().isEmpty());
        coordinator.resolve("wrong");
    }

    private void assertListedUntilForced() {
        Patiently.await(
                "it is listed",
                MAX_WAIT,
                () -> !coordinator.admin().needingAttention(9).isEmpty());
        assertThat(coordinator.admin().needingAttention(9)).hasSize(1);
        TxnStatus listed = coordinator.admin().needingAttention(9).get(0);
        assertThat(listed.gid()).isEqualTo("coordkit:diverged:wrong:1");
        assertThat(listed.note()).contains("'wrong'", "committed");
        coordinator.admin().force(listed.gid(), false, "corrected");
        assertThat(coordinator.admin().needingAttention(9)).isEmpty();
    }

    @Test
    void whenTheParticipantAsks_theTransactionNeedsAttention() {
        commitAloneAndAbort();
        line = coordinator.inquiries();
        Patiently.await(
                "both know the decision",
                MAX_WAIT,
                () -> participant.endedAlone(2).stream().allMatch(ending -> ending.decided() != null));
        assertListedUntilForced();
    }

    @Test
    void whenACoordinatorCancelsTheBranch_theTransactionNeedsAttention() throws Exception {
        commitAloneAndAbort();
        assertThat(coordinator.begin("wrong").threePhase().run(tx -> tx.enlist(raw("shop"), new byte[1])))
                .isInstanceOf(Outcome.Aborted.class);
        assertListedUntilForced();
    }
}
