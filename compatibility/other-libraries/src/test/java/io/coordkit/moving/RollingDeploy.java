package io.coordkit.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The versions that meet while an application changes its locks. Each instance has a lock client of its own. */
@Tag("compatibility")
abstract class RollingDeploy {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** Many times what an instance needs for a free lock, once it has connected. */
    private static final Duration CHANCE = Duration.ofMillis(500);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    abstract Instance oldVersion();

    abstract Instance intermediateVersion();

    abstract Instance finalVersion();

    final <T extends AutoCloseable> T closedLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void firstDeploy_hasOneHolderAtATime() throws Exception {
        assertTakeTurns(oldVersion(), intermediateVersion());
    }

    @Test
    void secondDeploy_hasOneHolderAtATime() throws Exception {
        assertTakeTurns(intermediateVersion(), finalVersion());
    }

    @Test
    void withoutTheIntermediateVersion_thereAreTwoHolders() throws Exception {
        assertThat(entersBeside(oldVersion(), finalVersion(), MAX_WAIT)).isTrue();
    }

    private void assertTakeTurns(Instance earlier, Instance later) throws Exception {
        later.run(() -> {}); // connects
        assertThat(entersBeside(earlier, later, CHANCE))
                .as("the later version is a second holder")
                .isFalse();
        assertThat(entersBeside(later, earlier, CHANCE))
                .as("the earlier version is a second holder")
                .isFalse();
    }

    /** Whether the rival begins its work while the holder still works. Both must finish. */
    private boolean entersBeside(Instance holder, Instance rival, Duration wait) throws Exception {
        CountDownLatch holds = new CountDownLatch(1);
        CountDownLatch entered = new CountDownLatch(1);
        Semaphore mayLeave = new Semaphore(0);
        Future<?> first = start(holder, () -> {
            holds.countDown();
            mayLeave.acquireUninterruptibly();
        });
        Future<?> second;
        boolean together;
        try {
            assertThat(holds.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
            second = start(rival, entered::countDown);
            together = entered.await(wait.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            mayLeave.release();
            first.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        }
        second.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        assertThat(entered.getCount()).as("work that the rival has not done").isZero();
        return together;
    }

    private Future<?> start(Instance instance, Runnable work) {
        return threads.submit(() -> {
            instance.run(work);
            return null;
        });
    }

    final CuratorFramework curator() {
        CuratorFramework curator = closedLater(
                CuratorFrameworkFactory.newClient(Servers.shared().zooKeeper().address(), new RetryOneTime(100)));
        curator.start();
        return curator;
    }
}
