package io.coordkit.participants;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls one branch of a participant, as a coordinator with the log {@code home} does. */
record Calls(BranchEndpoint participant, String home, String gid) {
    static final BranchReply DONE = new BranchReply.Done();

    Calls(BranchEndpoint participant, String home) {
        this(participant, home, UUID.randomUUID().toString());
    }

    BranchCall of(Operation operation, byte[] request) {
        TxnOrigin origin = new TxnOrigin(home, "coordinator/1", 1, Instant.parse("2999-01-01T00:00:00Z"));
        return new BranchCall(gid, "1", "stock", operation, 1, origin, Payload.of(request), "");
    }

    CompletableFuture<BranchReply> begin(Operation operation) {
        return participant.call(of(operation, "request".getBytes(UTF_8))).toCompletableFuture();
    }

    BranchReply call(Operation operation) {
        return begin(operation).orTimeout(2, TimeUnit.MINUTES).join();
    }
}
