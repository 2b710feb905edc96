package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Opening Redlock clients through Lettuce. */
@Tag("platform")
class RedlockLettuceLocksTest extends RedlockLocksTest {}
