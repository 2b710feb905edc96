package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** The same faults, with Lettuce in the processes. */
@Tag("variant")
@Tag("platform")
class RedlockLettuceFaultTest extends RedlockFaultTest {

    @Override
    protected String lockName() {
        return "lock-redlock, Lettuce";
    }
}
