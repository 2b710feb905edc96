package io.coordkit.redis.redisson.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

class RedissonConnectionTest {

    @ParameterizedTest
    @ValueSource(strings = {"redis://u:p%40ss@127.0.0.1:1", "redis://127.0.0.1:1"})
    void address_hasNoPassword(String address) {
        Config config = new Config();
        config.setLazyInitialization(true).useSingleServer().setAddress(address);
        RedissonClient redisson = Redisson.create(config);
        assertThat(RedissonConnection.using(redisson).address()).contains("redis://127.0.0.1:1");
        redisson.shutdown();
    }

    @Test
    void provider_findsRedisson() {
        assertThat(new RedissonProvider().isAvailable()).isTrue();
    }
}
