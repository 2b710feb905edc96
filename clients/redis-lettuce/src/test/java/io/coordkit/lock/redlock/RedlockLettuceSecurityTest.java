package io.coordkit.lock.redlock;

/** Redlock through Lettuce with TLS, users and passwords. */
class RedlockLettuceSecurityTest extends RedlockSecurityTest {}
