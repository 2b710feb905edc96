package io.coordkit.lock.redlock;

/** Lettuce on three nodes. */
class RedlockLettuceThreeContractTest extends RedlockThreeContractTest {}
