package io.coordkit.compatibility;

import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.testkit.lock.LockProcessesContract;
import io.coordkit.testkit.server.Servers;
import java.io.File;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * Processes of the last release and of the current version exclude each other. One of them is killed while it holds a lock.
 */
@Tag("compatibility")
class LocksSideBySideTest {
    private static final Pattern REDISSON = Pattern.compile("[/\\\\](redis-)?redisson([/\\\\]|\\.jar)");

    abstract static class Mixed extends LockProcessesContract {
        @Override
        protected String classPath(int process) {
            return Released.classPathInTurn(process);
        }
    }

    /**
     * One released process, one of this version with Lettuce and without Redisson, and one with Redisson.
     * Each subclass kills another one of them.
     */
    abstract static class ThreeKinds extends LockProcessesContract {
        private final int killed;
        private final String released;

        /**
         * @param killed 0 to kill the released process, 1 for the one with Lettuce, 2 for the one with Redisson
         * @param released the class path of the released process
         */
        ThreeKinds(int killed, String released) {
            this.killed = killed;
            this.released = released;
        }

        @Override
        protected String classPath(int process) {
            return switch ((killed + process) % 3) {
                case 0 -> released;
                case 1 -> withoutRedisson(super.classPath(process));
                default -> super.classPath(process);
            };
        }
    }

    @Nested
    class OnRedisWithTwoLibraries extends ThreeKinds {
        OnRedisWithTwoLibraries() {
            super(0, withoutRedisson(ReleasedJars.classPath()));
        }

        @Override
        protected String uri() {
            return Servers.shared().redis().uri();
        }
    }

    @Nested
    @Tag("topology")
    class OnRedisClusterWithTwoLibraries extends ThreeKinds {
        OnRedisClusterWithTwoLibraries() {
            super(1, ReleasedJars.classPath());
        }

        @Override
        protected String uri() {
            return Servers.shared().redisCluster().uri();
        }
    }

    @Nested
    class OnRedlockWithTwoLibraries extends ThreeKinds {
        OnRedlockWithTwoLibraries() {
            super(2, ReleasedJars.classPath());
        }

        @Override
        protected String uri() {
            return LockStore.REDLOCK.uri();
        }
    }

    @Nested
    @Tag("variant")
    class OnRedis extends Mixed {
        @Override
        protected String uri() {
            return LockStore.REDIS.uri();
        }
    }

    @Nested
    @Tag("variant")
    class OnRedlock extends Mixed {
        @Override
        protected String uri() {
            return LockStore.REDLOCK.uri();
        }
    }

    @Nested
    class OnEtcd extends Mixed {
        @Override
        protected String uri() {
            return LockStore.ETCD.uri();
        }
    }

    @Nested
    class OnZooKeeper extends Mixed {
        @Override
        protected String uri() {
            return LockStore.ZOOKEEPER.uri();
        }
    }

    @Nested
    class OnPostgreSql extends Mixed {
        private final String uri = Database.POSTGRESQL.createUrl();

        @Override
        protected String uri() {
            return uri;
        }
    }

    @Nested
    @Tag("variant")
    class OnMariaDb extends Mixed {
        private final String uri = Database.MARIADB.createUrl();

        @Override
        protected String uri() {
            return uri;
        }
    }

    /** A process with this class path uses Lettuce. */
    private static String withoutRedisson(String classPath) {
        return Arrays.stream(classPath.split(File.pathSeparator, -1))
                .filter(entry -> !REDISSON.matcher(entry).find())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
