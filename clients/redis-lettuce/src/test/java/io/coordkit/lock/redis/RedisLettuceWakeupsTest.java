package io.coordkit.lock.redis;

/** Wake-ups through Lettuce. */
class RedisLettuceWakeupsTest extends RedisWakeupsTest {}
