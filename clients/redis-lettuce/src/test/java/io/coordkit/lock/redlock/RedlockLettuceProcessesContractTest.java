package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Redlock through Lettuce in several processes. */
@Tag("variant")
@Tag("platform")
class RedlockLettuceProcessesContractTest extends RedlockProcessesContractTest {}
