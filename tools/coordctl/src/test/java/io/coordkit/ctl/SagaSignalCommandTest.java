package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.console.internal.saga.SagaSection;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator looks at sagas that wait, and runs the commands that {@code saga show} prints. */
@Tag("extended")
class SagaSignalCommandTest extends SagaOperator {
    private static final SagaSignal<Integer> PAID = SagaSignal.named(
            "paid",
            Codec.of(cents -> cents.toString().getBytes(UTF_8), bytes -> Integer.valueOf(new String(bytes, UTF_8))));

    private volatile boolean refundFails;

    private final SagaStep<String, Integer> paid = SagaStep.signal(PAID, DAY, (step, input, cents) -> {
        if (refundFails) {
            throw new IOException("the till is locked");
        }
        Statements.on(step.connection()).update("INSERT INTO booked VALUES (?)", -cents);
    });
    private final SagaStep<String, Void> ship =
            SagaStep.local("ship", (step, input) -> shipped.add("for " + step.result(paid)));

    SagaSignalCommandTest() throws SQLException {}

    @Test
    void waitingSaga_isHealthy_andTakesASignalWithAValueAndARevision(@TempDir Path folder) throws IOException {
        startWaiting(order.step(paid).pivot(ship).deadline(Duration.ofHours(1)));
        Ctl listed = ctl("saga ls -o json");
        assertThat(listed.out()).contains("\"state\":\"running\"", "\"waits for\":\"signal\"");
        assertThat(TxnShop.values(listed, "until"))
                .containsExactly(show().deadline().orElseThrow().toString());
        assertThat(advice("cause")).contains("waits for the signal 'paid' until its deadline aborts it");
        assertThat(advice(WHAT)).contains("Nothing");
        assertThat(advice("to undo the saga")).contains("An accepted signal is compensated");
        assertThat(shown())
                .doesNotContain("saga stop", "saga retry", "saga settle", "attention", "runbook", "next attempt");
        assertThat(DoctorRun.of(Map.of("coordkit.sagas.database", pool.getJdbcUrl()))
                        .findings("ok", "coordkit_saga"))
                .hasSize(1);
        assertThat(ctl("saga retry o").expect(ExitCode.FAILED).err()).contains("a retry ends no wait");
        assertThat(ctl("saga stop o --reason=x").expect(ExitCode.FAILED).err()).contains("only waits");

        String send = "saga signal o --reason=lost --operator=ada --if-revision=" + show().revision();
        Path file = folder.resolve("value");
        assertThat(misuse(send)).contains("--value or --value-file");
        assertThat(misuse(send + " --value=TEXT")).contains("in place of TEXT");
        assertThat(misuse(send, "--value-file=" + Files.write(file, new byte[SagaSignal.MAX_BYTES + 1])))
                .contains("64 KiB");
        assertThat(misuse("saga signal o --reason=lost --value=15")).contains("--if-revision");
        ctl("saga signal o --reason=lost --value=15 --if-revision=old").expect(ExitCode.BUSY);
        ctl(send, "--value-file=" + Files.writeString(file, "4711")).expect(ExitCode.DONE);

        awaitEnd(SagaState.COMPLETED);
        assertThat(shipped).containsExactly("for 4711");
        assertThat(shown()).containsPattern("signal +ada +lost").doesNotContain("| 4711");
        assertThat(ctl("saga show o --data").out()).contains("signal paid (4 bytes)", "| 4711");
    }

    @Test
    void overdueSignal_isAwaitedAgain_andThenSentByHand() throws InterruptedException {
        startWaiting(order.pivot(SagaStep.local("pack", (step, input) -> {})).then(SagaStep.signal(PAID, DAY)));
        endWait("paid");
        awaitListed();
        assertThat(advice("state")).endsWith("overdue");
        assertThat(offered()).containsExactly("signal", "retry", "abandon");
        follow("to wait again");
        TxnShop.await("the new wait", () -> show().waitsFor().isPresent());
        assertThat(advice("cause")).contains("until the timeout at");

        endWait("paid");
        awaitListed();
        assertThat(advice(WHAT)).contains("A late signal still continues", "must have the identity");
        send(WHAT, "15");
        awaitEnd(SagaState.COMPLETED);
        assertThat(sagas.signal("o", PAID, 15)).isEqualTo(SignalOutcome.REPEATED);
    }

    @Test
    void unreadableValue_isDiscarded_orCorrectedWhileCompensating() {
        startWaiting(order.step(paid).pivot(ship));
        send("if the signal is lost", "ten");
        assertThat(awaitListed()).contains("The signal's value is refused");
        assertThat(offered()).containsExactly("signal", "retry", "discard", "cancel", "abandon");
        assertThat(bars()).containsExactly("paid: signal STOPPED 0", "ship: action OPEN 1");
        follow("Discard the value");
        TxnShop.await("the new wait", () -> show().waitsFor().isPresent());
        send("if the signal is lost", "eleven");
        awaitListed();
        assertThat(section()
                        .act(new ActionRequest("discard", "o", show().revision(), "ada", "mistake"))
                        .message())
                .contains("is settled");
        TxnShop.await("the new wait", () -> show().waitsFor().isPresent());

        send("if the signal is lost", "twelve");
        awaitListed();
        assertThat(advice("to undo the saga")).contains("stops again at the unreadable signal");
        follow("to undo the saga");
        awaitListed();
        assertThat(offered()).containsExactly("signal", "retry", "discard", "abandon");
        assertThat(advice("last resort")).contains("NOT compensated: 'paid'");
        send(WHAT, "12");
        awaitEnd(SagaState.COMPENSATED);
        assertThat(booked()).isEqualTo(-12);
        assertThat(shipped).isEmpty();
    }

