package io.coordkit.lock.redlock;

import org.junit.jupiter.api.Tag;

/** Late messages with Lettuce, which sends all commands for a node through one connection. */
@Tag("variant")
@Tag("platform")
class RedlockLettuceLateMessagesContractTest extends RedlockLateMessagesContractTest {}
