package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A participant asks the log for the decision. */
abstract class XaInquiryRules extends XaParticipantFixture {

    @Test
    void X36_withoutAnybodyToAsk_itIsRefused() {
        assertThatThrownBy(() -> XaParticipant.on(database, (handle, call, payload) -> {}, bytes -> "")
                        .open())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("shop")
                .hasMessageContaining("asks(...)");
    }

    @Test
    void X43_whatItCouldNotAskAbout_isRefused() throws Exception {
        XaParticipant<String> participant = openForThreePhases();
        for (Operation vote : List.of(Operation.TRY, Operation.CAN_COMMIT)) {
            BranchCall ofAnotherLog = call(gid, "1", vote, 1, "elsewhere", "first/1", "a");
            assertThat(ask(participant, ofAnotherLog))
                    .isInstanceOfSatisfying(
                            BranchReply.Refused.class,
                            refused -> assertThat(refused.reason()).contains("'elsewhere'", "asks(...)"));
        }
        assertThat(prepared()).isZero();
    }

    /** A name that is too long for XA IDs. */
    @Test
    void X56_aLogWithALongName_isAskedAboutItsBranches() throws Exception {
        String home = "order-service-production-in-europe";
        XaParticipant<String> participant = open(builder -> builder.asks(
                home,
                inquiry -> CompletableFuture.completedStage(
                        inquiry.origin().home().equals(home)
                                ? new InquiryReply.Confirm(1)
                                : new InquiryReply.Cancel(1, "asked as " + inquiry.origin()))));
        BranchCall tried = call(gid, "1", Operation.TRY, 1, home, "orders/1797936668170#abcd", "a");
        assertThat(ask(participant, tried)).isEqualTo(new BranchReply.Done());
        awaitCommitted(1, 0);
    }

    @Test
    void X41_whoAnswersSlowly_holdsUpNobodyElse() throws Exception {
        int many = 30;
        XaParticipant<String> participant = open(builder -> builder.asks(
                "slow",
                inquiry -> CompletableFuture.supplyAsync(
                        () -> new InquiryReply.Confirm(1), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))));
        for (int i = 0; i < many; i++) {
            assertThat(ask(participant, call(gid, "b" + i, Operation.TRY, 1, "slow", "first/1", "a")))
                    .isEqualTo(new BranchReply.Done());
        }
        await("all are committed, in less time than one after the other", () -> items() == many);
    }

    @Test
    void X41_whoNeverAnswers_orBlocks_orThrows_holdsUpNobodyElse() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        opened.add(end::countDown);
        XaParticipant<String> participant = open(builder -> builder.asks("silent", inquiry -> new CompletableFuture<>())
                .asks("blocked", inquiry -> {
                    Patiently.await("the test ends", MAX_WAIT.multipliedBy(3), () -> end.getCount() == 0);
                    return new CompletableFuture<>();
                })
                .asks("broken", inquiry -> {
                    throw new IllegalStateException("broken");
                }));
        int each = 5;
        for (int i = 0; i < each; i++) {
            for (String home : List.of("silent", "blocked", "broken", "home")) {
                BranchCall call = call(gid, home + i, Operation.TRY, 1, home, "first/1", "a");
                assertThat(ask(participant, call)).isEqualTo(new BranchReply.Done());
            }
        }
        outcome = new InquiryReply.Confirm(1);
        await("whose home answers is committed", () -> items() == each);
    }

    @Test
    void X60_anInquiryHasTheSentName_alsoAfterARestart() throws Exception {
        XaParticipant<String> first = open(builder -> builder.askEvery(Duration.ofHours(1)));
        // The hashes of these two names begin alike, so the second one gets a longer code.
        assertThat(ask(first, callAs("card", "aaaa", Operation.TRY, 1))).isEqualTo(new BranchReply.Done());
        assertThat(ask(first, callAs("card", "aaaa", Operation.CANCEL, 1))).isEqualTo(new BranchReply.Done());
        assertThat(ask(first, callAs("wallet-1209", "aaaa", Operation.TRY, 1))).isEqualTo(new BranchReply.Done());
        first.close();

        outcome = new InquiryReply.Cancel(1, "another run has committed");
        open();

        await("it is rolled back", () -> prepared() == 0);
        assertThat(askedAs).containsOnly("wallet-1209");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void X60_whatEndedAlone_asksWithTheSentName_afterARestart(boolean committed) throws Exception {
        leftAlone(committed).close();
        outcome = new InquiryReply.Cancel(1, "another run has committed");
        reachable = true;
        XaParticipant<String> restarted = openForThreePhases();

        await("it knows", () -> restarted.endedAlone(1).get(0).decided() != null);
        assertThat(askedAs).containsOnly("shop");
    }

    @Test
    void X60_onATableThatCannotStoreTheName_itIsAddedOrNoParticipantStarts() throws Exception {
        openForThreePhases().close();
        execute("ALTER TABLE coordkit_xa_three_phase DROP COLUMN sent_name");
        try {
            openForThreePhases();
        } catch (ConfigurationException e) { // H2's tables are never altered
            assertThat(e).hasMessageContaining("R__coordkit_txn_twophase_002.sql");
            execute("ALTER TABLE coordkit_xa_three_phase ADD COLUMN sent_name VARCHAR(64)");
        }

        execute("SELECT sent_name FROM coordkit_xa_three_phase");
    }

    @Test
    void X48_whatNobodyCanBeAskedAbout_isListed() throws Exception {
        XaParticipant<String> first = open();
        ask(first, Operation.TRY, "a", 1);
        first.close();
        XaParticipant<String> second = XaParticipant.<String>on(
                        database, (handle, call, payload) -> {}, XaParticipantFixture::text)
                .asks("elsewhere", inquiry -> CompletableFuture.completedStage(new InquiryReply.Cancel(1, "no")))
                .askEvery(Duration.ofMillis(50))
                .open();
        opened.add(0, second);
        await(
                "it is listed",
                () -> second.inDoubt().stream()
                        .anyMatch(waiting ->
                                waiting.gid().equals(gid) && waiting.age().toMillis() > 200));
        assertThat(prepared()).isEqualTo(1);
    }
}
