package io.coordkit.samples.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.service.LockChoice;
import io.coordkit.samples.service.LockStore;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The era rises when the lock store changes, and only then. */
@Tag("extended")
class FenceEraTest {
    private final JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:", "", "");

    @AfterEach
    void close() {
        database.dispose();
    }

    private int enter(LockStore store, String uri, int atLeast) {
        return FenceEra.enter(database, LockChoice.of(store, uri, null), atLeast);
    }

    @Test
    void sameStore_keepsItsEra() {
        int first = enter(LockStore.ETCD, "etcd://one:1", 0);

        assertThat(enter(LockStore.ETCD, "etcd://one:1", 0)).isEqualTo(first);
        assertThat(enter(LockStore.ETCD, "etcd://ann:secret@one:1", 0))
                .as("the account does not matter")
                .isEqualTo(first);
    }

    @Test
    void otherStore_raisesTheEra_andSoDoesTheReturnToTheFirst() {
        int first = enter(LockStore.REDIS, "redis://one:1", 0);

        assertThat(enter(LockStore.REDIS, "redis://two:1", 0)).isEqualTo(first + 1);
        assertThat(enter(LockStore.ZOOKEEPER, "zk://one:1", 0)).isEqualTo(first + 2);
        assertThat(enter(LockStore.REDIS, "redis://one:1", 0)).isEqualTo(first + 3);
    }

    @Test
    void storeInMemory_isNewAtEachStart() {
        int first = enter(LockStore.MEMORY, "memory:a", 0);

        assertThat(enter(LockStore.MEMORY, "memory:a", 0)).isEqualTo(first + 1);
    }

    @Test
    void option_raisesTheEra_forARebuiltStore() {
        enter(LockStore.ETCD, "etcd://one:1", 0);

        assertThat(enter(LockStore.ETCD, "etcd://one:1", 9)).isEqualTo(9);
        assertThat(enter(LockStore.ETCD, "etcd://one:1", 0)).as("the era stays").isEqualTo(9);
    }
}
