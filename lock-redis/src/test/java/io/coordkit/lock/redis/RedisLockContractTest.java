package io.coordkit.lock.redis;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnServers;
import io.coordkit.testkit.lock.OwnStore;
import io.coordkit.testkit.lock.RedisResidue;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;

class RedisLockContractTest extends LockBackendContract {
    /** Keys of locks and queues. The keys with the highest grants remain. */
    static final String KEYS = "ck:{*}:[lq]:*";

    @RegisterExtension
    static final BaseLine BASE_LINE =
            RedisResidue.baseLine(() -> List.of(Servers.shared().redis()), KEYS);

    @Override
    protected LockBackend openBackend() {
        return open(Servers.shared().redis().uri());
    }

    /** For tests that count or record calls. An idle client then makes none. */
    static RedisPolicy withoutWatch(int replicaAcks) {
        return new RedisPolicy(false, replicaAcks, RedisPolicy.DEFAULTS.gracePeriod(), false);
    }

    static LockBackend open(String uri) {
        return RedisLockOpener.open(RedisAddress.parse(uri), Settings.NONE);
    }

    @Override
    protected boolean takesTurns() {
        return true;
    }

    @Override
    protected boolean queuesInOrder() {
        return true;
    }

    @Override
    protected boolean reclaimsLocks() {
        return true;
    }

    @Override
    protected void loseFromStore(String name) {
        lose(Servers.shared().redis(), name);
    }

    /** Deletes all of this server's keys for locks of that name, mutexes and read-write locks. */
    static void lose(RedisServer server, String name) {
        RedisKeys keys = RedisKeys.of(name);
        server.command(Stream.concat(Stream.of("DEL", keys.lock()), keys.shared().stream())
                .toArray(String[]::new));
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        return Optional.of(
                new OwnServers<>(List.of(RedisServer.start()), RedisServer::uri, RedisLockContractTest::open));
    }
}
