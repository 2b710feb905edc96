package io.coordkit.txn.grpc;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.txn.grpc.v1.BranchAck;
import io.coordkit.txn.grpc.v1.BranchRequest;
import io.coordkit.txn.grpc.v1.ParticipantGrpc;
import io.coordkit.txn.grpc.v1.ParticipantGrpc.ParticipantFutureStub;
import io.coordkit.txn.grpc.v1.TryAck;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Calls remote participants through a gRPC channel.
 *
 * <p>If a participant is just starting, a try waits for it until the call's timeout or the transaction's deadline. A
 * confirm or cancel fails at once if the participant is unreachable, because the coordinator retries it by its own
 * schedule.
 *
 * <p>The current thread may be serving an inbound gRPC call. At the end of that call, gRPC cancels all calls that were
 * made in its context. So calls to participants are made outside of this context. Thread-safe.
 */
final class GrpcEndpoint implements BranchEndpoint {
    private final ParticipantFutureStub stub;
    private final EarlyReconnect reconnect;
    private final CallLimit limit;
    private final boolean mayBlock;
    private final Runnable onClose;

    private GrpcEndpoint(Channel channel, Access access, CallLimit limit, boolean mayBlock, Runnable onClose) {
        this.stub = ParticipantGrpc.newFutureStub(SecretHeader.on(channel, access))
                .withInterceptors(new BranchClientInterceptor());
        this.reconnect = new EarlyReconnect(channel, System::nanoTime);
        this.limit = limit;
        this.mayBlock = mayBlock;
        this.onClose = onClose;
    }

    /** The application's channel may have interceptors that block, for example while they wait for an access token. */
    static GrpcEndpoint onGivenChannel(Channel channel, Access access, CallLimit limit, Runnable onClose) {
        return new GrpcEndpoint(channel, access, limit, true, onClose);
    }

    /** A channel that Coordkit has built never blocks, because its own threads send the call and wait for the answer. */
    static GrpcEndpoint onOwnChannel(ManagedChannel channel, Access access, CallLimit limit) {
        return new GrpcEndpoint(channel, access, limit, false, channel::shutdownNow);
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        reconnect.begin();
        ListenableFuture<BranchAck> ack = RootContext.call(() -> switch (call.operation()) {
            case TRY -> stubFor(call).withWaitForReady().try_(request(call));
            case CAN_COMMIT -> stubFor(call).withWaitForReady().canCommit(request(call));
            case PRE_COMMIT -> stubFor(call).withWaitForReady().preCommit(request(call));
            case CONFIRM -> stubFor(call).confirm(request(call));
            case CANCEL -> stubFor(call).cancel(request(call));
        });
        return ClientStages.of(reconnect, ack, AckMessages::fromBranchAck, RefusalStatuses::fromFailure);
    }

    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        if (call.operation() != Operation.TRY) {
            throw new IllegalArgumentException(call + " is no try, so it has no result");
        }
        reconnect.begin();
        ListenableFuture<TryAck> ack =
                RootContext.call(() -> stubFor(call).withWaitForReady().tryForResult(request(call)));
        return ClientStages.of(
                reconnect,
                ack,
                AckMessages::fromTryAck,
                failure -> RefusalStatuses.fromFailure(failure)
                        .or(() -> RefusalStatuses.withoutResults(failure))
                        .map(TryReply::of));
    }

    @Override
    public boolean mayBlock() {
        return mayBlock;
    }

    private ParticipantFutureStub stubFor(BranchCall call) {
        return stub.withOption(BranchClientInterceptor.HEADERS, BranchHeaders.of(call))
                .withDeadlineAfter(limit.ofThisCall().toNanos(), TimeUnit.NANOSECONDS);
    }

    private static BranchRequest request(BranchCall call) {
        return BranchRequest.newBuilder()
                .setParticipant(call.participant())
                .setPayload(ByteString.copyFrom(call.payload().toByteArray()))
                .setReason(call.reason())
                .build();
    }

    @Override
    public void close() {
        onClose.run();
    }
}
