package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.LONG;
import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An operator sees each stuck external branch of {@code docs/production/runbook.md}, and follows the advice of
 * coordctl.
 */
@Tag("slow")
@Tag("extended")
class StuckBranchesTest extends BranchCases {
    private static final ParticipantType<String, String> TYPE = ParticipantType.of("card", Codec.text(), Codec.text());

    private final CardProvider provider = new CardProvider();
    private final PaymentService service = provider.service;
    private int refunds;

    StuckBranchesTest() {
        super("outside");
    }

    @Override
    void assertData(int sales) {
        assertThat(service.openAuthorisations()).isZero();
        assertThat(service.payments() - refunds).isEqualTo(sales);
    }

    private GuardedParticipantBuilder<String> outside(DataSource database) {
        return GuardedParticipant.outside(database, TYPE, provider, KeyGuarantee.repeatsAnswers(Duration.ofDays(1)));
    }

    private Coordkit outage(Operation failing) throws InterruptedException {
        provider.goDown(failing);
        return stuck(outside(database(Store.H2)), failing);
    }

    /** Ends the outage, and delays a retry of another process on its way. The returned action lets it arrive. */
    private Runnable delayedRepeat() {
        AtomicBoolean isDelayed = new AtomicBoolean();
        CompletableFuture<Boolean> arrival = new CompletableFuture<>();
        service.use((operation, isAnswer) -> {
            if (!isDelayed.getAndSet(true)) {
                arrival.join();
            }
        });
        GuardedParticipant other = outside(pool).asksNobody().open();
        opened.push(other::close);
        opened.push(() -> arrival.complete(true));
        var reply = other.call(sent.get(sent.size() - 1));
        await("the delay", isDelayed::get);
        return () -> {
            arrival.complete(true);
            assertThat(reply).succeedsWithin(LONG);
        };
    }

    @Test
    void anOutage() throws Exception {
        Coordkit kit = outage(CONFIRM);
        Ctl shown = listed();
        assertThat(shown.out()).contains("connection refused");

        provider.comeBack();
        follow(shown, "If its coordinator has given up");

        assertEnded(kit, CONFIRM);
    }

    @ParameterizedTest
    @CsvSource({
        "H2, TRY, false, if nothing is reserved",
        "MARIADB, TRY, true, if exactly one whole reservation exists",
        "POSTGRESQL, CONFIRM, false, Run it again",
        "H2, CONFIRM, true, work is done exactly once",
        "H2, CANCEL, false, Run it again"
    })
    void aStoredError(Store store, Operation failing, boolean tookEffect, String finding) throws Exception {
        provider.failNext(failing, tookEffect);
        Coordkit kit = stuck(outside(database(store)), failing);

        Ctl shown = stopped();
        assertThat(shown.out()).contains("500, stored", "key of try", "stopped by");
        ctl("outside settle order/1 --no-effect --reason x").expect(ExitCode.CALLED_WRONGLY);
        ctl("outside settle order/1 --no-effect --reason x --if-revision 0").expect(ExitCode.BUSY);

        assertEnds(kit, follow(shown, finding), failing);
    }

    @Test
    void aConfirmThatIsRefusedForGood() throws Exception {
        Coordkit kit = outage(CONFIRM);
        provider.comeBack();
        service.cancel("expiry", "", "authorisation-1");
        kit.tcc().admin().retry("order");
        awaitRefusal(kit, "unknown or cancelled");

        Ctl shown = stopped();
        assertThat(shown.out()).contains("unknown or cancelled", "would fail too, do its work by hand");
        service.capture("by hand", service.authorise("another card", "a"));

        assertEnds(kit, follow(shown, "done exactly once"), CONFIRM);
    }

