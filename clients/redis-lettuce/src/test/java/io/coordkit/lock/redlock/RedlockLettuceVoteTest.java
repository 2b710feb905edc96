package io.coordkit.lock.redlock;

/** The votes of nodes that are reached through Lettuce. */
class RedlockLettuceVoteTest extends RedlockVoteTest {}
