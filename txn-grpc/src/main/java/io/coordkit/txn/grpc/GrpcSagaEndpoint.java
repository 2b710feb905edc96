package io.coordkit.txn.grpc;

import com.google.protobuf.ByteString;
import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.grpc.v1.ForgetRequest;
import io.coordkit.txn.grpc.v1.SagaParticipantGrpc;
import io.coordkit.txn.grpc.v1.SagaStepAck;
import io.coordkit.txn.grpc.v1.SagaStepRequest;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Calls the participants of sagas through a gRPC channel. Thread-safe. */
final class GrpcSagaEndpoint implements SagaEndpoint {
    private final ServiceChannel link;

    GrpcSagaEndpoint(ServiceChannel link) {
        this.link = link;
    }

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        return step(SagaParticipantGrpc.getActMethod(), call);
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        return CancellableStages.map(step(SagaParticipantGrpc.getCompensateMethod(), call), TryReply::reply);
    }

    private CompletionStage<TryReply> step(MethodDescriptor<SagaStepRequest, SagaStepAck> method, SagaCall call) {
        SagaStepRequest request = SagaStepRequest.newBuilder()
                .setParticipant(call.participant())
                .setRun(call.run())
                .setStep(call.step())
                .setSagaId(call.sagaId())
                .setSagaName(call.sagaName())
                .setSentAtMillis(call.sentAt().toEpochMilli())
                .setRequest(ByteString.copyFrom(call.request().toByteArray()))
                .setForwardOnly(call.isForwardOnly())
                .build();
        return link.call(
                method,
                request,
                LogContext.currentTrace(),
                ack -> ack.getRun().equals(call.run()) && ack.getStep().equals(call.step()),
                ack -> ack.hasResult()
                        ? TryReply.done(PayloadSize.result(ack.getResult().toByteArray()))
                        : TryReply.of(new BranchReply.Done()),
                failure -> RefusalStatuses.fromFailure(failure).map(TryReply::of),
                OptionalHeaders.sending(OptionalHeaders.REPEAT, call.isRepeat() ? "1" : ""),
                OptionalHeaders.sending(OptionalHeaders.ACTION_DONE, call.isActionDone() ? "1" : ""));
    }

    @Override
    public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
        ForgetRequest request = ForgetRequest.newBuilder()
                .setParticipant(participant)
                .addAllRuns(SagaCall.checkRuns(runs))
                .build();
        return link.call(
                SagaParticipantGrpc.getForgetMethod(),
                request,
                LogContext.currentTrace(),
                ack -> ack.getRuns() == request.getRunsCount(),
                ack -> new BranchReply.Done(),
                RefusalStatuses::fromFailure);
    }

    @Override
    public boolean mayBlock() {
        return link.mayBlock();
    }

    @Override
    public void close() {
        link.close();
    }
}
