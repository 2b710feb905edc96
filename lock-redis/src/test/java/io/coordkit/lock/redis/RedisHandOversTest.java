package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RedisHandOversTest {
    private final RedisHandOvers handOvers = new RedisHandOvers();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    private CompletableFuture<String> request(String lock) {
        return handOvers
                .after(lock, () -> CompletableFuture.completedStage("sent"))
                .toCompletableFuture();
    }

    @Test
    void request_waitsOnlyForTheReleaseOfItsOwnLock() {
        handOvers.add("a", release);
        CompletableFuture<String> same = request("a");

        assertThat(same).isNotDone();
        assertThat(request("b")).isCompletedWithValue("sent");
        release.complete(null);
        assertThat(same).isCompletedWithValue("sent");
    }

    @Test
    void request_isSentAfterAFailedRelease() {
        handOvers.add("a", release);
        CompletableFuture<String> same = request("a");

        release.completeExceptionally(new IllegalStateException("no answer"));

        assertThat(same).isCompletedWithValue("sent");
    }
}
