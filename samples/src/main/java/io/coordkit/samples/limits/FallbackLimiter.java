package io.coordkit.samples.limits;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.redisson.client.RedisException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts calls in Redis while it answers. While it does not, each process counts its own calls and has the whole limit.
 * So calls are never rejected because Redis is away, but several processes together let more calls pass. Both changes
 * are logged once. During the failure, one call per second tries Redis again. Thread-safe.
 */
final class FallbackLimiter implements RateLimiter {
    private static final Logger log = LoggerFactory.getLogger(FallbackLimiter.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final RateLimiter shared;
    private final RateLimiter local;
    private final LongSupplier nanos;
    private final AtomicBoolean away = new AtomicBoolean();
    private final AtomicLong nextTry = new AtomicLong();

    FallbackLimiter(RateLimiter shared, RateLimiter local, LongSupplier nanos) {
        this.shared = shared;
        this.local = local;
        this.nanos = nanos;
    }

    @Override
    public Decision request(String caller) {
        if (away.get() && !isMyTurnToTry()) {
            return local.request(caller);
        }
        try {
            Decision decision = shared.request(caller);
            if (away.compareAndSet(true, false)) {
                log.info("Redis answers again, so all processes share the rate limit");
            }
            return decision;
        } catch (RedisException e) {
            nextTry.set(nanos.getAsLong() + PAUSE.toNanos());
            if (away.compareAndSet(false, true)) {
                log.warn(
                        "Redis does not answer, so this process applies the rate limit to its own calls only: {}",
                        e.getMessage());
            }
            return local.request(caller);
        }
    }

    private boolean isMyTurnToTry() {
        long due = nextTry.get();
        long now = nanos.getAsLong();
        return now - due >= 0 && nextTry.compareAndSet(due, now + PAUSE.toNanos());
    }
}
