package io.coordkit.txn.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TryReply;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JdkServerTest extends ServerCases {
    private final List<TxnServer> servers = new ArrayList<>();

    @Override
    URI mount(TxnHandler handler) {
        TxnServer server = Calls.serve(handler);
        servers.add(server);
        return Calls.url(server.port());
    }

    @AfterEach
    void stop() {
        servers.forEach(TxnServer::close);
    }

    @Test
    void answersAreSentWithoutNaglesDelay() {
        assertThat(System.getProperty("sun.net.httpserver.nodelay")).isEqualTo("true");
    }

    @Test
    void aClientThatStopsInTheMiddleOfARequest_losesItsConnection() throws IOException {
        TxnHandler handler = new Scripted().handler(HttpAccess.open());
        try (TxnServer server = TxnServer.start(Calls.ANY_PORT, handler, Duration.ofMillis(200))) {
            for (String part : List.of("POST / HT", RawHttp.head("POST / HTTP/1.1\ncontent-length: 9"))) {
                assertThatThrownBy(() -> RawHttp.exchange(Calls.url(server.port()), part))
                        .isInstanceOf(IOException.class)
                        .isNotInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    @Test
    void onTheApplicationsServerWithOneThread_aWaitingCallDelaysNoOther() throws Exception {
        Scripted service = new Scripted();
        CompletableFuture<TryReply> late = new CompletableFuture<>();
        service.reply = () -> CompletableFuture.completedStage(late.join());
        HttpServer server = HttpServer.create(Calls.ANY_PORT, 0);
        server.createContext("/coordkit", TxnServer.adapter(service.handler(Calls.ACCESS)));
        server.start();
        URI url = Calls.url(server.getAddress().getPort());
        try (BranchEndpoint client = Calls.participant(url);
                InquiryEndpoint log = Calls.inquiries(url)) {
            CompletionStage<BranchReply> waiting = client.call(Calls.TRY);
            Patiently.await("the call has arrived", Calls.MAX_WAIT, () -> !service.received.isEmpty());
            assertThat(Calls.get(log.ask(Calls.INQUIRY))).isEqualTo(new InquiryReply.Undecided());
            late.complete(TryReply.of(Calls.DONE));
            assertThat(Calls.get(waiting)).isEqualTo(Calls.DONE);
        } finally {
            late.cancel(false);
            server.stop(0);
        }
    }
}
