package io.coordkit.txn.grpc;

import io.coordkit.txn.grpc.v1.BranchAck;
import io.coordkit.txn.grpc.v1.BranchRequest;
import io.coordkit.txn.grpc.v1.ParticipantGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells a silent instance from a slow step. It calls a method that does not exist, which every gRPC server rejects at
 * once. Keepalive pings cannot do this, because servers allow only one in 5 minutes by default. Thread-safe.
 */
record ConnectionProbe(Channel channel, Duration timeout) {
    /** The connection that a probe must use. */
    static final CallOptions.Key<BalancedConnection> TARGET = CallOptions.Key.create("coordkit-probed-connection");

    /** @param answered gets whether the instance has answered in time */
    void send(BalancedConnection connection, Consumer<Boolean> answered) {
        MethodDescriptor<BranchRequest, BranchAck> missing = ParticipantGrpc.getConfirmMethod().toBuilder()
                .setFullMethodName("coordkit.txn.v1.Connection/Probe")
                .build();
        CallOptions options = CallOptions.DEFAULT
                .withOption(TARGET, connection)
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        ClientCall<BranchRequest, BranchAck> call = RootContext.call(() -> channel.newCall(missing, options));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answered.accept(status.getCode() != Status.Code.DEADLINE_EXCEEDED);
                    }
                },
                new Metadata());
        call.request(1);
        call.halfClose();
    }
}
