package io.coordkit.txn.http;

import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import java.util.concurrent.CompletionStage;

/** Asks a transaction log in another process for outcomes. Thread-safe. */
final class RemoteLog implements InquiryEndpoint {
    /** While a log hangs, a participant asks about hundreds of branches. Each open outcome query takes a thread. */
    static final int MAX_OPEN = 32;

    private final RequestSender sender;

    RemoteLog(RequestSender sender) {
        this.sender = sender;
        sender.limitOpenRequests(MAX_OPEN);
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        return CancellableStages.map(sender.send(RequestWriter.of(inquiry)), ReceivedAnswer::toInquiry);
    }

    @Override
    public void close() {
        sender.close();
    }
}
