package io.coordkit.console.internal.web;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.outbox.MessageSection;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult.Kind;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * While an operator reads a page, Coordkit retries the failed call. Only a real change rejects the operator's action.
 */
@Tag("extended")
class RoutineRepeatsTest {
    private static String seen(Section section, String key) throws InterruptedException {
        return section.show(key).orElseThrow().row().seen();
    }

    private static Kind act(Section section, String action, String key, String seen) throws InterruptedException {
        return section.act(new ActionRequest(action, key, seen, "ada", "ticket 4711"))
                .kind();
    }

    @ParameterizedTest
    @CsvSource({
        "skip, 550 no mailbox, 550 no mailbox, DONE",
        "retry, 550 no mailbox, 550 no mailbox, DONE",
        "skip, Request 7f3a-11 failed at 10:15:01 after 31 ms, Request b0c4-e9 failed at 10:16:02 after 210 ms, DONE",
        "skip, 550 no mailbox, Read timed out, CHANGED",
        "skip, Status 400, Status 503, CHANGED"
    })
    void message(String action, String first, String second, Kind expected) throws Exception {
        try (Shop shop = new Shop()) {
            OutboxAdmin admin = shop.kit.outbox().admin();
            Section section = new MessageSection(() -> admin);
            shop.error = first;
            String id = shop.message("mail", "ada");
            String seen = seen(section, id);

            shop.error = second;
            assertThat(admin.retry(id, 1)).isTrue();
            Patiently.await(
                    "the repeat",
                    Shop.MAX_WAIT,
                    () -> admin.show(id).orElseThrow().failures() == 2);

            assertThat(act(section, action, id, seen)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, DONE", "true, NOT_FOUND"})
    void skip_waitsForARepeatThatIsRunning(boolean succeeds, Kind expected) throws Exception {
        try (Shop shop = new Shop()) {
            OutboxAdmin admin = shop.kit.outbox().admin();
            String id = shop.message("mail", "ada");
            Section section = new MessageSection(() -> admin);
            String seen = seen(section, id);
            CompletableFuture<Boolean> answer = new CompletableFuture<>();
            shop.beforeWork = answer::join;
            assertThat(admin.retry(id, 1)).isTrue();
            Patiently.await(
                    "the repeat",
                    Shop.MAX_WAIT,
                    () -> admin.show(id).orElseThrow().isBeingDelivered());
            assertThat(act(section, "retry", id, seen)).isEqualTo(Kind.DONE);
            if (succeeds) {
                shop.repaired.add("mail");
            }

            var _ = answer.completeOnTimeout(true, 300, TimeUnit.MILLISECONDS);

            assertThat(act(section, "skip", id, seen)).isEqualTo(expected);
            assertThat(admin.skipped("", 1)).hasSize(succeeds ? 0 : 1);
        }
    }

    /** The log's note is written again when the coordinator gives up the second branch. */
    @ParameterizedTest
    @CsvSource({"refused, DONE", "disk full, CHANGED"})
    void transaction(String lastError, Kind expected) throws Exception {
        CompletableFuture<Boolean> bankIsAtItsLastAttempt = new CompletableFuture<>();
        CompletableFuture<BranchReply> lastAnswer = new CompletableFuture<>();
        BranchEndpoint both = call -> {
            if (call.operation() == Operation.TRY) {
                return CompletableFuture.completedFuture(new BranchReply.Done());
            }
            CompletableFuture<BranchReply> failure = CompletableFuture.failedFuture(new IOException("refused"));
            if (call.participant().equals("stock")) {
                return bankIsAtItsLastAttempt.thenCompose(any -> failure);
            }
            return call.attempt() == 2 && bankIsAtItsLastAttempt.complete(true) ? lastAnswer : failure;
        };
        Map<String, String> settings = Map.of(
                "coordkit.tcc.log", Servers.shared().h2().createDatabase(Shop.newName()),
                "coordkit.tcc.max-attempts", "2",
                "coordkit.tcc.call-timeout", "2m",
                "coordkit.tcc.participants.stock", "app:both",
                "coordkit.tcc.participants.bank", "app:both");
        try (Coordkit kit = Patiently.open(
                () -> Coordkit.open(CoordkitConfig.fromMap(settings).withClients(Map.of("both", both))))) {
            var _ = kit.tcc()
                    .begin("order")
                    .timeout(Shop.MAX_WAIT)
                    .awaitPhase2(Duration.ZERO)
                    .run(tx -> {
                        tx.enlist(raw("stock"), new byte[1]);
                        return tx.enlist(raw("bank"), new byte[1]);
                    });
            awaitNote(kit, "(bank): 1 attempts");
            Section section = LiveSections.of(LiveParts.of(kit)).get(0);
            String seen = seen(section, "order");

            lastAnswer.completeExceptionally(new IOException(lastError));
            awaitNote(kit, "(bank): 2 attempts");

            assertThat(act(section, "force-commit", "order", seen)).isEqualTo(expected);
        }
    }

    private static void awaitNote(Coordkit kit, String words) {
        Patiently.await(
                words,
                Shop.MAX_WAIT,
                () -> kit.tcc().admin().needingAttention(1).stream()
                        .anyMatch(status -> status.note().contains(words)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void branch(boolean isExternal) throws Exception {
        try (FailingBranch branch = new FailingBranch(isExternal, Operation.CONFIRM)) {
            Section section = branch.section();
            String failing = seen(section, "order-1/1");
            while (section.attention().count() == 0) {
                assertThatThrownBy(() -> branch.send(Operation.CONFIRM)).hasRootCauseMessage("out of order");
            }
            assertThat(act(section, "stop", "order-1/1", failing)).isEqualTo(Kind.DONE);

            String stopped = seen(section, "order-1/1");
            assertThat(branch.send(Operation.CONFIRM)).isInstanceOf(BranchReply.Refused.class);
            assertThat(act(section, "took-effect", "order-1/1", failing)).isEqualTo(Kind.CHANGED);
            assertThat(act(section, "took-effect", "order-1/1", stopped)).isEqualTo(Kind.DONE);
        }
    }
}
