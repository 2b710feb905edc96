package io.coordkit.txn.grpc;

import io.coordkit.txn.grpc.v1.BranchAck;
import io.coordkit.txn.grpc.v1.BranchRequest;
import io.coordkit.txn.grpc.v1.ParticipantGrpc;
import io.coordkit.txn.grpc.v1.TryAck;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The gRPC service that passes each call to the participant that the call names. It never blocks, because participants
 * answer on threads of their own. Thread-safe.
 */
final class ParticipantService extends ParticipantGrpc.ParticipantImplBase {
    private final ServerReplies replies = new ServerReplies("participant", "Its coordinator repeats the call");
    private final Map<String, BranchEndpoint> participants;

    ParticipantService(Map<String, BranchEndpoint> participants) {
        this.participants = Map.copyOf(participants);
    }

    @Override
    public void try_(BranchRequest request, StreamObserver<BranchAck> answer) {
        serve(Operation.TRY, request, answer);
    }

    @Override
    public void canCommit(BranchRequest request, StreamObserver<BranchAck> answer) {
        serve(Operation.CAN_COMMIT, request, answer);
    }

    @Override
    public void preCommit(BranchRequest request, StreamObserver<BranchAck> answer) {
        serve(Operation.PRE_COMMIT, request, answer);
    }

    @Override
    public void confirm(BranchRequest request, StreamObserver<BranchAck> answer) {
        serve(Operation.CONFIRM, request, answer);
    }

    @Override
    public void cancel(BranchRequest request, StreamObserver<BranchAck> answer) {
        serve(Operation.CANCEL, request, answer);
    }

    @Override
    public void tryForResult(BranchRequest request, StreamObserver<TryAck> answer) {
        serve(Operation.TRY, request, answer, BranchEndpoint::tryForResult, TryReply::reply, AckMessages::toTryAck);
    }

    private void serve(Operation operation, BranchRequest request, StreamObserver<BranchAck> answer) {
        serve(operation, request, answer, BranchEndpoint::call, reply -> reply, AckMessages::toBranchAck);
    }

    /**
     * @param <R> the type of the endpoint's reply
     * @param <A> the type of the message that is sent, unless the vote is a refusal
     */
    private <R, A> void serve(
            Operation operation,
            BranchRequest request,
            StreamObserver<A> answer,
            BiFunction<BranchEndpoint, BranchCall, CompletionStage<R>> method,
            Function<R, BranchReply> vote,
            Function<R, A> ack) {
        BranchEndpoint endpoint = participants.get(request.getParticipant());
        if (endpoint == null) {
            answer.onError(ServerReplies.unknown(request.getParticipant(), participants));
            return;
        }
        BranchCall call;
        try {
            call = toCall(operation, request);
        } catch (IllegalArgumentException e) {
            answer.onError(ServerReplies.malformed(e));
            return;
        }
        replies.send(
                call,
                TraceHeaders.context(call.gid()).call(() -> ServedCalls.serve(() -> method.apply(endpoint, call))),
                answer,
                vote,
                ack);
    }

    private static BranchCall toCall(Operation operation, BranchRequest request) {
        BranchHeaders headers = BranchServerInterceptor.HEADERS.get();
        return new BranchCall(
                headers.gid(),
                headers.branch(),
                request.getParticipant(),
                operation,
                headers.attempt(),
                headers.origin(),
                PayloadSize.request(
                        request.getParticipant(), request.getPayload().toByteArray()),
                request.getReason());
    }
}