    @Test
    void aCancelThatKillsItsProcess() throws Exception {
        Coordkit kit = outage(CANCEL);
        afterDeaths(kit, "coordkit_tcc_outside");

        provider.comeBack();

        assertEnds(kit, follow(listed(), "If you have removed the cause"), CANCEL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingOrUnreadableResult(boolean isGiven, @TempDir Path folder) throws Exception {
        provider.failNext(TRY, true);
        Coordkit kit = stuck(outside(database(Store.H2)), TRY);
        String wrong = isGiven ? " --result-file " + Files.write(folder.resolve("result"), new byte[] {-1}) : "";
        Ctl misread = new Ctl(ExitCode.DONE, stopped().out().replace(" --result RESULT", wrong), "");
        follow(follow(misread, "one whole reservation"), "If its transaction needs attention");
        awaitRefusal(kit, "without a result that fits");

        Ctl shown = listed();
        assertThat(shown.out()).contains("as the participant's codec writes it");

        assertEnds(kit, follow(shown, "one whole reservation"), TRY);
    }

    @Test
    void aLateConfirm_thatIsTheOnlyOne() throws Exception {
        Coordkit kit = outage(CONFIRM);
        Runnable arrive = delayedRepeat();
        follow(stopped(), "Run it again");
        arrive.run();

        assertEnds(kit, follow(listed(), "done exactly once"), CONFIRM);
    }

    @Test
    void aLateConfirm_thatChargesAgain() throws Exception {
        Coordkit kit = outage(CONFIRM);
        Runnable arrive = delayedRepeat();
        assertEnds(kit, follow(stopped(), "Run it again"), CONFIRM);
        arrive.run();

        Ctl shown = listed();
        assertThat(shown.out()).contains("undo that of the late call").doesNotContain("--no-effect");
        refunds++;
        follow(shown, "done exactly once");

        assertEnded(kit, CONFIRM);
    }

    @Test
    void aLateTry_afterTheAbort() throws Exception {
        Coordkit kit = outage(TRY);
        Runnable arrive = delayedRepeat();
        assertEnds(kit, follow(stopped(), "if nothing is reserved"), TRY);
        arrive.run();

        assertEndsWithACancelByHand(kit, "succeeded after the branch was settled");
    }

    @Test
    void aKeyThatIsAnsweredInTwoWays() throws Exception {
        Coordkit kit = outage(TRY);
        Runnable arrive = delayedRepeat();
        service.decline(true);
        kit.tcc().admin().retry("order");
        assertEnded(kit, TRY);
        service.decline(false);
        service.forgetKeys();
        arrive.run();

        assertEndsWithACancelByHand(kit, "in two ways");
    }

    private void assertEndsWithACancelByHand(Coordkit kit, String problem) throws Exception {
        Ctl shown = listed();
        assertThat(shown.out()).contains(problem, service.keys().get(0));
        assertThat(service.openAuthorisations()).isOne();
        service.cancel("by hand", "", "authorisation-1");
        follow(shown, "nothing is reserved");
        assertEnded(kit, TRY);
    }

    @Test
    void participantsInASchemaOfTheirOwn_areFoundBesideTheLog() throws Exception {
        DataSource database = database(Store.POSTGRESQL);
        TxnShop.execute(pool.getJdbcUrl(), "CREATE SCHEMA payments");
        provider.failNext(CONFIRM, false);
        stuck(outside(database).schema("payments"), CONFIRM);
        settings.put("coordkit.participants.schema", "payments");

        assertThat(listed().out()).contains("500, stored");
    }

    @Test
    void aKeyOlderThanDeclared_whichTheProviderStillKnows() throws Exception {
        provider.failNext(CONFIRM, false);
        Coordkit kit = stuck(outside(database(Store.H2)), CONFIRM);
        refusedAfter(kit, "UPDATE coordkit_tcc_outside SET decided_ms = 1", "forgotten");

        Ctl transaction = ctl("txn show order");
        assertThat(transaction.out()).contains("Settle the branch");
        Ctl shown = follow(transaction, "participant's settings");
        assertThat(shown.out()).isEqualTo(listed().out()).doesNotContain("outside retry");

        assertEnds(kit, follow(shown, "Run it again"), CONFIRM);
    }

    @Test
    void branchesWhoseLogIsNotAsked_arePagedInTheConsole_andEndWithAsks() throws Exception {
        GuardedParticipant participant =
                outside(database(Store.H2)).asksNobody().open();
        Coordkit kit = start("tcc", participant);
        tryOfADeadCoordinator(participant, "1");
        tryOfADeadCoordinator(participant, "a/b");

        Section live = LiveSections.of(LiveParts.of(kit)).get(1);
        String next = live.list(new SectionQuery(Map.of(), "", 1)).next();
        assertThat(live.list(new SectionQuery(Map.of(), next, 9)).rows())
                .extracting(row -> row.key())
                .containsExactly("order/a%2Fb");
        assertThat(live.attention().count()).isEqualTo(2);
        assertThat(live.list(new SectionQuery(Map.of("state", "attention"), "", 9))
                        .rows())
                .hasSize(2)
                .allMatch(row -> row.actions().isEmpty());
        assertThat(ctl("outside show order/a%2Fb").out()).contains("asks(...) for the log 'default'");

        TxnShop.execute(pool.getJdbcUrl(), "UPDATE coordkit_tcc_outside SET due_ms = 1");
        opened.push(outside(pool).asks("default", kit.tcc().inquiries()).open()::close);
        await("the cancels", () -> participant.admin().list("", 1).isEmpty());
        assertThat(service.openAuthorisations()).isZero();
    }
}
