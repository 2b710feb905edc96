package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Redlock through Lettuce with many threads. */
@Tag("variant")
@Tag("platform")
class RedlockLettuceThreadsContractTest extends RedlockThreadsContractTest {}
