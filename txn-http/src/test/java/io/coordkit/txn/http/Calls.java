package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.config.Settings;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/** What the tests of this module send, and how they wait for answers. */
final class Calls {
    static final String SECRET = "the-same-secret-on-both-sides";
    static final HttpAccess ACCESS = HttpAccess.secret(SECRET);
    static final Duration MAX_WAIT = Duration.ofMinutes(1);
    static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    static final TxnOrigin ORIGIN = new TxnOrigin("orders", "shop/7#a1b2", 1, Instant.ofEpochMilli(1_800_000_000_000L));
    static final BranchCall TRY = call(Operation.TRY, "");
    static final Inquiry INQUIRY =
            new Inquiry("order/17", "1", ORIGIN).about("stock", TRY.payload().sha256());
    static final BranchReply DONE = new BranchReply.Done();

    static {
        Logger.getLogger("").setLevel(Level.SEVERE); // many tests make calls fail, and each such call is a warning
    }

    private Calls() {}

    static BranchCall call(Operation operation, String reason) {
        return new BranchCall("order/17", "1", "stock", operation, 1, ORIGIN, payload("2 apples"), reason);
    }

    static Payload payload(String text) {
        return Payload.of(text.getBytes(UTF_8));
    }

    static URI url(int port) {
        return URI.create("http://127.0.0.1:" + port + "/coordkit");
    }

    static Settings settings(Map<String, ?> values) {
        return new Settings("coordkit.tcc.endpoints.", values);
    }

    /** Opens an endpoint as a coordinator does, with a timeout that is long enough for a busy machine. */
    static BranchEndpoint participant(URI url) {
        return participant(url, Map.of("secret", SECRET));
    }

    static BranchEndpoint participant(URI url, Map<String, ?> settings) {
        return new HttpEndpointProvider().open(url, settings(settings), MAX_WAIT.multipliedBy(2));
    }

    static InquiryEndpoint inquiries(URI url) {
        return new RemoteLog(HttpEndpoints.sender(url, settings(Map.of("secret", SECRET)), MAX_WAIT.multipliedBy(2)));
    }

    static TxnServer serve(TxnHandler handler) {
        try {
            return TxnServer.start(ANY_PORT, handler);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Returns the failure of a stage that must fail. */
    static Throwable failure(CompletionStage<?> stage) {
        Throwable thrown = catchThrowable(() -> get(stage));
        assertThat(thrown).isInstanceOf(ExecutionException.class);
        return Objects.requireNonNull(thrown.getCause());
    }
}
