package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** The votes of nodes that are reached through Lettuce. */
@Tag("platform")
class RedlockLettuceVoteTest extends RedlockVoteTest {}
