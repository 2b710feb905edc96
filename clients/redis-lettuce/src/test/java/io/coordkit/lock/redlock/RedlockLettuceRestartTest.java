package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Nodes that restart, with Lettuce. */
@Tag("variant")
class RedlockLettuceRestartTest extends RedlockRestartTest {}
