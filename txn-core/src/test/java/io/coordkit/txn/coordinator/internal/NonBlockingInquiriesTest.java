package io.coordkit.txn.coordinator.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.time.ManualScheduler;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class NonBlockingInquiriesTest {
    private static final Inquiry INQUIRY = new Inquiry("gid", "1", new TxnOrigin("home", "first/1", 1, Instant.EPOCH));

    private final ManualScheduler scheduler = new ManualScheduler();

    private CompletableFuture<InquiryReply> ask(InquiryEndpoint home) {
        Map<String, InquiryEndpoint> detached = NonBlockingInquiries.of(Map.of("home", home), scheduler);
        return Objects.requireNonNull(detached.get("home")).ask(INQUIRY).toCompletableFuture();
    }

    @Test
    void anAnswer_isHandedOn() throws Exception {
        InquiryReply reply = new InquiryReply.Confirm(1);
        assertThat(ask(inquiry -> CompletableFuture.completedStage(reply)).get(20, TimeUnit.SECONDS))
                .isEqualTo(reply);
    }

    @Test
    void whoNeverAnswers_orBlocks_isWaitedForFor30Seconds() {
        CompletableFuture<InquiryReply> end = new CompletableFuture<>();
        for (InquiryEndpoint home :
                new InquiryEndpoint[] {inquiry -> end, inquiry -> CompletableFuture.completedStage(end.join())}) {
            CompletableFuture<InquiryReply> answer = ask(home);
            scheduler.advance(Duration.ofSeconds(29));
            assertThat(answer).isNotDone();
            scheduler.advance(Duration.ofSeconds(1));
            assertThatThrownBy(answer::get).hasCauseInstanceOf(TimeoutException.class);
        }
        end.complete(new InquiryReply.Undecided());
    }

    @Test
    void whoThrows_hasNoAnswer() {
        assertThatThrownBy(() -> ask(inquiry -> {
                            throw new IllegalStateException("broken");
                        })
                        .get(20, TimeUnit.SECONDS))
                .hasRootCauseMessage("broken");
    }

    /** An answer of null must count as no answer. Otherwise a prepared branch would be rolled back. */
    @Test
    @SuppressWarnings("NullAway")
    void whoAnswersNull_hasNoAnswer() {
        for (InquiryEndpoint home :
                new InquiryEndpoint[] {inquiry -> null, inquiry -> CompletableFuture.completedStage(null)}) {
            assertThatThrownBy(() -> ask(home).get(20, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
        }
    }
}
