package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Lettuce on three nodes. */
@Tag("platform")
class RedlockLettuceThreeContractTest extends RedlockThreeContractTest {}
