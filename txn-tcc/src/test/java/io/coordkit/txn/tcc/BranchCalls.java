package io.coordkit.txn.tcc;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Acts as the coordinator of branches with the number 1. */
public final class BranchCalls {
    private static final TxnOrigin ORIGIN =
            new TxnOrigin("orders", "first/1", 1, Instant.parse("2200-01-01T00:00:00Z"));

    private BranchCalls() {}

    /** The answer is {@code done}, {@code failed}, or the code of a refusal. */
    public static CompletableFuture<String> begin(
            BranchEndpoint participant, String gid, Operation operation, int attempt) {
        return begin(
                participant,
                new BranchCall(gid, "1", "payments", operation, attempt, ORIGIN, Payload.of(new byte[] {'a'}), ""));
    }

    public static CompletableFuture<String> begin(BranchEndpoint participant, BranchCall call) {
        return participant
                .call(call)
                .thenApply(reply -> reply instanceof BranchReply.Refused refused
                        ? refused.code().name()
                        : "done")
                .exceptionally(failure -> "failed")
                .toCompletableFuture()
                .orTimeout(2, TimeUnit.MINUTES);
    }
}
