package io.coordkit.lock.internal.backend;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Which calls without a wait reach the store. The test gives the store's answers. */
class TryGateTest {
    private static final Answer GRANTED = new Answer.Granted(1, ofSeconds(1));
    private static final Answer BUSY = new Answer.Pending(ofSeconds(1));

    private final AtomicLong now = new AtomicLong();
    private final TryGate gate = new TryGate(now::get);
    private final List<CompletableFuture<Boolean>> reads = new ArrayList<>();
    private final List<CompletableFuture<Answer>> entries = new ArrayList<>();

    private CompletableFuture<Answer> call(boolean exclusive) {
        return gate.requestOnce("queue", exclusive, () -> sent(reads), () -> sent(entries))
                .toCompletableFuture();
    }

    private static <T> CompletableFuture<T> sent(List<CompletableFuture<T>> calls) {
        CompletableFuture<T> call = new CompletableFuture<>();
        calls.add(call);
        return call;
    }

    @Test
    void onlyTheRefusalOfAnEntry_makesCallsReadFirst_andOnlyForAMoment() {
        var unusedFirst = call(true);
        entries.get(0).complete(BUSY);

        now.addAndGet(ofMillis(99).toNanos());
        CompletableFuture<Answer> second = call(true);
        reads.get(0).complete(true);
        assertThat(second.getNow(GRANTED)).isInstanceOf(Answer.Pending.class);
        assertThat(entries).hasSize(1);

        now.addAndGet(ofMillis(1).toNanos());
        var unusedThird = call(true);
        assertThat(reads).hasSize(1);
        assertThat(entries).hasSize(2);
    }

    /** The lock may have been released after the first call, and before the others began. */
    @Test
    void callsThatArriveDuringAnother_shareTheNextAnswer() {
        var unusedFirst = call(true);
        CompletableFuture<Answer> second = call(true);
        CompletableFuture<Answer> third = call(true);

        entries.get(0).complete(BUSY);
        reads.get(0).complete(false);
        entries.get(1).complete(GRANTED);

        assertThat(second).isCompletedWithValue(GRANTED);
        assertThat(third.getNow(GRANTED)).isInstanceOf(Answer.Pending.class);
        assertThat(entries).hasSize(2);
    }

    @Test
    void failureOfOneCall_isNotTheAnswerOfTheOthers() {
        var unusedFirst = call(true);
        CompletableFuture<Answer> second = call(true);
        CompletableFuture<Answer> third = call(true);
        entries.get(0).complete(GRANTED);

        entries.get(1).completeExceptionally(new IllegalStateException("its TTL is too long"));
        entries.get(2).complete(GRANTED);

        assertThat(second).isCompletedExceptionally();
        assertThat(third).isCompletedWithValue(GRANTED);
    }

    @Test
    void readers_enterTogether() {
        List<CompletableFuture<Answer>> readers = List.of(call(false), call(false), call(false));

        entries.forEach(entry -> entry.complete(GRANTED));

        assertThat(readers).allMatch(reader -> reader.getNow(BUSY).equals(GRANTED));
    }
}
