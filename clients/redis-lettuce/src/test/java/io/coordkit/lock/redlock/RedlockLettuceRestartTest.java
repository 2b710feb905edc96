package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Nodes that restart, with Lettuce. */
@Tag("variant")
@Tag("platform")
class RedlockLettuceRestartTest extends RedlockRestartTest {}
