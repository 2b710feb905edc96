package io.coordkit.txn.http;

import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Answers outcome queries over HTTP at a fixed URL, for whichever coordinator runs at the moment. */
final class OrdersLog implements AutoCloseable {
    private volatile InquiryEndpoint current =
            inquiry -> CompletableFuture.failedStage(new IllegalStateException("no coordinator is running"));

    final TxnHandler handler = TxnHandler.inquiries(
            Map.<String, InquiryEndpoint>of("orders", inquiry -> current.ask(inquiry)), Calls.ACCESS);
    private final TxnServer server = Calls.serve(handler);
    final InquiryEndpoint client = HttpEndpoints.inquiries(url(), Calls.ACCESS);

    URI url() {
        return Calls.url(server.port());
    }

    void answerFrom(TxnService coordinator) {
        current = coordinator.inquiries();
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
