package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three inventory services share a database, and the order service finds them in etcd. Only the service that is killed
 * has a process of its own, because that needs much processor time.
 */
@CoordkitServers
@Tag("slow")
@Tag("extended")
class SeveralInventoriesTest {
    /** How long etcd keeps the address of a killed service. */
    private static final Duration LEASE = Duration.ofSeconds(10);

    private static final Duration DRAIN = Duration.ofMinutes(2);
    private static final int SOME = 10;

    private static final Lifetime LIFETIME = new Lifetime();
    private static final Set<String> PLACED = new HashSet<>();
    private static final List<String> INVENTORY = new ArrayList<>();
    private static final List<RunningService> HERE = new ArrayList<>();
    private static Launched elsewhere;
    private static OrderClient client;

    @BeforeAll
    static void start(@TempDir Path directory, PostgreSqlServer database, EtcdServer etcd) throws Exception {
        String store = "etcd://" + etcd.address();
        String order = "127.0.0.1:" + FreePort.find();
        INVENTORY.addAll(options(directory, database.createDatabase("several_inventory"), store));
        INVENTORY.addAll(
                List.of("--port=0", "--products=" + Launched.PRODUCTS, "--order=" + order, "--register=" + store));
        elsewhere = LIFETIME.owns(Launched.start(InventoryMain.class, directory, INVENTORY.toArray(String[]::new)));
        elsewhere.port();
        HERE.add(inventory());
        HERE.add(inventory());
        List<String> arguments = options(directory, database.createDatabase("several_orders"), store);
        arguments.addAll(List.of("--port=" + order.replaceFirst(".*:", ""), "--inventory=" + store + "/inventory"));
        LIFETIME.owns(RunningService.start(new OrderMain(), arguments));
        client = new OrderClient(Target.parse("order", order).channel(LIFETIME), order);
    }

    private static RunningService inventory() {
        return RunningService.start(new InventoryMain(), INVENTORY);
    }

    static List<String> options(Path directory, String url, String store) throws Exception {
        Path password = Files.writeString(directory.resolve("password"), parameter(url, "password"));
        return new ArrayList<>(List.of(
                "--db=postgresql",
                "--db-url=" + url.substring(0, url.indexOf('?')),
                "--db-user=" + parameter(url, "user"),
                "--db-password-file=" + password,
                "--lock=etcd",
                "--lock-uri=" + store));
    }

    private static String parameter(String url, String name) {
        return url.replaceFirst(".*[?&]" + name + "=([^&]*).*", "$1");
    }

    @AfterAll
    static void stop() {
        LIFETIME.close();
        HERE.forEach(RunningService::close);
    }

    @Test
    void killedInventory_letsNoOrderFailForLongerThanTheLease() throws Exception {
        try (Customers customers = new Customers(client, "K-")) {
            customers.awaitMore(SOME);
            elsewhere.kill();
            customers.awaitMore(2 * SOME);
            PLACED.addAll(customers.assertPlaced(LEASE.multipliedBy(5)));
        }
        assertLedgerBalances();
    }

    @Test
    void rollingRestart_losesNoOrder() {
        try (Customers customers = new Customers(client, "R-")) {
            for (int i = 0; i < HERE.size(); i++) {
                customers.awaitMore(SOME);
                HERE.get(i).close();
                customers.awaitMore(SOME);
                HERE.set(i, inventory());
            }
            customers.awaitMore(SOME);
            PLACED.addAll(customers.assertPlaced(LEASE.multipliedBy(5)));
        }
        assertLedgerBalances();
    }

    private static void assertLedgerBalances() {
        assertThat(Ledger.breaches(client.audit(DRAIN), PLACED)).isEmpty();
    }
}
