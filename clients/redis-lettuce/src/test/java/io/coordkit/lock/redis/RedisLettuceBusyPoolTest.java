package io.coordkit.lock.redis;

/** Lettuce in an application that occupies the JDK's common pool. */
class RedisLettuceBusyPoolTest extends RedisBusyPoolTest {}
