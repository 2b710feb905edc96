package io.coordkit.lock.redlock;

import static java.time.Duration.ofSeconds;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnStore;
import java.util.Optional;

/** The contract on the nodes that a subclass chooses. */
abstract class RedlockContract extends LockBackendContract {
    /** The longest TTL in the contract; a node timeout for a busy machine. */
    private static final RedlockOptions OPTIONS = new RedlockOptions(ofSeconds(60), ofSeconds(1));

    /** Nodes that all tests share. They stay alive. */
    static TestNodes shared(int count) {
        return TestNodes.shared(count, OPTIONS);
    }

    /** New nodes, some of which the test may stop. */
    static TestNodes start(int count) {
        return TestNodes.startReady(count, OPTIONS);
    }

    /** The nodes from {@link #shared} or {@link #start}. */
    abstract TestNodes nodes();

    @Override
    protected LockBackend openBackend() {
        return nodes().openBackendWithRetries();
    }

    @Override
    protected boolean takesTurns() {
        return true;
    }

    @Override
    protected void loseFromStore(String name) {
        nodes().loseLock(name);
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        return Optional.of(new OwnNodes());
    }
}
