package io.coordkit.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/**
 * Opening and closing a client end early if ZooKeeper accepts connections but does not answer. They do not wait for a
 * session timeout.
 */
@Tag("slow")
@Tag("platform")
class ZooKeeperSilenceTest {
    private static final Duration SESSION = Duration.ofMinutes(5);
    private static final LockOptions OPTIONS = LockOptions.DEFAULTS.withTtl(SESSION);
    /** Five times the documented time. */
    private static final Duration MAX_START = Duration.ofSeconds(5 * 10);

    private static final Duration MAX_CLOSE = Duration.ofSeconds(5 * 5);

    @Rule
    void start_givesUp() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String uri = "zk://127.0.0.1:" + silent.getLocalPort();
            long began = System.nanoTime();
            assertThatThrownBy(() -> ZooKeeperLocks.connect(uri, OPTIONS, CoordObserver.NONE))
                    .isInstanceOf(BackendUnreachableException.class);
            assertThat(since(began)).isLessThan(MAX_START);
        }
    }

    @Rule
    void close_givesUp() {
        try (ZooKeeperServer server = ZooKeeperServer.start("maxSessionTimeout=" + SESSION.toMillis())) {
            LockClient idle = ZooKeeperLocks.connect("zk://" + server.address(), OPTIONS, CoordObserver.NONE);
            server.pause();
            try {
                long began = System.nanoTime();
                idle.close();
                assertThat(since(began)).isLessThan(MAX_CLOSE);
            } finally {
                server.resume();
            }
        }
    }

    private static Duration since(long began) {
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
