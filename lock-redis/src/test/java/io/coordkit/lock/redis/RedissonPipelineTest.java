package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Calls through a Redisson client of the application share one connection of its pool. */
class RedissonPipelineTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final int POOL = 10;

    private final RedisServer server = RedisServer.start();
    private final String counting = server.command("SCRIPT", "LOAD", "return {redis.call('INCR', KEYS[1])}");
    private final RedissonClient redisson = redisson(server);
    private final RedisConnection redis = RedissonConnection.using(redisson);

    private static RedissonClient redisson(RedisServer server) {
        Config config = new Config().setThreads(2).setNettyThreads(2);
        config.useSingleServer()
                .setAddress(server.uri())
                .setConnectionPoolSize(POOL)
                .setConnectionMinimumIdleSize(POOL)
                .setTimeout((int) MAX_WAIT.multipliedBy(3).toMillis());
        return Redisson.create(config);
    }

    @AfterEach
    void stop() {
        redisson.shutdown(0, 0, TimeUnit.SECONDS);
        server.close();
    }

    @Test
    void callsThatOverlap_areCarriedOutInTheirOrder() {
        server.command("CLIENT", "PAUSE", "60000", "WRITE");
        List<CompletableFuture<Object>> calls =
                Stream.generate(this::count).limit(200).toList();
        server.command("CLIENT", "UNPAUSE");

        assertThat(redis.keepsOrder()).isTrue();
        assertThat(calls.stream().map(CompletableFuture::join))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, 200).boxed().toList());
    }

    @Test
    void lastConnectionOfThePool_isReturnedAlthoughCallsContinue() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        server.command("CLIENT", "PAUSE", "60000", "WRITE");
        for (int i = 0; i < 50; i++) {
            countUntil(end);
        }
        server.command("CLIENT", "UNPAUSE");

        for (int i = 0; i < POOL; i++) {
            var _ = redisson.getBlockingQueue("empty").takeAsync();
        }

        Patiently.await(
                "the application has all connections",
                MAX_WAIT,
                () -> server.info("blocked_clients").equals(Integer.toString(POOL)));
        end.complete(null);
    }

    @Test
    void shutdown_failsACallThatHasNoAnswer() {
        server.command("CLIENT", "PAUSE", "60000", "WRITE");
        CompletableFuture<Object> call = count();

        redisson.shutdown(0, 0, TimeUnit.SECONDS);

        assertThat(call)
                .failsWithin(MAX_WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(BackendUnreachableException.class);
    }

    private CompletableFuture<Object> count() {
        return redis.eval(ScriptForm.DIGEST, counting, List.of("counter"), List.of())
                .thenApply(reply -> reply.get(0))
                .toCompletableFuture();
    }

    private void countUntil(CompletableFuture<Void> end) {
        if (!end.isDone()) {
            var _ = count().thenRun(() -> countUntil(end));
        }
    }
}
