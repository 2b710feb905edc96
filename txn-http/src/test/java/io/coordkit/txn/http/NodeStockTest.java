package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stock service of examples/node, started and called as examples/README.md says. */
@Tag("extended")
class NodeStockTest {
    private static final String SECRET = "the-same-secret-on-both-sides";
    private static final ParticipantType<String, String> STOCK =
            ParticipantType.of("stock", Codec.text(), Codec.text());
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    @Test
    void tenApplesAreSold_althoughAnOrderIsCancelledAndTheServiceIsKilled(@TempDir Path directory) throws IOException {
        withStock(
                directory,
                tcc -> assertThat(order(tcc, "first", "2 apples").orElseThrow()).isEqualTo("apples-1"));

        withStock(directory, tcc -> {
            assertThat(order(tcc, "too-many", "5 apples", "4 apples"))
                    .isInstanceOfSatisfying(
                            Outcome.Aborted.class,
                            aborted -> assertThat(aborted.reason()).contains("Only 3 apples are left"));
            assertThat(order(tcc, "the-rest", "8 apples").orElseThrow()).isEqualTo("apples-3");
        });

        assertThat(directory.resolve("stock.json")).content().contains("\"free\":0,\"reserved\":0");
    }

    @Test
    void aRequestThatFailsACheck_isAnsweredAsThePageSays(@TempDir Path directory) throws IOException {
        try (TxnServer home = serve(inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()));
                NodeProcess stock = start(directory, home)) {
            URI url = stock.url();
            assertThat(answer(url, SECRET, "another-secret-altogether")).startsWith("HTTP/1.1 401");
            assertThat(answer(url, "POST", "PUT")).startsWith("HTTP/1.1 405");
            assertThat(answer(url, "content-length: 8", "content-length: 1048577"))
                    .startsWith("HTTP/1.1 413");
            assertThat(answer(url, "payload-length: 8", "payload-length: 9")).startsWith("HTTP/1.1 400");
            assertThat(answer(url, "epoch: 1", "epoch: 0")).startsWith("HTTP/1.1 400");
            assertThat(answer(url, "participant: stock", "participant: Stock")).contains("UNKNOWN_PARTICIPANT");
            assertThat(answer(url, "operation: try", "operation: can-commit")).contains("UNSUPPORTED");
            assertThat(answer(url, "home: orders", "home: returns")).contains("UNSUPPORTED");
            assertThat(answer(url, "2 apples", "2,apples")).contains("UNSUPPORTED");
            assertThat(answer(url, "2 apples", "1 apples"))
                    .startsWith("HTTP/1.1 200")
                    .contains("apples-1");
        }
    }

    /** Sends the first request that txn-http/PROTOCOL.md shows, with one change. */
    private static String answer(URI url, String text, String replacement) throws IOException {
        String page = Files.readString(Path.of("PROTOCOL.md"));
        int begin = page.indexOf("POST /coordkit");
        String request = page.substring(begin, page.indexOf("\n```", begin))
                .replace("\n\n", "\nhost: stock\nconnection: close\ncontent-length: 8\n\n")
                .replace("\n", "\r\n");
        assertThat(request).contains(text);
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.setSoTimeout((int) MAX_WAIT.toMillis());
            socket.getOutputStream().write(request.replace(text, replacement).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Returns the outcome with the last reservation. */
    private static Outcome<String> order(Tcc tcc, String gid, String... items) throws InterruptedException {
        return tcc.begin(gid).timeout(MAX_WAIT).awaitPhase2(MAX_WAIT).run(tx -> {
            String reservation = "";
            for (String item : items) {
                reservation = tx.call(STOCK, item);
            }
            return reservation;
        });
    }

    private static void withStock(Path directory, ThrowingConsumer<Tcc> orders) throws IOException {
        CompletableFuture<InquiryEndpoint> log = new CompletableFuture<>();
        try (TxnServer home = serve(inquiry -> log.thenCompose(opened -> opened.ask(inquiry)));
                NodeProcess stock = start(directory, home)) {
            Properties settings = new Properties();
            settings.setProperty(
                    "coordkit.tcc.log", directory.resolve("log").toUri().toString());
            settings.setProperty("coordkit.tcc.home", "orders");
            settings.setProperty("coordkit.tcc.participants.stock", stock.url().toString());
            settings.setProperty("coordkit.tcc.endpoints.secret", SECRET);
            settings.setProperty("coordkit.require-server", "false");
            try (Coordkit kit = Patiently.open(() -> Coordkit.open(CoordkitConfig.fromProperties(settings)))) {
                log.complete(kit.tcc().inquiries());
                orders.accept(kit.tcc());
            }
        }
    }

    private static TxnServer serve(InquiryEndpoint inquiries) throws IOException {
        return TxnServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                TxnHandler.inquiries(Map.of("orders", inquiries), HttpAccess.secret(SECRET)));
    }

    private static NodeProcess start(Path directory, TxnServer home) {
        String file = directory.resolve("stock.json").toString();
        String ordersUrl = "http://127.0.0.1:" + home.port() + "/coordkit";
        return NodeProcess.start(
                "../examples/node/stock.mjs",
                directory,
                Map.of("SECRET", SECRET, "PORT", "0", "ORDERS_URL", ordersUrl, "STOCK_FILE", file));
    }
}
