package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Lettuce when the nodes change. */
@Tag("platform")
class RedlockLettuceReconnectTest extends RedlockReconnectTest {}
