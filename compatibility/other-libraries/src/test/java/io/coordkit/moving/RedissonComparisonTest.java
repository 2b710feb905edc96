package io.coordkit.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.coordkit.moving.LockPair.Call;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.time.ManualScheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RReadWriteLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Coordkit's reentrant locks answer as Redisson's do, on the same server, except for each {@link Difference}. Coordkit's
 * client has a clock that the test moves, so that no sequence waits for a renewal.
 */
@Tag("compatibility")
class RedissonComparisonTest {
    private static final int STEPS = 60;

    private final ManualScheduler time = new ManualScheduler();

    @Test
    void randomCalls_differOnlyAsTheGuideSays() throws Exception {
        String uri = Servers.shared().redis().uri();
        Config config = new Config().setNettyThreads(2);
        config.useSingleServer().setAddress(uri).setConnectionMinimumIdleSize(1);
        RedissonClient redisson = Redisson.create(config);
        List<ExecutorService> threads =
                Stream.generate(Executors::newSingleThreadExecutor).limit(3).toList();
        Random random = new Random(TestSize.seed(getClass()));
        Set<Difference> seen = EnumSet.noneOf(Difference.class);
        try (LockClient locks = open(uri)) {
            for (int sequence = 0; sequence < TestSize.of(32, 1_000); sequence++) {
                String name = "compared:" + UUID.randomUUID();
                boolean leased = sequence % 2 == 0;
                List<LockPair> sides = sequence % 8 < 2
                        ? List.of(LockPair.of(redisson.getLock(name), locks.mutex(name), locks.admin(), leased))
                        : sides(redisson.getReadWriteLock(name), locks.readWrite(name), locks.admin(), leased);
                seen.addAll(new LockSequence(name, sides, threads, time).run(random, STEPS));
            }
            if (onlyRedissonChangesTheLeaseAtAReentry(redisson, locks)) {
                seen.add(Difference.LEASE_OF_A_REENTRY);
            }
        } finally {
            threads.forEach(ExecutorService::shutdownNow);
            redisson.shutdown();
        }
        assertThat(seen).as("differences that still exist").containsExactly(Difference.values());
    }

    private LockClient open(String uri) {
        LockBackend backend = ServiceLoader.load(LockBackendProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.schemes().contains("redis"))
                .findFirst()
                .orElseThrow()
                .open(uri, Settings.NONE);
        return Locks.on(
                backend,
                LockOptions.DEFAULTS,
                new LockRuntime(time, Executors.newSingleThreadExecutor(), CoordObserver.NONE));
    }

    private static List<LockPair> sides(RReadWriteLock theirs, ReadWriteMutex ours, LockAdmin admin, boolean leased) {
        return List.of(
                LockPair.of(theirs.writeLock(), ours.write(), admin.writers(), leased),
                LockPair.of(theirs.readLock(), ours.read(), admin.readers(), leased));
    }

    /** A sequence has one lease or none. Here a thread with a lease of an hour re-enters its lock without one. */
    private static boolean onlyRedissonChangesTheLeaseAtAReentry(RedissonClient redisson, LockClient locks)
            throws Exception {
        String name = "reentered:" + UUID.randomUUID();
        for (boolean leased : List.of(true, false)) {
            LockPair lock = LockPair.of(redisson.getLock(name), locks.mutex(name), locks.admin(), leased);
            assertThat(lock.askCoordkit(Call.LOCK)).isEqualTo(lock.askRedisson(Call.LOCK));
        }
        FencedLock ours = locks.mutex(name).asReentrantLock();
        Duration half = LockPair.LEASE.dividedBy(2);
        return redisson.getLock(name).remainTimeToLive() < half.toMillis()
                && ours.hold().remaining().compareTo(half) > 0;
    }

    @Test
    void theGuide_listsTheSameDifferences() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../docs/guides/coming-from.md")).stream()
                        .dropWhile(line -> !line.equals("| Situation | Redisson | Coordkit |"))
                        .takeWhile(line -> !line.isEmpty())
                        .skip(2)
                        .map(row -> row.substring(2, row.indexOf(" |"))))
                .containsExactlyElementsOf(Stream.of(Difference.values())
                        .map(difference -> difference.situation)
                        .toList());
    }
}
