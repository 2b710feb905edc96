package io.coordkit.txn.http;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.internal.ServerFailures;
import io.coordkit.txn.internal.ServerThreads;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes each call of a saga to the participant that it names, as {@link BranchCallDispatcher} does. Thread-safe. */
final class SagaCallDispatcher {
    private static final Logger log = LoggerFactory.getLogger(TxnHandler.class);

    private final Map<String, SagaEndpoint> participants;
    private final ServerThreads threads = ServerThreads.forEndpoints("coordkit-http-saga");
    private final ServerFailures failures = new ServerFailures(log, "Its saga repeats the call");

    SagaCallDispatcher(Map<String, ? extends SagaEndpoint> participants) {
        this.participants = Map.copyOf(participants);
    }

    CompletionStage<HttpAnswer> call(ReceivedRequest request, byte[] body) {
        SagaCall call = request.sagaCall(body);
        String operation = request.operation();
        return serve(
                call,
                call.participant(),
                List.of(operation, call.sagaName(), call.step()),
                request.context(call.sagaId()),
                operation.equals(HttpProtocol.ACT)
                        ? endpoint -> endpoint.act(call)
                        : endpoint -> endpoint.compensate(call).thenApply(TryReply::of),
                answer -> answer.with(HttpProtocol.OPERATION, operation)
                        .with(HttpProtocol.RUN, call.run())
                        .with(HttpProtocol.STEP, call.step()));
    }

    CompletionStage<HttpAnswer> forget(ReceivedRequest request, byte[] body) {
        List<String> runs = request.endedRuns(body);
        String participant = request.participant();
        return serve(
                "Forgetting " + runs.size() + " runs at participant '" + participant + "'",
                participant,
                HttpProtocol.FORGET,
                request.context(""),
                endpoint -> endpoint.forget(participant, runs).thenApply(TryReply::of),
                answer -> answer.with(HttpProtocol.OPERATION, HttpProtocol.FORGET));
    }

    private CompletionStage<HttpAnswer> serve(
            Object call,
            String participant,
            Object kind,
            LogContext context,
            Function<SagaEndpoint, CompletionStage<TryReply>> method,
            UnaryOperator<HttpAnswer> repeat) {
        SagaEndpoint endpoint = participants.get(participant);
        if (endpoint == null) {
            return CompletableFuture.completedStage(
                    repeat.apply(HttpAnswer.vote(BranchCallDispatcher.unknown(participant, participants))));
        }
        Supplier<CompletionStage<TryReply>> work = () -> context.call(() -> method.apply(endpoint));
        CompletionStage<TryReply> reply = BranchCallDispatcher.reply(
                endpoint.mayBlock() ? threads.call(participant, kind, work) : BranchCallDispatcher.here(work));
        return reply.thenApply(HttpAnswer::vote).thenApply(repeat).exceptionally(failure -> {
            Throwable cause = Causes.unwrap(failure);
            context.run(() -> failures.report(call, cause));
            return BranchCallDispatcher.unanswered("participant", cause, repeat);
        });
    }
}
