package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.BusyCommonPool;
import io.coordkit.testkit.server.RedisServer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application occupies all threads of the JDK's common pool, as a long parallel stream does. */
class RedisBusyPoolTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    @Test
    void login_needsNoThreadOfTheCommonPool(@TempDir Path folder) {
        Path output = folder.resolve("output");
        try (RedisServer server = RedisServer.start("--requirepass", "right");
                ChildJvm application =
                        ChildJvm.start(Application.class, output, "redis://default:right@" + server.address())) {
            assertThat(application.waitFor(MAX_WAIT.multipliedBy(2))).hasValue(0);
            assertThat(output).content().contains("Locked with the token");
        }
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws InterruptedException {
            BusyCommonPool.occupy();
            try (LockClient locks = Patiently.open(() -> Locks.open(arguments[0]));
                    Hold hold = locks.mutex("job").acquire(MAX_WAIT)) {
                System.out.println("Locked with the token " + hold.token());
            }
        }
    }
}
