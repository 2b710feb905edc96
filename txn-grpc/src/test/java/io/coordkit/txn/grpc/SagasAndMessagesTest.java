package io.coordkit.txn.grpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.grpc.v1.Delivery;
import io.coordkit.txn.grpc.v1.DeliveryAck;
import io.coordkit.txn.grpc.v1.ForgetAck;
import io.coordkit.txn.grpc.v1.ForgetRequest;
import io.coordkit.txn.grpc.v1.MessageDestinationGrpc;
import io.coordkit.txn.grpc.v1.SagaParticipantGrpc;
import io.coordkit.txn.grpc.v1.SagaStepAck;
import io.coordkit.txn.grpc.v1.SagaStepRequest;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What counts as an answer to a saga or a message, and what counts as their request. */
class SagasAndMessagesTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final SagaCall CALL = SagaCall.of("r1", "ship", "order/17", "checkout", "stock", Instant.EPOCH);
    private static final Settings SETTINGS = new Settings("endpoints.", Map.of());

    private static <A> void answer(StreamObserver<A> answer, A message) {
        answer.onNext(message);
        answer.onCompleted();
    }

    private static SagaEndpoint saga(Loopback server) {
        return new GrpcSagaEndpointProvider()
                .usingForSagas(server.channel(), SETTINGS, MAX_WAIT)
                .orElseThrow();
    }

    @Test
    void anAnswerToASaga_countsOnlyIfItRepeatsTheRequest() {
        var foreign = new SagaParticipantGrpc.SagaParticipantImplBase() {
            @Override
            public void act(SagaStepRequest request, StreamObserver<SagaStepAck> answer) {
                answer(answer, SagaStepAck.newBuilder().setRun(request.getRun()).build());
            }

            @Override
            public void compensate(SagaStepRequest request, StreamObserver<SagaStepAck> answer) {
                answer(
                        answer,
                        SagaStepAck.newBuilder().setStep(request.getStep()).build());
            }

            @Override
            public void forget(ForgetRequest request, StreamObserver<ForgetAck> answer) {
                answer(answer, ForgetAck.getDefaultInstance());
            }
        };
        try (Loopback server = new Loopback(foreign);
                SagaEndpoint saga = saga(server)) {
            for (CompletionStage<?> reply :
                    List.of(saga.act(CALL), saga.compensate(CALL), saga.forget("stock", List.of("r1")))) {
                assertThatThrownBy(() -> reply.toCompletableFuture().get(1, TimeUnit.MINUTES))
                        .hasMessageContaining("does not count");
            }
        }
    }

    @Test
    void anAnswerToAMessage_countsOnlyWithItsId() throws Exception {
        var foreign = new MessageDestinationGrpc.MessageDestinationImplBase() {
            @Override
            public void deliver(Delivery request, StreamObserver<DeliveryAck> answer) {
                answer(answer, DeliveryAck.newBuilder().setId("m1").build());
            }
        };
        try (Loopback server = new Loopback(foreign)) {
            new GrpcDestinationProvider()
                    .using(server.channel(), SETTINGS, MAX_WAIT)
                    .orElseThrow()
                    .close();
            Destination destination = GrpcMessages.destination(server.channel(), Access.open(), MAX_WAIT);
            destination.deliver(Message.of("m1", "billing", null, new byte[0])); // the channel is still open
            assertThatThrownBy(() -> destination.deliver(Message.of("m2", "billing", null, new byte[0])))
                    .hasMessageContaining("does not count");
        }
    }

    @Test
    void aSaga_neverReachesAParticipantOfTcc() {
        BranchEndpoint willing = call -> CompletableFuture.completedStage(new BranchReply.Done());
        try (Loopback server = new Loopback(GrpcParticipants.service(Map.of("stock", willing), Access.open()));
                SagaEndpoint saga = GrpcSagas.endpoint(server.channel(), Access.open(), MAX_WAIT)) {
            assertThatThrownBy(() -> saga.act(CALL).toCompletableFuture().join())
                    .hasMessageContaining("UNIMPLEMENTED");
        }
    }

    @Test
    void aMalformedRequest_isNoRefusal() {
        try (Loopback sagas = new Loopback(GrpcSagas.service(Map.of(), Access.open()));
                Loopback messages = new Loopback(GrpcMessages.service(Map.of(), Access.open()))) {
            var participant = SagaParticipantGrpc.newBlockingStub(sagas.channel());
            var destination = MessageDestinationGrpc.newBlockingStub(messages.channel());
            assertThatThrownBy(() -> participant.act(SagaStepRequest.getDefaultInstance()))
                    .hasMessageStartingWith("INVALID_ARGUMENT: run");
            assertThatThrownBy(() -> participant.forget(
                            ForgetRequest.newBuilder().setParticipant("stock").build()))
                    .hasMessageStartingWith("INVALID_ARGUMENT: runs");
            assertThatThrownBy(() -> destination.deliver(Delivery.getDefaultInstance()))
                    .hasMessageStartingWith("INVALID_ARGUMENT: id");
        }
    }
}
