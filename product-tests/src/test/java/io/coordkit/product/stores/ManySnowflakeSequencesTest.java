package io.coordkit.product.stores;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.observe.CoordEvent;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.testkit.Patiently;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Twenty Snowflake sequences take at most five threads more than two do. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class ManySnowflakeSequencesTest {

    @Test
    void onAStoreWithAUri() throws InterruptedException {
        compare(Database.H2, LockStore.REDIS.uri());
    }

    @Tag("variant")
    @ParameterizedTest
    @EnumSource(names = {"ETCD", "ZOOKEEPER", "POSTGRESQL", "MARIADB"})
    void onTheOtherStores(LockStore store) throws InterruptedException {
        compare(Database.H2, store.uri());
    }

    @Test
    void onTheApplicationsPool() throws InterruptedException {
        compare(Database.POSTGRESQL, "app:database");
    }

    private static void compare(Database kind, String store) throws InterruptedException {
        try (Bookshop db = new Bookshop(kind);
                Sequences two = new Sequences(db, store, 2);
                Sequences twenty = new Sequences(db, store, 20)) {
            // After a stall of the machine, further threads may renew the late leases.
            Patiently.await("few threads", MAX_WAIT, () -> twenty.threads() <= two.threads() + 5);

            assertThat(twenty.kit.openStores()).hasSize(20);
        }
    }

    private static final class Sequences implements AutoCloseable {
        final ThreadGroup group = new ThreadGroup("sequences");
        final Coordkit kit;

        Sequences(Bookshop db, String store, int count) throws InterruptedException {
            Set<String> renewed = ConcurrentHashMap.newKeySet();
            CoordkitSetup setup = Coordkit.on(db.pool).observer(event -> {
                if (event instanceof CoordEvent.WorkerLeaseRenewed lease) {
                    renewed.add(lease.tag());
                }
            });
            for (int i = 0; i < count; i++) {
                String start = "coordkit.ids.tag-" + UUID.randomUUID() + ".";
                setup.set(start + "type", "snowflake")
                        .set(start + "worker-store", store)
                        .set(start + "window", "2s")
                        .set(start + "patience", "1m");
            }
            kit = Bookshop.openIn(group, setup);
            Patiently.await("a renewal of each lease", MAX_WAIT, () -> renewed.size() == count);
        }

        int threads() {
            return group.activeCount();
        }

        @Override
        public void close() {
            kit.close();
        }
    }
}
