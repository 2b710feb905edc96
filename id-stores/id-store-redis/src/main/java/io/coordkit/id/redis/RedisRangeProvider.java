package io.coordkit.id.redis;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.IdStores;
import io.coordkit.id.spi.RangeAllocatorProvider;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.redis.internal.PrefixedConnection;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.RedisConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Opens allocators that take ranges of IDs from Redis. This provider handles the URIs of a Redis server, of sentinels
 * and of a cluster. The setting {@code floor} (required) is the URI of the durable store that reserves the IDs, for
 * example {@code jdbc:mysql://localhost/ids}. Settings for that store have the prefix {@code floor.}. For {@code step}
 * and {@code reserve} see {@link RedisRangeOptions}.
 *
 * <p>The settings for the connection are those of Redis locks: {@code user}, {@code password}, {@code password-file},
 * {@code sentinel-user}, {@code sentinel-password}, {@code sentinel-password-file}, {@code ca}, {@code keystore},
 * {@code keystore-password} and {@code client}.
 *
 * <p>The setting {@code key-prefix} adds a prefix to all Redis keys: with {@code shop}, they begin with {@code shop:}.
 * Its value is also the default of {@code floor.key-prefix}.
 */
class RedisRangeProvider extends PartContext.Aware implements RangeAllocatorProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends RedisRangeProvider {}

    @Override
    public Set<String> schemes() {
        return RedisAddress.SCHEMES;
    }

    @Override
    public RangeAllocator open(String uri, Settings settings) {
        return overFloor(() -> RedisIdOpener.open(uri, settings, ""), settings);
    }

    @Override
    public Optional<RangeAllocator> using(Object client, Settings settings) {
        return RedisClients.using(client).map(redis -> overFloor(() -> redis, settings));
    }

    private RangeAllocator overFloor(Supplier<RedisConnection> opener, Settings settings) {
        int step = SegmentSetting.STEP.get(settings);
        RedisRangeOptions options = new RedisRangeOptions(
                step, SegmentSetting.RESERVE.atLeast((long) step).get(settings));
        KeyPrefix prefix = KeyPrefix.of(settings, "");
        Map<String, String> inherited = new HashMap<>();
        for (String key : List.of("schema", "key-prefix")) {
            settings.text(key).ifPresent(value -> inherited.put(key, value));
        }
        Settings floorSettings = settings.below("floor").withDefaults(inherited);
        RangeAllocator floor = SegmentSetting.FLOOR.open(
                settings, floorUri -> new IdStores(context().below("floor")).ranges(floorUri, floorSettings));
        try {
            floorSettings.refuseUnread();
            RedisConnection redis = PrefixedConnection.of(opener.get(), prefix);
            try {
                return RedisRanges.over(redis, floor, options, () -> {
                    redis.close();
                    floor.close();
                });
            } catch (RuntimeException e) {
                redis.close();
                throw e;
            }
        } catch (RuntimeException e) {
            floor.close();
            throw e;
        }
    }
}
