package io.coordkit.samples.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RedissonClient;

class LimiterTest {
    private final ManualClock clock = new ManualClock();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    token-bucket:100/s                  | token-bucket:100/1000ms,burst=100
                    Token-Bucket: 100 / 10s, burst=5    | token-bucket:100/10000ms,burst=5
                    leaky-bucket:100/s                  | leaky-bucket:100/1000ms,burst=100
                    leaky-bucket:120/min                | leaky-bucket:120/60000ms,burst=2
                    leaky-bucket:5/h                    | leaky-bucket:5/3600000ms,burst=0
                    fixed-window:1000/d,per=caller      | fixed-window:1000/86400000ms,per=caller
                    """)
    void limit_isReadAsPeopleWriteIt(String written, String meant) {
        assertThat(Limit.parse(written)).hasToString(meant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "100/s",
                "bucket:100/s",
                "token-bucket:100",
                "token-bucket:0/s",
                "token-bucket:100/s,burst=0",
                "fixed-window:5/s,burst=3",
                "sliding-window:10001/h",
                "leaky-bucket:1/s,burst=11",
                "fixed-window:9/2d"
            })
    void malformedLimit_isRefused(String text) {
        assertThatThrownBy(() -> Limit.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("was");
    }

    @Test
    void callers_areCountedApart_onlyIfTheLimitSaysSo() {
        LimitSwitch limiter = new LimitSwitch(limit -> new LocalLimiter(limit, clock::nanos));
        limiter.change("fixed-window:1/h,per=caller");
        assertThat(limiter.request("a").passes()).isTrue();
        assertThat(limiter.request("a").passes()).isFalse();
        assertThat(limiter.request("b").passes()).isTrue();

        limiter.change("fixed-window:1/h");
        assertThat(limiter.request("a").passes()).isTrue();
        assertThat(limiter.request("b").passes()).isFalse();
    }

    @Test
    void memory_isBounded_andFreedAfterThePeriod() {
        LocalLimiter limiter = new LocalLimiter(Limit.parse("sliding-window:2000/s"), clock::nanos);
        for (int i = 0; i < 5_000; i++) {
            limiter.request("caller " + i);
        }
        assertThat(limiter.size()).isEqualTo(2_000);
        clock.advance(Duration.ofSeconds(2).toNanos() / 1_000);
        // Caffeine removes at most 1,000 expired entries at a time.
        Patiently.await("all callers are removed", Duration.ofMinutes(1), () -> limiter.size() == 0);
    }

    @Test
    void redisAway_eachProcessLimitsItself_untilRedisAnswersAgain() {
        Limit limit = Limit.parse("fixed-window:2/h");
        try (RedisServer server = RedisServer.start()) {
            RedissonClient redis = LimitRedis.open(server.uri(), Optional.empty(), Duration.ofMinutes(1));
            RateLimiter one = limiter(redis, limit);
            RateLimiter other = limiter(redis, limit);
            assertThat(one.request("a").passes()).isTrue();
            assertThat(other.request("a").passes()).isTrue();
            assertThat(one.request("a").passes()).as("both share the limit").isFalse();

            server.kill9();
            assertThat(one.request("a").passes()).as("its own count begins").isTrue();
            assertThat(one.request("a").passes()).isTrue();
            assertThat(one.request("a").passes()).isFalse();

            server.restart(); // without its data
            Patiently.await("Redis counts again", Duration.ofMinutes(1), () -> {
                clock.advance(Duration.ofSeconds(1).toNanos() / 1_000);
                return one.request("a").passes();
            });
            redis.shutdown();
        }
    }

    private RateLimiter limiter(RedissonClient redis, Limit limit) {
        return new FallbackLimiter(
                new SharedLimiter(redis, "test", limit), new LocalLimiter(limit, clock::nanos), clock::nanos);
    }
}
