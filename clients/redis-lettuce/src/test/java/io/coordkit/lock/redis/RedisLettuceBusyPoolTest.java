package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce in an application that occupies the JDK's common pool. */
@Tag("platform")
class RedisLettuceBusyPoolTest extends RedisBusyPoolTest {}
