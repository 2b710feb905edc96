package io.coordkit.txn.http;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.internal.ServerFailures;
import io.coordkit.txn.internal.ServerThreads;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each call to the participant that it names, and each outcome query to the log that it names. Never blocks. Its
 * methods throw an {@link IllegalArgumentException} for a malformed request. Thread-safe.
 */
final class BranchCallDispatcher {
    private static final Logger log = LoggerFactory.getLogger(TxnHandler.class);

    private final Map<String, BranchEndpoint> participants;
    private final Map<String, InquiryEndpoint> homes;
    private final ServerThreads callThreads = ServerThreads.forEndpoints("coordkit-http-call");
    private final ServerThreads inquiryThreads = ServerThreads.forEndpoints("coordkit-http-inquiry");
    private final ServerFailures failedCalls = new ServerFailures(log, "Its coordinator repeats the call");
    private final ServerFailures failedInquiries = new ServerFailures(log, "The participant asks again");

    BranchCallDispatcher(
            Map<String, ? extends BranchEndpoint> participants, Map<String, ? extends InquiryEndpoint> homes) {
        this.participants = Map.copyOf(participants);
        this.homes = Map.copyOf(homes);
    }

    CompletionStage<HttpAnswer> call(ReceivedRequest request, byte[] body) {
        BranchCall call = request.call(body);
        BranchEndpoint endpoint = participants.get(call.participant());
        if (endpoint == null) {
            return CompletableFuture.completedStage(HttpAnswer.to(call, unknown(call.participant(), participants)));
        }
        Supplier<CompletionStage<TryReply>> work = request.wantsResult(call)
                ? () -> endpoint.tryForResult(call)
                : () -> endpoint.call(call).thenApply(TryReply::of);
        LogContext context = request.context(call.gid());
        Supplier<CompletionStage<TryReply>> served = () -> context.call(() -> ServedCalls.serve(work));
        Object kind = List.of(call.operation(), call.attempt() > 1);
        return reply(endpoint.mayBlock() ? callThreads.call(call.participant(), kind, served) : here(served))
                .thenApply(reply -> HttpAnswer.to(call, reply))
                .exceptionally(failure -> context.call(() -> failed(call, Causes.unwrap(failure))));
    }

    private HttpAnswer failed(BranchCall call, Throwable cause) {
        failedCalls.report(call, cause);
        return unanswered("participant", cause, busy -> busy.about(call));
    }

    /**
     * Returns the answer after a failure. Unless it is an error, {@code repeat} adds the headers of the request. An error
     * ends the connection, so that a layer-4 load balancer can send the retry to another instance.
     */
    static HttpAnswer unanswered(String who, Throwable cause, UnaryOperator<HttpAnswer> repeat) {
        if (cause instanceof ClosingException) {
            return HttpAnswer.error(503, ClosingException.ANSWER).lastOfConnection();
        }
        return ServerFailures.isBusy(cause)
                ? repeat.apply(HttpAnswer.busy(who))
                : HttpAnswer.error(500, ServerFailures.forCaller(who, cause)).lastOfConnection();
    }

    static TryReply unknown(String participant, Map<String, ?> served) {
        return TryReply.of(new BranchReply.Refused(
                BranchReply.Code.UNKNOWN_PARTICIPANT,
                "no participant '" + participant + "' is served here, only " + names(served) + ". "
                        + Remedy.SERVE_PARTICIPANT));
    }

    CompletionStage<HttpAnswer> inquiry(ReceivedRequest request) {
        Inquiry inquiry = request.inquiry();
        InquiryEndpoint home = NamedLogs.find(homes, inquiry.origin()).orElse(null);
        if (home == null) {
            return CompletableFuture.completedStage(HttpAnswer.error(
                    404, "transaction log '" + inquiry.origin().home() + "' is not served here, only " + names(homes)));
        }
        LogContext context = request.context(inquiry.gid());
        Supplier<CompletionStage<InquiryReply>> work = () -> context.call(() -> home.ask(inquiry));
        return reply(inquiryThreads.call(inquiry.origin().home(), HttpProtocol.INQUIRE, work))
                .thenApply(reply -> HttpAnswer.to(inquiry, reply))
                .exceptionally(failure -> failed(inquiry, Causes.unwrap(failure)));
    }

    private HttpAnswer failed(Inquiry inquiry, Throwable cause) {
        failedInquiries.report("Inquiry gid=" + inquiry.gid() + " branch=" + inquiry.branch(), cause);
        return HttpAnswer.error(500, ServerFailures.forOutcomeQuery(cause));
    }

    /** Applications can write their own endpoints. If such an endpoint throws or returns null, the stage fails. */
    static <T> CompletionStage<T> reply(CompletionStage<CompletionStage<T>> called) {
        return called.thenCompose(stage -> stage)
                .thenApply(reply -> Objects.requireNonNull(reply, "The endpoint returned null instead of a reply"));
    }

    /** Calls an endpoint that never blocks. */
    static <T> CompletionStage<T> here(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Runnable::run);
    }

    private static List<String> names(Map<String, ?> endpoints) {
        return endpoints.keySet().stream().sorted().toList();
    }
}
