package io.coordkit.samples.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.redisson.api.RedissonClient;

/** How many calls pass within any window of one period, in memory and in Redis. */
@Tag("extended")
class ExactnessTest {
    private static final String LIMITS = """
            token-bucket:8/h,burst=4 | 11
            leaky-bucket:8/h,burst=0 | 8
            fixed-window:8/h         | 15
            sliding-window:8/h       | 8
            """;

    private static final int STEPS = 16;

    private static RedissonClient redis;

    private final ManualClock clock = new ManualClock();

    @BeforeAll
    static void connect() {
        RedisServer server = Servers.shared().redis();
        redis = LimitRedis.open(server.uri(), Optional.empty(), Duration.ofMinutes(1));
    }

    @AfterAll
    static void disconnect() {
        redis.shutdown();
    }

    private RateLimiter local(Limit limit) {
        return new LocalLimiter(limit, clock::nanos);
    }

    private RateLimiter shared(Limit limit) {
        return new SharedLimiter(redis, "test-" + UUID.randomUUID(), limit, () -> Long.toString(clock.micros()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = LIMITS)
    void callsInAnyWindow_reachTheStatedNumber_andNeverExceedIt(String text, int stated) {
        Limit limit = Limit.parse(text);

        assertThat(mostInAnyWindow(local(limit), limit)).as("in memory").isEqualTo(stated);
        assertThat(mostInAnyWindow(shared(limit), limit)).as("in Redis").isEqualTo(stated);
    }

    /** Calls once, then pauses, then calls as often as possible for two periods. Tries this with several pauses. */
    private long mostInAnyWindow(RateLimiter limiter, Limit limit) {
        long step = limit.periodMicros() / STEPS;
        long most = 0;
        for (int pause : List.of(0, STEPS / 2, STEPS - 1, 2 * STEPS)) {
            String caller = "pause " + pause;
            List<Long> passed = new ArrayList<>();
            call(limiter, caller, passed);
            clock.advance(pause * step);
            for (int i = 0; i < 2 * STEPS; i++) {
                while (call(limiter, caller, passed)) {
                    // Until the limiter rejects a call.
                }
                clock.advance(step);
            }
            for (long start : passed) {
                long inWindow = passed.stream()
                        .filter(time -> time >= start && time < start + limit.periodMicros())
                        .count();
                most = Math.max(most, inWindow);
            }
        }
        return most;
    }

    private boolean call(RateLimiter limiter, String caller, List<Long> passed) {
        Decision decision = limiter.request(caller);
        if (decision.passes()) {
            passed.add(clock.micros() + decision.delay().toNanos() / 1_000);
        }
        return decision.passes();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = LIMITS)
    void randomCalls_areDecidedAlike_inMemoryAndInRedis(String text) {
        Limit limit = Limit.parse(text);
        RateLimiter local = local(limit);
        RateLimiter shared = shared(limit);
        long seed = TestSize.seed(ExactnessTest.class);
        Random random = new Random(seed);
        for (int i = 0; i < 200; i++) {
            assertThat(shared.request("a")).as("call %d with seed %d", i, seed).isEqualTo(local.request("a"));
            clock.advance(random.nextLong(limit.periodMicros() / 5));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = LIMITS)
    void refusedCall_passesAfterTheGivenTime_andNotBefore(String text) {
        Limit limit = Limit.parse(text);
        for (RateLimiter limiter : List.of(local(limit), shared(limit))) {
            Decision decision = limiter.request("a");
            while (decision.passes()) {
                decision = limiter.request("a");
            }
            long micros = decision.delay().toNanos() / 1_000;
            clock.advance(micros - 1);
            assertThat(limiter.request("a").passes())
                    .as("%s, 1 µs before", limiter)
                    .isFalse();
            clock.advance(1);
            assertThat(limiter.request("a").passes()).as("%s, in time", limiter).isTrue();
        }
    }
}
