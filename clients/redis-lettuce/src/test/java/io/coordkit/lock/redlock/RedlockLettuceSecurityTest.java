package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Redlock through Lettuce with TLS, users and passwords. */
@Tag("platform")
class RedlockLettuceSecurityTest extends RedlockSecurityTest {}
