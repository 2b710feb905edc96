package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Late messages with Lettuce, which sends all commands through one connection. */
@Tag("platform")
class RedisLettuceLateMessagesContractTest extends RedisLateMessagesContractTest {}
