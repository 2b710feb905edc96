package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Mutex;
import io.coordkit.redis.internal.ArrivalOrder;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.testkit.server.RedisServer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Through Lettuce, the next request for a lock does not wait until its release is acknowledged. */
@Tag("platform")
class LettuceOrderTest {

    /**
     * Redis knows the script for requests, but not the one for releases. So the release must be sent twice, and the
     * next request overtakes it.
     */
    @Test
    void releaseThatIsOvertaken_isNotTakenForABusyLock() throws Exception {
        String request = ArrivalOrder.FUNCTIONS
                .followedBy(RedisScript.load(RedisLockBackend.class, "term", "next-grant", "request"))
                .text();
        try (RedisServer server = RedisServer.start();
                LockClient locks = RedisLocks.connect(server.uri())) {
            Mutex mutex = locks.mutex("a");
            mutex.tryAcquire().orElseThrow().close();
            String digest = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(request.getBytes(StandardCharsets.UTF_8)));
            assertThat(server.command("SCRIPT", "EXISTS", digest))
                    .as("the client runs this script")
                    .contains("1");
            for (int i = 0; i < 20; i++) {
                Optional<Hold> hold = mutex.tryAcquire();
                assertThat(hold).as("acquire %d", i).isPresent();
                server.command("SCRIPT", "FLUSH");
                server.command("SCRIPT", "LOAD", request);
                hold.get().close();
            }
        }
    }
}
