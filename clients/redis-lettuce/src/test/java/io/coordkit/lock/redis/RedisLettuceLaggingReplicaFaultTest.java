package io.coordkit.lock.redis;

class RedisLettuceLaggingReplicaFaultTest extends RedisLaggingReplicaFaultTest {

    @Override
    String library() {
        return "Lettuce";
    }
}
