package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.HaProxy;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three inventory services behind HAProxy restart one by one, each time while a step waits for a row. */
@CoordkitServers
@Tag("slow")
@Tag("extended")
class InventoriesBehindProxyTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final int SOME = 5;

    private final Lifetime lifetime = new Lifetime();
    private final List<Integer> ports = List.of(FreePort.find(), FreePort.find(), FreePort.find());
    private final Map<Integer, RunningService> inventories = new HashMap<>();
    private final List<String> options = new ArrayList<>();

    @AfterEach
    void stop() {
        lifetime.close();
    }

    @Test
    void rollingRestart_cancelsNoOrder(@TempDir Path folder, PostgreSqlServer server, EtcdServer etcd)
            throws Exception {
        restartAll("tcc", folder, server, etcd);
    }

    @Test
    @Tag("variant")
    void rollingRestart_cancelsNoTwoPhaseCommit(@TempDir Path folder, PostgreSqlServer server, EtcdServer etcd)
            throws Exception {
        restartAll("2pc", folder, server, etcd);
    }

    private void restartAll(String protocol, Path folder, PostgreSqlServer server, EtcdServer etcd) throws Exception {
        String store = "etcd://" + etcd.address();
        String stock = server.createDatabase("proxied_inventory_" + protocol);
        int orderPort = FreePort.find();
        String order = "127.0.0.1:" + orderPort;
        options.addAll(SeveralInventoriesTest.options(folder, stock, store));
        options.addAll(List.of("--tx=" + protocol, "--products=" + Launched.PRODUCTS, "--order=" + order));
        ports.forEach(this::start);
        HaProxy proxy = lifetime.owns(HaProxy.start(folder, HaProxy.Mode.TCP, ports));
        List<String> arguments =
                SeveralInventoriesTest.options(folder, server.createDatabase("proxied_orders_" + protocol), store);
        arguments.addAll(List.of(
                "--tx=" + protocol, "--port=" + orderPort, "--timeout=PT60S", "--inventory=127.0.0.1:" + proxy.port()));
        lifetime.owns(RunningService.start(new OrderMain(), arguments));
        Patiently.await("the order service", MAX_WAIT, () -> listens(orderPort));
        OrderClient client = new OrderClient(Target.parse("order", order).channel(lifetime), order);

        Set<String> placed;
        try (Customers customers = new Customers(client, "P-")) {
            for (int port : ports) {
                customers.awaitMore(SOME);
                stopDuringSlowStep(port, stock);
                customers.awaitMore(SOME);
                start(port);
            }
            placed = customers.assertPlaced(Duration.ZERO);
        }

        assertThat(Ledger.breaches(client.audit(MAX_WAIT), placed)).isEmpty();
    }

    private void start(int port) {
        List<String> arguments = new ArrayList<>(options);
        arguments.add("--port=" + port);
        inventories.put(port, lifetime.owns(RunningService.start(new InventoryMain(), arguments)));
        Patiently.await("the inventory service", MAX_WAIT, () -> listens(port));
    }

    private void stopDuringSlowStep(int port, String stock) {
        RunningService inventory = Objects.requireNonNull(inventories.get(port));
        CompletableFuture<Void> stopped;
        try (Handle blocker = Jdbi.open(stock)) {
            blocker.begin().execute("LOCK TABLE products IN EXCLUSIVE MODE");
            Patiently.await(
                    "a step waits",
                    MAX_WAIT,
                    () -> blocker.select("SELECT count(*) > 0 FROM pg_locks WHERE NOT granted"
                                    + " AND relation = CAST('products' AS regclass)")
                            .mapTo(Boolean.class)
                            .one());
            stopped = CompletableFuture.runAsync(inventory::close, task -> new Thread(task).start());
            Patiently.await("the shutdown has begun", MAX_WAIT, () -> !listens(port));
            blocker.rollback();
        }
        stopped.join();
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }
}
