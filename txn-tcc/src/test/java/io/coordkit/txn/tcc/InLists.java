package io.coordkit.txn.tcc;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A participant whose confirms run in lists, although the contract sends them one by one. Each confirm gets two
 * companions without effects. The first one runs until the others wait.
 */
final class InLists implements BranchEndpoint {
    private static final String COMPANION = "companion-";

    private final GuardedParticipant participant;
    private volatile CompletableFuture<Boolean> othersWait = CompletableFuture.completedFuture(true);

    /** @param listed counts the contract's confirms that have run in a list */
    InLists(
            DataSource source,
            EffectRows business,
            Supplier<byte[]> nextResult,
            Consumer<byte @Nullable []> received,
            InquiryEndpoint inquiries,
            int threads,
            AtomicInteger listed) {
        TccSteps<String, byte[]> steps = TccSteps.of(
                (step, payload) -> {
                    if (isCompanion(step.call())) {
                        return new byte[] {1};
                    }
                    business.onTry(step, payload);
                    return nextResult.get();
                },
                (step, payload, result) -> {
                    if (isCompanion(step.call())) {
                        othersWait.join();
                    } else {
                        received.accept(result);
                        business.onConfirm(step, payload, null);
                    }
                },
                (step, payload, result) -> {
                    received.accept(result);
                    business.onCancel(step, payload, null);
                },
                list -> list.items().stream()
                        .filter(item -> !isCompanion(item.call()))
                        .forEach(item -> {
                            listed.incrementAndGet();
                            received.accept(item.result());
                            business.effect(list.handle(), item.call());
                        }));
        participant = GuardedParticipant.on(
                        source,
                        ParticipantType.of("participant-" + UUID.randomUUID(), Codec.text(), Codec.bytes()),
                        steps)
                .threads(threads)
                .reservationTtl(Duration.ofSeconds(1))
                .asks("home", inquiries)
                .open();
    }

    private static boolean isCompanion(BranchCall call) {
        return call.gid().startsWith(COMPANION);
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        if (call.operation() != Operation.CONFIRM) {
            return participant.call(call);
        }
        String before = reserve(call);
        String after = reserve(call);
        synchronized (this) {
            othersWait = new CompletableFuture<>();
            var unusedBefore = send(before, Operation.CONFIRM, call);
            CompletionStage<BranchReply> reply = participant.call(call);
            var unusedAfter = send(after, Operation.CONFIRM, call);
            othersWait.complete(true);
            return reply;
        }
    }

    private String reserve(BranchCall beside) {
        String gid = COMPANION + UUID.randomUUID();
        send(gid, Operation.TRY, beside).join();
        return gid;
    }

    private CompletableFuture<BranchReply> send(String gid, Operation operation, BranchCall beside) {
        return participant
                .call(new BranchCall(
                        gid, "1", beside.participant(), operation, 1, beside.origin(), Payload.of(new byte[0]), ""))
                .toCompletableFuture();
    }

    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        return participant.tryForResult(call);
    }

    @Override
    public void close() {
        participant.close();
    }
}
