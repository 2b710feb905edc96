package io.coordkit.txn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.grpc.v1.BranchAck;
import io.coordkit.txn.grpc.v1.BranchRequest;
import io.coordkit.txn.grpc.v1.ParticipantGrpc;
import io.coordkit.txn.grpc.v1.TryAck;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The results of tries on the wire. */
class GrpcResultsTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, String> STOCK =
            ParticipantType.of("stock", Codec.text(), Codec.text());
    private static final JdbcConnectionPool DATABASE = StockServer.database();

    private final Queue<String> seen = new ConcurrentLinkedQueue<>();

    @AfterAll
    static void drop() {
        StockServer.drop(DATABASE);
    }

    private static BranchCall call(Operation operation) {
        TxnOrigin origin = new TxnOrigin("orders", "order/7", 1, Instant.EPOCH);
        return new BranchCall("order-1", "1", "stock", operation, 1, origin, Payload.of(new byte[] {1}), "");
    }

    private static BranchEndpoint client(BindableService service) {
        return new Loopback(service).client(() -> {});
    }

    private static BindableService service(BranchEndpoint participant) {
        return GrpcParticipants.service(Map.of("stock", participant), Loopback.ACCESS);
    }

    private static TryReply tryOn(BindableService service) throws Exception {
        try (BranchEndpoint client = client(service)) {
            return client.tryForResult(call(Operation.TRY))
                    .toCompletableFuture()
                    .get(1, TimeUnit.MINUTES);
        }
    }

    private static BindableService answering(CompletionStage<@Nullable TryReply> answer) {
        return service(new BranchEndpoint() {
            @Override
            public CompletionStage<BranchReply> call(BranchCall call) {
                throw new AssertionError("the result was not asked for");
            }

            @Override
            public CompletionStage<TryReply> tryForResult(BranchCall call) {
                assertThat(call).isEqualTo(GrpcResultsTest.call(Operation.TRY));
                return answer;
            }
        });
    }

    /** A server that was written from the proto file, or a proxy. */
    private BindableService foreign(Consumer<StreamObserver<TryAck>> onTry) {
        return new ParticipantGrpc.ParticipantImplBase() {
            @Override
            public void tryForResult(BranchRequest request, StreamObserver<TryAck> answer) {
                onTry.accept(answer);
            }

            @Override
            public void cancel(BranchRequest request, StreamObserver<BranchAck> answer) {
                seen.add("cancel");
                answer.onNext(BranchAck.getDefaultInstance());
                answer.onCompleted();
            }
        };
    }

    private static Tcc coordinator(BranchEndpoint stock) {
        return TccCoordinator.builder()
                .log(SqlTxnLog.using(DATABASE))
                .participant("stock", stock)
                .callTimeout(MAX_WAIT)
                .open();
    }

    @Test
    void everyAnswer_comesBackAsItWas() throws Exception {
        for (TryReply answer : List.of(
                TryReply.done(Payload.of(new byte[] {0, -1})),
                TryReply.done(Payload.of(new byte[0])),
                TryReply.of(new BranchReply.Done()),
                TryReply.of(new BranchReply.ReadOnly()),
                TryReply.of(new RefusedException("out-of-stock", "sold out").toReply()))) {
            assertThat(tryOn(answering(CompletableFuture.completedStage(answer))))
                    .isEqualTo(answer);
        }
    }

    @Test
    void methodAndFields_haveTheseNamesAndNumbers() {
        assertThat(ParticipantGrpc.getTryForResultMethod().getFullMethodName())
                .isEqualTo("coordkit.txn.v1.Participant/TryForResult");
        assertThat(AckMessages.toTryAck(TryReply.done(Payload.of(new byte[0]))).toByteArray())
                .containsExactly(1 << 3 | 2, 0);
        assertThat(AckMessages.toTryAck(TryReply.of(new BranchReply.ReadOnly())).toByteArray())
                .containsExactly(2 << 3, 1);
        assertThat(AckMessages.toTryAck(TryReply.of(new BranchReply.Done())).toByteArray())
                .isEmpty();
    }

    @Test
    void aFailure_isNoAnswer() {
        assertThatThrownBy(() -> tryOn(answering(CompletableFuture.completedStage(null))))
                .hasMessageContaining("The participant failed");
        assertThatThrownBy(() ->
                        tryOn(answering(CompletableFuture.failedStage(new ParticipantBusyException("full", null)))))
                .hasCauseInstanceOf(ParticipantBusyException.class);
        assertThatThrownBy(() -> tryOn(foreign(answer -> answer.onError(Status.FAILED_PRECONDITION.asException()))))
                .hasMessageContaining("FAILED_PRECONDITION");
    }

    @Test
    void aResultBeyondTheLimit_isRefused() throws Exception {
        TryReply answer = tryOn(foreign(observer -> {
            observer.onNext(TryAck.newBuilder()
                    .setResult(ByteString.copyFrom(new byte[Payload.MAX_BYTES + 1]))
                    .build());
            observer.onCompleted();
        }));

        assertThat(answer.reply())
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.reason()).contains("1048577 bytes"));
    }

    @Test
    void anotherOperation_isNeverSentAsATry() {
        try (BranchEndpoint client = client(foreign(answer -> {}))) {
            assertThatIllegalArgumentException().isThrownBy(() -> client.tryForResult(call(Operation.CANCEL)));
        }
    }

    @Test
    void aServerWithoutTheMethod_refuses_andTheReasonSaysWhatToDo() throws Exception {
        assertThat(tryOn(new ParticipantGrpc.ParticipantImplBase() {}).reply())
                .isInstanceOfSatisfying(BranchReply.Refused.class, refused -> {
                    assertThat(refused.code()).isEqualTo(BranchReply.Code.UNSUPPORTED);
                    assertThat(refused.reason()).contains("Upgrade the participant");
                });
    }

    /** During an upgrade, the first attempt can reach a new server and the second one an old server. */
    @Test
    void aServerWithoutTheMethod_abortsTheTransaction_andAnEarlierAttemptIsCancelled() throws Exception {
        BindableService mixed = foreign(answer -> {
            Status status = seen.isEmpty() ? Status.UNAVAILABLE : Status.UNIMPLEMENTED;
            seen.add(status.getCode().name());
            answer.onError(status.asException());
        });
        try (BranchEndpoint client = client(mixed);
                Tcc tcc = coordinator(client)) {
            Outcome<String> outcome = tcc.begin("mixed").timeout(MAX_WAIT).run(tx -> tx.call(STOCK, "tea"));

            assertThat(outcome)
                    .isInstanceOfSatisfying(
                            Outcome.Aborted.class,
                            aborted -> assertThat(aborted.reason()).contains("'stock'", "does not support"));
            Patiently.await("the cancel", MAX_WAIT, () -> seen.contains("cancel"));
            assertThat(seen).startsWith("UNAVAILABLE", "UNIMPLEMENTED", "cancel");
        }
    }

    @Test
    void aLaterBranch_usesTheResultOfAnEarlierOne() throws Exception {
        TccSteps<String, String> steps = TccSteps.of(
                (step, request) -> "reserved " + request,
                (step, request, result) -> seen.add("confirm " + result),
                (step, request, result) -> seen.add("cancel " + result));
        try (GuardedParticipant stock = GuardedParticipant.on(DATABASE, STOCK, steps)
                        .asksNobody()
                        .open();
                BranchEndpoint client = client(service(stock));
                Tcc tcc = coordinator(client)) {
            Outcome<String> outcome =
                    tcc.begin("chain").timeout(MAX_WAIT).run(tx -> tx.call(STOCK, tx.call(STOCK, "tea")));

            assertThat(outcome.orElseThrow()).isEqualTo("reserved reserved tea");
            Patiently.await(
                    "both confirms", MAX_WAIT, () -> seen.stream().distinct().count() == 2);
            assertThat(seen).containsOnly("confirm reserved tea", "confirm reserved reserved tea");
        }
    }
}
