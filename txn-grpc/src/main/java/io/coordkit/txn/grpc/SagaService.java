package io.coordkit.txn.grpc;

import com.google.protobuf.ByteString;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.grpc.v1.ForgetAck;
import io.coordkit.txn.grpc.v1.ForgetRequest;
import io.coordkit.txn.grpc.v1.SagaParticipantGrpc;
import io.coordkit.txn.grpc.v1.SagaStepAck;
import io.coordkit.txn.grpc.v1.SagaStepRequest;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.TryReply;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The gRPC service that passes each call of a saga to the participant that the call names. Thread-safe. */
final class SagaService extends SagaParticipantGrpc.SagaParticipantImplBase {
    private final ServerReplies replies = new ServerReplies("participant", "Its saga repeats the call");
    private final Map<String, SagaEndpoint> participants;

    SagaService(Map<String, ? extends SagaEndpoint> participants) {
        this.participants = Map.copyOf(participants);
    }

    @Override
    public void act(SagaStepRequest request, StreamObserver<SagaStepAck> answer) {
        step(request, answer, SagaEndpoint::act);
    }

    @Override
    public void compensate(SagaStepRequest request, StreamObserver<SagaStepAck> answer) {
        step(request, answer, (endpoint, call) -> endpoint.compensate(call).thenApply(TryReply::of));
    }

    private void step(
            SagaStepRequest request,
            StreamObserver<SagaStepAck> answer,
            BiFunction<SagaEndpoint, SagaCall, CompletionStage<TryReply>> method) {
        SagaCall call;
        try {
            call = SagaCall.of(
                            request.getRun(),
                            request.getStep(),
                            request.getSagaId(),
                            request.getSagaName(),
                            request.getParticipant(),
                            Instant.ofEpochMilli(request.getSentAtMillis()))
                    .withRequest(PayloadSize.request(
                            request.getParticipant(), request.getRequest().toByteArray()))
                    .withRepeat(OptionalHeaders.received(OptionalHeaders.REPEAT).equals("1"))
                    .withActionDone(OptionalHeaders.received(OptionalHeaders.ACTION_DONE)
                            .equals("1"))
                    .withForwardOnly(request.getForwardOnly());
        } catch (IllegalArgumentException e) {
            answer.onError(ServerReplies.malformed(e));
            return;
        }
        serve(call, call.participant(), call.sagaId(), answer, endpoint -> method.apply(endpoint, call), reply -> {
            SagaStepAck.Builder ack =
                    SagaStepAck.newBuilder().setRun(call.run()).setStep(call.step());
            reply.result().ifPresent(result -> ack.setResult(ByteString.copyFrom(result.toByteArray())));
            return ack.build();
        });
    }

    @Override
    public void forget(ForgetRequest request, StreamObserver<ForgetAck> answer) {
        String participant;
        List<String> runs;
        try {
            participant = TxnNames.participant(request.getParticipant());
            runs = SagaCall.checkRuns(request.getRunsList());
        } catch (IllegalArgumentException e) {
            answer.onError(ServerReplies.malformed(e));
            return;
        }
        serve(
                "Forgetting " + runs.size() + " runs at participant '" + participant + "'",
                participant,
                "",
                answer,
                endpoint -> endpoint.forget(participant, runs).thenApply(TryReply::of),
                reply -> ForgetAck.newBuilder().setRuns(runs.size()).build());
    }

    private <A> void serve(
            Object call,
            String participant,
            String sagaId,
            StreamObserver<A> answer,
            Function<SagaEndpoint, CompletionStage<TryReply>> method,
            Function<TryReply, A> ack) {
        SagaEndpoint endpoint = participants.get(participant);
        if (endpoint == null) {
            answer.onError(ServerReplies.unknown(participant, participants));
            return;
        }
        CompletionStage<TryReply> reply = TraceHeaders.context(sagaId).call(() -> method.apply(endpoint));
        replies.send(call, reply, answer, TryReply::reply, ack);
    }
}
