package io.coordkit.txn.grpc;

import com.google.protobuf.ByteString;
import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.v1.BranchAck;
import io.coordkit.txn.grpc.v1.TryAck;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;

/** Converts the answers of participants to messages and back. {@link RefusalStatuses} does the same for refusals. */
final class AckMessages {
    private AckMessages() {}

    static BranchAck toBranchAck(BranchReply reply) {
        return BranchAck.newBuilder()
                .setReadOnly(reply instanceof BranchReply.ReadOnly)
                .build();
    }

    static BranchReply fromBranchAck(BranchAck ack) {
        return yes(ack.getReadOnly());
    }

    static TryAck toTryAck(TryReply answer) {
        TryAck.Builder ack = TryAck.newBuilder();
        answer.result().ifPresent(result -> ack.setResult(ByteString.copyFrom(result.toByteArray())));
        if (answer.reply() instanceof BranchReply.ReadOnly) {
            ack.setReadOnly(true);
        }
        return ack.build();
    }

    /** A result beyond the limit is a refusal, because each repetition of the try would return it again. */
    static TryReply fromTryAck(TryAck ack) {
        if (!ack.hasResult()) {
            return TryReply.of(yes(ack.getReadOnly()));
        }
        int size = ack.getResult().size();
        return size <= Payload.MAX_BYTES
                ? TryReply.done(Payload.of(ack.getResult().toByteArray()))
                : PayloadSize.refusal(size);
    }

    private static BranchReply yes(boolean readOnly) {
        return readOnly ? new BranchReply.ReadOnly() : new BranchReply.Done();
    }
}
