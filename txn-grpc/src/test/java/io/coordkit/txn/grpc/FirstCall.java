package io.coordkit.txn.grpc;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The first gRPC call of the process. It loads many classes, which can take longer than the timeouts of the tests. So
 * it is made in advance, with a long timeout.
 */
final class FirstCall {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** Makes the call when this class is loaded. */
    private static final class Once {
        private static final BranchReply REPLY = make();
    }

    private FirstCall() {}

    /** Returns when the call was made. */
    static void require() {
        if (!(Once.REPLY instanceof BranchReply.Done)) {
            throw new IllegalStateException("The first gRPC call has failed: " + Once.REPLY);
        }
    }

    private static BranchReply make() {
        BranchEndpoint willing = call -> CompletableFuture.completedStage(new BranchReply.Done());
        Server server = start(willing);
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
                .build();
        try {
            TxnOrigin origin = new TxnOrigin("home", "first/1", 1, Instant.now());
            return GrpcParticipants.endpoint(channel, Access.open(), MAX_WAIT)
                    .call(new BranchCall("gid", "1", "any", Operation.TRY, 1, origin, Payload.of(new byte[0]), ""))
                    .toCompletableFuture()
                    .join();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static Server start(BranchEndpoint endpoint) {
        try {
            return Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                    .addService(GrpcParticipants.service(Map.of("any", endpoint), Access.open()))
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
