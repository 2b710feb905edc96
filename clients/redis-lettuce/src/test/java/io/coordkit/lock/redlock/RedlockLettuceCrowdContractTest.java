package io.coordkit.lock.redlock;

import static java.time.Duration.ofSeconds;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockCrowdContract;
import io.coordkit.testkit.lock.RedisResidue;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A thousand waiters for the same lock on three nodes, with one Lettuce client for each node. */
@Tag("variant")
@Tag("platform")
class RedlockLettuceCrowdContractTest extends LockCrowdContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestNodes.baseLine(() -> RedlockLettuceCrowdContractTest.nodes);

    private static final RedlockOptions OPTIONS = new RedlockOptions(TTL, ofSeconds(10));
    private static final List<RedisClient> CLIENTS = new ArrayList<>();

    private static TestNodes nodes;
    private static List<RedisConnection> connections;

    @BeforeAll
    static void start() {
        nodes = TestNodes.shared(3, OPTIONS);
        for (String node : nodes.uris()) {
            RedisURI uri = RedisURI.create(node);
            uri.setClientName(RedisResidue.TESTS_OWN);
            CLIENTS.add(RedisClient.create(uri));
        }
        connections = CLIENTS.stream()
                .map(client -> RedisConnection.of(LettuceRedis.of(client)))
                .toList();
    }

    @AfterAll
    static void stop() {
        connections.forEach(RedisConnection::close);
        CLIENTS.forEach(RedisClient::shutdown);
        CLIENTS.clear();
    }

    @Override
    protected LockBackend openBackend() {
        return RedlockConnection.over(connections, OPTIONS);
    }

    @Override
    protected long commandsServed() {
        return RedisResidue.commands(nodes.answering());
    }
}
