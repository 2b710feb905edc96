package io.coordkit.id.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdTags;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.CounterSource;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.id.internal.UsedIds;
import io.coordkit.redis.internal.RedisConnection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Allocates ranges of IDs that a durable store, called the floor, has reserved. Redis only counts how many of the
 * reserved IDs were handed out. If Redis loses data or restarts with old data, more IDs are reserved in the floor. So
 * no ID is handed out twice. Thread-safe.
 */
final class RedisRanges implements RangeAllocator, CounterSource {
    private static final int ATTEMPTS = 20;

    private final IdScript take = IdScript.load("range-take");
    private final IdScript reserve = IdScript.load("range-reserve");
    private final IdScript giveBack = IdScript.load("range-give-back");
    private final IdScript read = IdScript.load("range-read");
    private final RedisConnection redis;
    private final RangeAllocator floor;
    private final RedisRangeOptions options;
    private final Runnable onClose;
    private final Map<String, Newest> newest = new ConcurrentHashMap<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    private RedisRanges(RedisConnection redis, RangeAllocator floor, RedisRangeOptions options, Runnable onClose) {
        this.redis = redis;
        this.floor = floor;
        this.options = options;
        this.onClose = onClose;
    }

    /**
     * Creates an instance after Redis has answered.
     *
     * @throws ConfigurationException if Redis is unsuitable, or if the floor's ranges do not ascend. Redis could not
     *     use a reserved range that is below the latest one
     */
    static RedisRanges over(RedisConnection redis, RangeAllocator floor, RedisRangeOptions options, Runnable onClose) {
        if (!floor.guarantees().contains(RangeGuarantee.ASCENDING)) {
            throw new ConfigurationException(
                    "The floor of ids in Redis must be a store whose ranges ascend, so it cannot consist of several"
                            + " databases");
        }
        RedisIdChecks.requireForRanges(redis, key(""));
        return new RedisRanges(redis, floor, options, onClose);
    }

    /**
     * The latest range that this allocator returned.
     *
     * @param end the end of the range (exclusive)
     * @param n the change counter of the key in Redis at the time when the range was taken
     * @param server identifies the server since its last start or failover
     * @param from the start of the IDs in the floor's reservation that the range is a part of
     */
    private record Newest(long end, String n, String server, String from) {}

    @Override
    public Set<RangeGuarantee> guarantees() {
        return EnumSet.of(RangeGuarantee.ASCENDING, RangeGuarantee.TAKES_BACK);
    }

    @Override
    public IdRange allocate(String tag, long wanted) {
        return allocate(tag, wanted, 0, Long.MAX_VALUE);
    }

    @Override
    public Optional<IdRange> allocateAbove(String tag, long wanted, long last, long limit) {
        return Optional.of(allocate(tag, wanted, last, limit));
    }

    /** @param last a new reservation starts above this ID */
    private IdRange allocate(String tag, long wanted, long last, long limit) {
        IdTags.require(tag);
        if (wanted < 0) {
            throw new IllegalArgumentException("wanted must not be negative, was " + wanted);
        }
        long size = Math.min(Math.max(options.step(), wanted), options.reserve());
        try {
            for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                if (closed.get()) {
                    throw new IdUnavailableException(Kind.REFUSED, tag, "the allocator is closed", null);
                }
                List<Object> reply = take.run(redis, key(tag), Long.toString(size));
                String server = String.valueOf(reply.get(0));
                if (reply.size() > 1) {
                    return taken(tag, server, reply);
                }
                IdRange reserved = UsedIds.allocateAbove(floor, tag, options.reserve(), last, limit);
                var _ = reserve.run(
                        redis,
                        key(tag),
                        Long.toString(reserved.from()),
                        Long.toString(reserved.to()),
                        Long.toString(reserved.size()),
                        server);
            }
        } catch (BackendUnreachableException e) {
            throw new IdUnavailableException(tag, String.valueOf(e.getMessage()), e);
        }
        throw new IdUnavailableException(
                tag,
                "Redis lost the reserved ids " + ATTEMPTS
                        + " times before they could be used. Check whether Redis restarts repeatedly",
                null);
    }

    private IdRange taken(String tag, String server, List<Object> reply) {
        long first = number(reply.get(1)) + number(reply.get(2));
        IdRange range = new IdRange(first, first + number(reply.get(3)));
        newest.put(tag, new Newest(range.to(), String.valueOf(reply.get(4)), server, String.valueOf(reply.get(1))));
        return range;
    }

    @Override
    public boolean giveBack(String tag, IdRange tail) {
        IdTags.require(tag);
        Newest last = newest.remove(tag);
        if (last == null || last.end() != tail.to() || closed.get()) {
            return false;
        }
        try {
            List<Object> reply =
                    giveBack.run(redis, key(tag), Long.toString(tail.size()), last.n(), last.server(), last.from());
            return number(reply.get(0)) == 1;
        } catch (BackendUnreachableException e) {
            throw new IdUnavailableException(tag, String.valueOf(e.getMessage()), e);
        }
    }

    /** Adds the IDs that are reserved in Redis to those that the floor has left. */
    @Override
    public List<RangeCounter> counters(String tag) {
        List<Object> reply = read.run(redis, key(tag));
        long reserved = reply.isEmpty() ? 0 : number(reply.get(2)) - number(reply.get(1));
        return RangeCounter.of(floor, tag).stream()
                .map(below -> new RangeCounter(
                        "Redis, with the floor " + below.store(),
                        reserved > 0 ? number(reply.get(0)) + number(reply.get(1)) : below.next(),
                        below.left() + reserved,
                        options.step(),
                        below.problem()))
                .toList();
    }

    private static String key(String tag) {
        return "ck:ids:{" + tag + "}:r";
    }

    private static long number(Object reply) {
        return Long.parseLong(String.valueOf(reply));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.run();
        }
    }
}
