package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that a participant must pass if its try calls children, in addition to {@link ParticipantContract}. The
 * rules are described in {@code docs/contributors/contract.md}.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class ChainContract extends ChainFixture {

    @Test
    final void C1_aConfirmIsAcknowledgedOnlyWhenTheChildHasIt() throws Exception {
        isAcknowledgedAfterTheChild(CONFIRM);
    }

    @Test
    final void C2_aCancelIsAcknowledgedOnlyWhenTheChildHasIt() throws Exception {
        isAcknowledgedAfterTheChild(CANCEL);
    }

    private void isAcknowledgedAfterTheChild(Operation end) throws Exception {
        succeed(TRY);
        loseEnds();
        getNoAnswer(end);
        getNoAnswer(end);

        child.removeScript();
        succeed(end);
        assertThat(child.effects(gid, end)).isOne();
    }

    @Test
    final void C3_aRetriedTryUsesTheSameChild() throws Exception {
        rollBackAfterCalling("book");
        succeed(TRY);
        succeed(CONFIRM);

        assertThat(List.of(child.effects(gid, TRY), child.effects(gid, CONFIRM)))
                .containsExactly(1L, 1L);
    }

    @Test
    final void C4_aFailureOfTheChildFailsTheTry_evenIfItIsCaught() throws Exception {
        List<RuntimeException> caught = new CopyOnWriteArrayList<>();
        body = callChild -> {
            try {
                var _ = callChild.apply("book");
            } catch (RuntimeException e) {
                caught.add(e);
            }
        };
        child.script(_ -> ScriptedParticipant.noAnswer());
        getNoAnswer(TRY);

        child.script(_ -> ScriptedParticipant.refusal(BranchReply.Code.BUSINESS, "sold out"));
        assertThat(send(TRY)).isEqualTo(new BranchReply.Refused(BranchReply.Code.BUSINESS, "sold out"));
        assertThat(caught).hasSize(2);
    }

    @Test
    final void C5_aChildThatAsksGetsTheEndOfItsParent() throws Exception {
        succeed(TRY);
        assertThat(ask(tries.getFirst())).isInstanceOf(InquiryReply.Undecided.class);

        decision = new InquiryReply.Confirm(1);
        loseEnds();
        getNoAnswer(CONFIRM);
        assertThat(ask(tries.getFirst())).isInstanceOf(InquiryReply.Confirm.class);
    }

    @Test
    final void C6_aChildThatTheRetryDoesNotCallIsCancelled_evenIfTheTransactionCommits() throws Exception {
        rollBackAfterCalling("book");
        body = _ -> {};
        succeed(TRY);
        decision = new InquiryReply.Confirm(1);
        succeed(CONFIRM);

        assertThat(ask(tries.getFirst())).isInstanceOf(InquiryReply.Cancel.class);
        assertThat(child.deliveries(gid, CONFIRM)).isZero();
    }

    @Test
    final void C7_theChildOfARolledBackTryWaitsForTheDecision() throws Exception {
        rollBackAfterCalling("book");
        assertThat(ask(tries.getFirst())).isInstanceOf(InquiryReply.Undecided.class);
        assertThat(child.deliveries(gid, CANCEL)).isZero();

        decision = new InquiryReply.Cancel(1, "too late");
        assertThat(ask(tries.getFirst())).isInstanceOf(InquiryReply.Cancel.class);
    }

    @Test
    final void C8_anEndAfterAnInquiryIsSentUntilTheChildHasIt() throws Exception {
        succeed(TRY);
        loseEnds();
        decision = new InquiryReply.Confirm(1);
        Patiently.await("the parent sends the confirm", () -> child.deliveries(gid, CONFIRM) > 0);

        child.removeScript();
        Patiently.await("the child is confirmed", Duration.ofSeconds(10), () -> child.effects(gid, CONFIRM) == 1);
    }

    @Test
    final void C9_aRetryWithAnotherRequestMakesNoSecondReservation() {
        rollBackAfterCalling("book");
        rollBackAfterCalling("another book");

        assertThat(child.effects(gid, TRY)).isOne();
    }
}
