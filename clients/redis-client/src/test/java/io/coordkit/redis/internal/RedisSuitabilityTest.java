package io.coordkit.redis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server that answers {@code INFO}, but without its identity and memory, as ElastiCache Serverless does. */
class RedisSuitabilityTest {
    private static final RedisInfo SERVERLESS = RedisInfo.parse("redis_version:7.1", "run_id:0", "role:master");

    private final List<String> warnings = new ArrayList<>();

    @Test
    void redlock_rejectsTheFirstSuchNode() {
        assertThatThrownBy(() -> RedisSuitability.requireForRedlock("a:1", SERVERLESS, new HashMap<>(), warnings::add))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("a:1", "no run_id", "lock-redis");
    }

    @Test
    void locks_warnAboutThePolicy_andDoNotBlameTheAccount() {
        RedisSuitability.requireForLocks(SERVERLESS, false, warnings::add);

        assertThat(warnings).singleElement().asString().contains("does not report its maxmemory-policy");
    }
}
