package io.coordkit.lock.redlock;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.late.LockLateMessagesContract;
import io.coordkit.testkit.lock.late.UnreliableNetwork;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

class RedlockLateMessagesContractTest extends LockLateMessagesContract {
    /** The nodes are not shared, because they need a longer max TTL than those of other tests. */
    @RegisterExtension
    static final BaseLine BASE_LINE = BaseLine.ofThreads();

    private static final Duration MAX_TTL = Duration.ofHours(1);
    private static TestNodes nodes;

    @BeforeAll
    static void start() {
        nodes = TestNodes.startReady(3, RedlockOptions.DEFAULTS.withMaxTtl(MAX_TTL));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Override
    protected LockBackend openBackend(UnreliableNetwork network) {
        String addresses = nodes.answering().stream()
                .map(node -> network.redis(node.port()))
                .collect(Collectors.joining(","));
        return new RedlockLockProvider()
                .open("redlock://" + addresses, new Settings("", Map.of("max-ttl", MAX_TTL.toString())));
    }
}
