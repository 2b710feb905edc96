package io.coordkit.testkit.txn;

import static io.coordkit.testkit.txn.ParticipantFixture.assertRefused;
import static io.coordkit.txn.spi.BranchReply.Code.BUSINESS;
import static io.coordkit.txn.spi.BranchReply.Code.HEURISTIC;
import static io.coordkit.txn.spi.BranchReply.Code.LATE_TRY;
import static io.coordkit.txn.spi.BranchReply.Code.WRONG_STATE;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that a participant must pass if it calls an external service, in addition to {@link ParticipantContract}.
 * Each rule runs with both kinds of {@link PaymentService}. The rules are described in
 * {@code docs/contributors/contract.md}.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class OutsideContract extends OutsideFixture {

    @Test
    final void P1_aKeyIsStable_andDiffersByGidBranchAndOperation() throws Exception {
        for (Shop shop : shops()) {
            shop.loseAnswer("1", TRY);
            shop.succeed(shop.second, "1", TRY);
            assertThat(shop.service.keys())
                    .hasSize(2)
                    .containsOnly(shop.service.keys().get(0));
            shop.succeed(shop.first, "1", CONFIRM);
            // The first two are the same text if gid and branch are joined without a separator.
            for (String[] id : new String[][] {{"1", "23"}, {"12", "3"}, {"1", "3"}}) {
                send(shop.first, shop.call("other", shop.name + id[0], id[1], TRY));
                send(shop.first, shop.call("other", shop.name + id[0], id[1], CANCEL));
            }
            assertThat(shop.service.keys().stream().skip(1))
                    .hasSize(8)
                    .doesNotHaveDuplicates()
                    .allMatch(key -> key.matches("[A-Za-z0-9_-]{1,36}"));
            shop.assertPayments(1);
        }
    }

    @Test
    final void P2_aCancelGivesBackATryWhoseAnswerWasLost() throws Exception {
        for (Shop shop : shops()) {
            shop.loseAnswer("1", TRY);
            assertThat(shop.service.openAuthorisations()).isOne();
            shop.succeed(shop.second, "1", CANCEL);
            shop.assertPayments(0);
        }
    }

    @Test
    final void P3_aTryWithoutAnAnswerIsAskedAbout_butCannotBeConfirmed() throws Exception {
        List<Shop> shops = shops();
        for (Shop shop : shops) {
            shop.loseAnswer("1", TRY);
            shop.refuse(shop.second, "1", CONFIRM, WRONG_STATE);
            shop.outcome = new InquiryReply.Cancel(1, "no");
        }
        for (Shop shop : shops) {
            Patiently.await("the authorisation is cancelled", MAX_WAIT, () -> shop.service.openAuthorisations() == 0);
            shop.assertPayments(0);
        }
    }

    @Test
    final void P4_aTryThatReachesTheServiceAfterItsCancelLeavesNothingOpen() throws Exception {
        for (Shop shop : shops()) {
            Callable<BranchReply> late = shop.pauseTry(shop.first, "1");
            shop.succeed(shop.second, "1", CANCEL);
            assertRefused(late.call(), LATE_TRY);
            shop.assertPayments(0);

            late = shop.pauseTry(shop.first, "declined");
            shop.service.decline(true);
            shop.refuse(shop.second, "declined", TRY, BUSINESS);
            shop.service.decline(false);
            shop.succeed(shop.second, "declined", CANCEL);
            assertRefused(late.call(), LATE_TRY);
            shop.assertPayments(0);
        }
    }

    @Test
    final void P5_anEndWhoseAnswerWasLostIsRepeated_andItsOppositeIsRefused() throws Exception {
        for (Shop shop : shops()) {
            shop.succeed(shop.first, "paid", TRY);
            shop.loseAnswer("paid", CONFIRM);
            shop.refuse(shop.second, "paid", CANCEL, WRONG_STATE);
            shop.succeed(shop.second, "paid", CONFIRM);

            shop.succeed(shop.first, "given-back", TRY);
            shop.loseAnswer("given-back", CANCEL);
            shop.refuse(shop.second, "given-back", CONFIRM, WRONG_STATE);
            shop.refuse(shop.second, "given-back", TRY, LATE_TRY);
            shop.succeed(shop.second, "given-back", CANCEL);
            assertThat(shop.service.keys()).as("two tries, and each end twice").hasSize(6);
            shop.assertPayments(1);
        }
    }

    @Test
    final void P6_aCallWhoseAnswerIsStoredDoesNotReachTheService() throws Exception {
        for (Shop shop : shops()) {
            shop.succeed(shop.first, "paid", TRY);
            shop.succeed(shop.first, "paid", CONFIRM);
            shop.succeed(shop.first, "open", TRY);
            shop.service.decline(true);
            shop.refuse(shop.first, "declined", TRY, BUSINESS);
            shop.service.decline(false);
            List<String> before = shop.service.keys();

            shop.succeed(shop.second, "paid", TRY);
            shop.succeed(shop.second, "paid", CONFIRM);
            shop.succeed(shop.second, "open", TRY);
            shop.succeed(shop.second, "never-tried", CANCEL);
            shop.refuse(shop.second, "never-tried", TRY, LATE_TRY);
            shop.refuse(shop.second, "declined", CONFIRM, WRONG_STATE);
            assertThat(send(shop.second, shop.call("declined", TRY)))
                    .isEqualTo(new BranchReply.Refused(BUSINESS, "the card was declined \u20ac"))
                    .extracting(reply -> ((BranchReply.Refused) reply).businessCode())
                    .isEqualTo("declined");
            assertThat(shop.service.keys()).isEqualTo(before);
        }
    }

    @Test
    final void P7_aCallIsNotRepeatedOnceTheServiceMayHaveForgottenItsKey() throws Exception {
        List<Shop> shops = shops();
        for (Shop shop : shops) {
            shop.loseAnswer("tried", TRY);
            shop.loseAnswer("cancelled", TRY);
            shop.succeed(shop.first, "confirmed", TRY);
            shop.loseAnswer("confirmed", CONFIRM);
        }
        outliveShortMemory();
        for (Shop shop : shops) {
            shop.service.forgetKeys();
            List<String> before = shop.service.keys();
            for (BranchEndpoint process : List.of(shop.open(SHORT_MEMORY), shop.second)) {
                shop.refuse(process, "tried", TRY, HEURISTIC);
                shop.refuse(process, "cancelled", CANCEL, HEURISTIC);
                shop.refuse(process, "confirmed", CONFIRM, HEURISTIC);
            }
            assertThat(shop.service.keys()).isEqualTo(before);
        }
    }

    @Test
    final void P8_aCallThatEndsAfterItsKeyMayBeForgottenNeedsAttention() throws Exception {
        List<Shop> shops = shops();
        List<Callable<BranchReply>> late = new ArrayList<>();
        for (Shop shop : shops) {
            late.add(shop.pauseTry(shop.open(SHORT_MEMORY), "1"));
            shop.succeed(shop.second, "1", CANCEL);
            shop.service.forgetKeys();
        }
        outliveShortMemory();
        for (Callable<BranchReply> each : late) {
            assertRefused(each.call(), HEURISTIC);
        }
        for (Shop shop : shops) {
            assertThat(shop.service.openAuthorisations()).isOne();
            shop.refuse(shop.second, "1", CANCEL, HEURISTIC);
        }
    }
}
