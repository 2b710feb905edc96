package io.coordkit.console.internal.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import java.io.InputStream;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The overview reports a cancel that is being retried, long before the transaction needs an operator. */
class PendingCancelTest {
    private static final ParticipantType<String, String> STOCK =
            ParticipantType.of("stock", Codec.text(), Codec.text());

    private final AtomicBoolean isDead = new AtomicBoolean(true);
    private final BranchEndpoint stock = call -> isDead.get()
            ? CompletableFuture.failedFuture(new ConnectException("Connection refused"))
            : CompletableFuture.completedFuture(new BranchReply.Done());

    @Test
    void transactions_areDelayed_untilTheParticipantReturns() throws InterruptedException {
        CoordkitConfig config = CoordkitConfig.fromMap(Map.of(
                        "coordkit.tcc.log", Servers.shared().h2().createDatabase(Shop.newName()),
                        "coordkit.tcc.retry-max", "500ms",
                        "coordkit.tcc.max-attempts", "1000",
                        "coordkit.tcc.participants.stock", "app:stock"))
                .withClients(Map.of("stock", stock));
        try (Coordkit kit = Patiently.open(() -> Coordkit.open(config))) {
            ConsoleHandler console =
                    new ConsoleHandler(Parcels.OWNER, LiveSections.of(LiveParts.of(kit)), true, Threads.ofOpener());
            Outcome<String> order =
                    kit.tcc().begin("order").timeout(Duration.ofSeconds(1)).run(tx -> tx.enlist(STOCK, "book"));
            assertThat(order).isInstanceOf(Outcome.Aborted.class);

            Patiently.await(
                    "the delay shows", Shop.MAX_WAIT, () -> overview(console).contains("\"delayed\":true"));
            assertThat(kit.tcc().admin().needingAttention(1)).isEmpty();

            isDead.set(false);
            Patiently.await(
                    "the delay ends", Shop.MAX_WAIT, () -> overview(console).contains("\"delayed\":false"));
        }
    }

    private static String overview(ConsoleHandler console) {
        ConsoleRequest request = new ConsoleRequest(
                "GET",
                "api/attention",
                "section=transactions",
                name -> null,
                InputStream.nullInputStream(),
                "localhost:80",
                "ada",
                false,
                Map.of());
        return new String(console.handle(request).body(), UTF_8);
    }
}
