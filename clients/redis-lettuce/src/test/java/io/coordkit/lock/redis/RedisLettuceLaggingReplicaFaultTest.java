package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

@Tag("platform")
class RedisLettuceLaggingReplicaFaultTest extends RedisLaggingReplicaFaultTest {

    @Override
    String library() {
        return "Lettuce";
    }
}