    @Test
    void unreadableValue_isReadAgain_afterADeploy() {
        startWaiting(order.step(paid).pivot(ship));
        sagas.close();
        sagas = open(ledger);
        sagas.signal("o", SagaSignal.named("paid", Codec.text()), "ten");
        sagas.register(order.step(paid).pivot(ship));
        awaitListed();
        sagas.close();
        SagaStep<String, String> words =
                SagaStep.signal(SagaSignal.named("paid", Codec.text()), DAY, (step, input, value) -> {});
        sagas = open(ledger)
                .register(order.step(words)
                        .pivot(SagaStep.local("ship", (step, input) -> shipped.add(step.result(words)))));

        follow("if the step can read it now");

        awaitEnd(SagaState.COMPLETED);
        assertThat(shipped).containsExactly("ten");
    }

    @Test
    void failingCompensationOfAnEarlySignal_isSettledLikeALocalOne() throws SQLException {
        refundFails = true;
        startAsleepWithAnEarlySignal();
        assertThat(ctl("saga cancel o --reason=x").expect(ExitCode.DONE).out()).contains("signal is compensated too");
        assertThat(awaitListed()).contains("the till is locked");
        assertThat(bars())
                .containsExactly(
                        "book: action DONE 0",
                        "book: compensation OPEN 4",
                        "nap: aborted UNDONE 1",
                        "paid: signal DONE 2",
                        "paid: compensation FAILED 3");
        follow("if that cannot help");
        assertThat(advice(WHAT)).contains("compensation of step 'paid'");
        assertThat(shown()).doesNotContain("may still run", "saga signal");
        byHand("INSERT INTO booked VALUES (-15)");
        refundFails = false;
        follow(TOOK_EFFECT);
        awaitEnd(SagaState.COMPENSATED);
        assertThat(booked()).isEqualTo(-15);
    }

    @Test
    void compensationThatFailsBeforeCancelAnswers_isNotReportedAsNeverBegun() {
        refundFails = true;
        startAsleepWithAnEarlySignal();
        SagaAdmin slow = (SagaAdmin) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SagaAdmin.class}, (self, method, arguments) -> {
                    Object result = method.invoke(sagas.admin(), arguments);
                    if (method.getName().equals("cancel")) {
                        TxnShop.await("the failed compensation", () -> show().needsAttention());
                    }
                    return result;
                });
        assertThat(new SagaSection(() -> slow)
                        .act(new ActionRequest("cancel", "o", "", "ada", "mistake"))
                        .message())
                .contains("already needs attention", "signal is compensated too", "saga show o")
                .doesNotContain("Nothing is compensated");
    }

    @Test
    void sleepingSaga_takesNoSignalByHand_andAbandoningNamesItsUnusedSignal() {
        startAsleepWithAnEarlySignal();
        assertThat(shown())
                .contains("The saga sleeps at step 'nap' until 2")
                .containsPattern("waits for: +time")
                .containsPattern("paid +signalled");
        assertThat(offered()).containsExactly("cancel");
        assertThat(ctl("saga signal o --value=1 --reason=x --if-revision=" + show().revision())
                        .expect(ExitCode.FAILED)
                        .err())
                .contains("does not wait for a signal");
        assertThat(ctl("saga abandon o --reason=x").expect(ExitCode.DONE).out())
                .contains("NOT compensated: 'paid'")
                .doesNotContain("TOO_LATE");
        assertThat(booked()).isEqualTo(10);
    }

    private void startAsleepWithAnEarlySignal() {
        startWaiting(order.step(booking(false))
                .step(SagaStep.sleep("nap", DAY))
                .step(charge())
                .step(paid)
                .pivot(ship));
        assertThat(sagas.signal("o", PAID, 15)).isEqualTo(SignalOutcome.ACCEPTED);
    }

    private void startWaiting(Saga<String> saga) {
        start(saga);
        TxnShop.await("the wait", () -> show().waitsFor().isPresent());
    }

    private void endWait(String step) throws InterruptedException {
        sagas.find("o").orElseThrow().endWait(step);
    }

    private void send(String heading, String value) {
        ctl(advice(heading).split("coordctl ", 2)[1].replace("--value TEXT", "--value " + value))
                .expect(ExitCode.DONE);
    }

    private String misuse(String command, String... more) {
        return ctl(command, more).expect(ExitCode.CALLED_WRONGLY).err();
    }

    private String shown() {
        return ctl("saga show o").expect(ExitCode.DONE).out();
    }

    private SagaSection section() {
        return new SagaSection(sagas::admin);
    }

    /** The buttons of the console's page: the actions that the advice names, and that the row allows. */
    private List<String> offered() {
        ItemDetail item = section().show("o").orElseThrow();
        List<String> advised = Objects.requireNonNull(item.guide()).advice().stream()
                .map(advice -> advice.action())
                .filter(action -> !action.isEmpty())
                .toList();
        assertThat(item.row().actions()).containsAll(advised).doesNotContain("stop");
        return advised;
    }

    private List<String> bars() {
        return Objects.requireNonNull(section().show("o").orElseThrow().guide()).timeline().lanes().stream()
                .flatMap(lane -> lane.bars().stream()
                        .map(bar -> lane.name() + ": " + bar.label() + " " + bar.tone() + " " + bar.column()))
                .toList();
    }
}
