package io.coordkit.lock.sql;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnStore;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs in memory. The rules about outages use a separate H2 process, which is killed and restarted. */
@Tag("slow")
@Tag("platform")
class H2LockContractTest extends LockBackendContract {
    private static final TestDatabase DATABASE =
            new TestDatabase("jdbc:h2:mem:contract;DB_CLOSE_DELAY=-1;WRITE_DELAY=0");

    @RegisterExtension
    static final BaseLine BASE_LINE = BaseLine.ofThreads().andStore("locks", DATABASE::used);

    @TempDir
    private Path directory;

    @Override
    protected LockBackend openBackend() {
        return DATABASE.open();
    }

    @Override
    protected boolean queuesWaiters() {
        return false;
    }

    @Override
    protected boolean takesTurns() {
        return true;
    }

    @Override
    protected void loseFromStore(String name) {
        DATABASE.delete(name);
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        H2Process store = new H2Process(directory);
        store.start();
        return Optional.of(store);
    }
}
