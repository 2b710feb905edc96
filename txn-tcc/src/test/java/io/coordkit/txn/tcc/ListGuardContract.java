package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The contract for a participant whose confirms run in lists. */
abstract class ListGuardContract extends SqlServerGuardContract {
    private final AtomicInteger listed = new AtomicInteger();

    @Override
    protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        return inLists(inquiries, 16);
    }

    private BranchEndpoint inLists(InquiryEndpoint inquiries, int threads) {
        return new InLists(database(), business, this::nextResult, this::receivedResult, inquiries, threads, listed);
    }

    /**
     * The first companion keeps the only thread until the others wait. With more threads, a confirm runs alone after a
     * pause of 20 ms. A list may still give up now and then, if a stalled sweep keeps one of its rows locked.
     */
    @Test
    void theseConfirms_runInLists() {
        int confirms = 10;
        try (BranchEndpoint participant = inLists(inquiry -> new CompletableFuture<>(), 1)) {
            for (int i = 0; i < confirms; i++) {
                tryAndConfirm(participant);
            }
        }

        assertThat(listed).hasValueBetween(confirms / 2, confirms);
    }

    /** On busy processors, any one of these confirms may run alone. */
    @Test
    void confirmsOnManyThreads_runInListsToo() {
        try (BranchEndpoint participant = openParticipant(inquiry -> new CompletableFuture<>())) {
            Patiently.await("five confirms in lists", Duration.ofMinutes(1), () -> {
                tryAndConfirm(participant);
                return listed.get() >= 5;
            });
        }
    }

    private static void tryAndConfirm(BranchEndpoint participant) {
        TxnOrigin origin = new TxnOrigin("home", "first/1", 1, Instant.parse("2200-01-01T00:00:00Z"));
        String gid = UUID.randomUUID().toString();
        for (Operation operation : List.of(Operation.TRY, Operation.CONFIRM)) {
            participant
                    .call(new BranchCall(gid, "1", "p", operation, 1, origin, Payload.of(new byte[0]), ""))
                    .toCompletableFuture()
                    .join();
        }
    }
}
