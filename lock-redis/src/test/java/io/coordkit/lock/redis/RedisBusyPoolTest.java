package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application occupies all threads of the JDK's common pool, as a long parallel stream does. */
class RedisBusyPoolTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** With fewer threads, as on two processors, the futures of Java 17 do not use the pool. */
    private static final int POOL_THREADS = 2;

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
            occupyCommonPool();
            try (LockClient locks = Patiently.open(() -> Locks.open(arguments[0]));
                    Hold hold = locks.mutex("job").acquire(MAX_WAIT)) {
                System.out.println("Locked with the token " + hold.token());
            }
        }

        private static void occupyCommonPool() throws InterruptedException {
            System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", Integer.toString(POOL_THREADS));
            assertThat(ForkJoinPool.getCommonPoolParallelism()).isEqualTo(POOL_THREADS);
            CountDownLatch occupied = new CountDownLatch(POOL_THREADS);
            for (int thread = 0; thread < POOL_THREADS; thread++) {
                ForkJoinPool.commonPool().execute(() -> {
                    occupied.countDown();
                    new Semaphore(0).acquireUninterruptibly();
                });
            }
            occupied.await();
        }
    }
}
