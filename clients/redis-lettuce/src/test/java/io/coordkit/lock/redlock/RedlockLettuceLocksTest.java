package io.coordkit.lock.redlock;

/** Opening Redlock clients through Lettuce. */
class RedlockLettuceLocksTest extends RedlockLocksTest {}
