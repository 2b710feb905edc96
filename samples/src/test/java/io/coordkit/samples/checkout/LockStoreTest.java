package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.LockChoice;
import io.coordkit.samples.service.LockStore;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lock store of the sample can change while its data stays. */
@Tag("slow")
@Tag("extended")
class LockStoreTest {
    private static final int ORDERS = TestSize.of(15, 30);

    @TempDir
    private Path data = Path.of("unset");

    private static void assertPlaced(RunHere checkout) {
        List<String> out = checkout.assertBalanced();
        checkout.assertInTime();
        assertThat(out)
                .as("orders were only cancelled because a product was out of stock, and never by a fence")
                .anyMatch(line -> line.matches(ORDERS
                        + " orders in .*: [0-9]+ confirmed, [0-9]+ cancelled( \\(out of stock: [0-9]+\\))?, 0"
                        + " without an answer.*"));
    }

    /** Places orders as a checkout with {@code --lock} does, but with both services in this process. */
    private void run(String label, LockStore store, @Nullable String uri, String description) throws Exception {
        try (DataDirectory directory = DataDirectory.kept(data);
                Lifetime lifetime = new Lifetime()) {
            EmbeddedLocks locks = EmbeddedLocks.start(directory, LockChoice.of(store, uri, null), lifetime);
            assertThat(locks.description()).startsWith(description);
            try (ServicesHere services = ServicesHere.start(data, locks.flags())) {
                assertPlaced(services.checkout(Orders.file(data, label, ORDERS)));
            }
        }
    }

    @Test
    void description_hasNoSecretOfTheAddress() throws Exception {
        LockChoice choice = LockChoice.of(LockStore.ETCD, "etcd://ada:s3cret@127.0.0.1:2379?token=s3cret", null);
        try (DataDirectory directory = DataDirectory.kept(data);
                Lifetime lifetime = new Lifetime()) {
            assertThat(EmbeddedLocks.start(directory, choice, lifetime).description())
                    .isEqualTo("Locks at etcd://127.0.0.1:2379");
        }
    }

    @Test
    void lockStore_canChange_withTheSameData() throws Exception {
        run("A", LockStore.REDIS, null, "Redis started on port ");
        run("B", LockStore.ETCD, "etcd://" + Servers.shared().etcd().address(), "Locks at etcd://");
        if (TestSize.isFull()) {
            run("C", LockStore.ZOOKEEPER, "zk://" + Servers.shared().zooKeeper().address(), "Locks at zk://");
        }
        run("D", LockStore.MEMORY, null, "Locks in memory");
        run("E", LockStore.REDLOCK, null, "Redlock on five Redis servers at ");
        run("F", LockStore.REDIS, null, "Redis started on port ");
    }
}
