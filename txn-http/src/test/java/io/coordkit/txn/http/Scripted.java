package io.coordkit.txn.http;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TryReply;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.slf4j.MDC;

/** A participant and a log that record what they get, and answer as the test says. */
final class Scripted implements BranchEndpoint, InquiryEndpoint {
    final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    volatile Supplier<CompletionStage<TryReply>> reply =
            () -> CompletableFuture.completedStage(TryReply.of(Calls.DONE));
    volatile InquiryReply outcome = new InquiryReply.Undecided();
    volatile String context = "";

    TxnHandler handler(HttpAccess access) {
        return TxnHandler.of(Map.of("stock", this), Map.of("orders", this), access);
    }

    void answer(TryReply next) {
        reply = () -> CompletableFuture.completedStage(next);
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return tryForResult(call).thenApply(TryReply::reply);
    }

    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        context = MDC.get("gid") + " " + LogContext.currentTrace();
        received.add(call);
        return reply.get();
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        received.add(inquiry);
        return CompletableFuture.completedStage(outcome);
    }

    @Override
    public void close() {}
}
