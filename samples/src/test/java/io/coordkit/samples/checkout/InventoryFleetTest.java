package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.service.DbKind;
import io.coordkit.samples.service.LockStore;
import io.coordkit.samples.service.StartupException;
import io.coordkit.samples.service.TxKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("extended")
class InventoryFleetTest {
    private static final String STORE = "etcd://127.0.0.1:2379";

    private static void assertRefused(
            int size, @Nullable String register, DbKind db, LockStore locks, TxKind tx, String... words) {
        assertThatThrownBy(() -> InventoryFleet.of(size, register, db, locks, tx))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void severalProcesses_thatCannotWorkTogether_areRefused() {
        assertRefused(0, STORE, DbKind.MYSQL, LockStore.REDIS, TxKind.TCC, "--inventories", "from 1 to 9", "was 0");
        assertRefused(3, null, DbKind.MYSQL, LockStore.REDIS, TxKind.TCC, "--inventories=3", "--register URI");
        assertRefused(3, STORE, DbKind.H2, LockStore.REDIS, TxKind.TCC, "--inventories=3", "--db=mysql", "H2");
        assertRefused(3, STORE, DbKind.MYSQL, LockStore.MEMORY, TxKind.TCC, "--inventories=3", "--lock", "memory");
        assertRefused(3, STORE, DbKind.MYSQL, LockStore.REDIS, TxKind.TWO_PHASE, "--inventories=3", "--tx=tcc", "2pc");
        assertRefused(1, "etcd://127.0.0.1", DbKind.H2, LockStore.MEMORY, TxKind.TCC, "--register", "etcd://HOST:PORT");
    }

    @Test
    void eachCheckout_usesItsOwnName_unlessTheUriHasOne() {
        InventoryFleet first = InventoryFleet.of(2, STORE, DbKind.MYSQL, LockStore.REDIS, TxKind.TCC);
        InventoryFleet second = InventoryFleet.of(2, STORE, DbKind.MYSQL, LockStore.REDIS, TxKind.TCC);

        assertThat(first.address(1)).startsWith(STORE + "/inventory-").isNotEqualTo(second.address(1));
        assertThat(InventoryFleet.of(1, STORE + "/stock", DbKind.H2, LockStore.MEMORY, TxKind.TCC)
                        .registerFlags())
                .containsExactly("--register", STORE + "/stock");
        assertThat(InventoryFleet.of(1, null, DbKind.H2, LockStore.MEMORY, TxKind.TCC)
                        .address(7002))
                .isEqualTo("127.0.0.1:7002");
    }
}
