package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** The first connection to the nodes through Lettuce. */
@Tag("variant")
@Tag("platform")
class RedlockLettuceStartTest extends RedlockStartTest {}
