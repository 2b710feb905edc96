package io.coordkit.samples.checkout;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.samples.service.StartupException;
import io.coordkit.testkit.Patiently;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Both services inside the test's own process. They need much less processor time than {@link Launched} services, but
 * cannot be killed.
 */
final class ServicesHere implements AutoCloseable {
    private static final Duration MAX_WAIT = Duration.ofMinutes(4);

    private final ServicePorts ports = ServicePorts.reserve();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<String> orderOptions;
    private final RunningService inventory;
    private RunningService order;

    private ServicesHere(List<String> inventoryOptions, List<String> orderOptions) {
        this.orderOptions = orderOptions;
        inventory = RunningService.start(new InventoryMain(), inventoryOptions(inventoryOptions));
        order = startOrder();
    }

    /** Starts the services with locks in memory, on the databases that a checkout has in this data directory. */
    static ServicesHere start(Path data) {
        return start(
                List.of("--db-file=" + data.resolve("inventory-db"), "--lock-ttl=PT1M"),
                List.of("--db-file=" + data.resolve("order-db")),
                List.of("--lock=memory"));
    }

    /** Starts the services on the same databases as {@link #start(Path)}, with other options for both. */
    static ServicesHere start(Path data, List<String> both) {
        return start(
                List.of("--db-file=" + data.resolve("inventory-db")),
                List.of("--db-file=" + data.resolve("order-db")),
                both);
    }

    /** Starts the services with options for each of them, and options for both. */
    static ServicesHere start(List<String> inventory, List<String> order, List<String> both) {
        return new ServicesHere(joined(inventory, both), joined(order, both));
    }

    private static List<String> joined(List<String> first, List<String> second) {
        List<String> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    private List<String> inventoryOptions(List<String> more) {
        return joined(
                List.of(
                        "--port=" + ports.inventory(),
                        "--order=" + address(),
                        "--products=" + Launched.PRODUCTS,
                        "--lock-wait=PT1M"), // a busy machine may stop a thread for a while
                more);
    }

    private RunningService startOrder() {
        return RunningService.start(
                new OrderMain(),
                joined(
                        List.of(
                                "--port=" + ports.order(),
                                "--inventory=127.0.0.1:" + ports.inventory(),
                                "--timeout=PT1M"),
                        orderOptions));
    }

    /** Ends the order service, calls the action, and starts the order service again. */
    void restartOrder(Action meanwhile) throws Exception {
        order.close();
        meanwhile.run();
        order = startOrder();
    }

    /** Something that a test does while a service is down. */
    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }

    /** The address of the order service. */
    private String address() {
        return "127.0.0.1:" + ports.order();
    }

    /** A channel to the order service, without TLS. */
    ManagedChannel order() {
        return channel(ports.order(), InsecureChannelCredentials.create());
    }

    /** A channel to the inventory service, without TLS. */
    ManagedChannel inventory() {
        return channel(ports.inventory(), InsecureChannelCredentials.create());
    }

    private ManagedChannel channel(int port, ChannelCredentials credentials) {
        ManagedChannel channel =
                Grpc.newChannelBuilder("127.0.0.1:" + port, credentials).build();
        channels.add(channel);
        return channel;
    }

    /** A client of the order service. Waits until both services answer. */
    OrderClient client() {
        OrderClient client = new OrderClient(order(), address());
        Patiently.await("both services run", MAX_WAIT, () -> hasProducts(client));
        return client;
    }

    private static boolean hasProducts(OrderClient client) {
        try {
            return !client.catalogue().isEmpty();
        } catch (StartupException e) {
            return false;
        }
    }

    /** Runs a checkout that uses these services. */
    RunHere checkout(Path orders) {
        client();
        return RunHere.of(CheckoutMain.class, List.of("--order", address(), "--orders", orders.toString()));
    }

    /** Ends the order service first, because the inventory service answers its last calls. */
    @Override
    public void close() throws IOException {
        channels.forEach(ManagedChannel::shutdownNow);
        order.close();
        inventory.close();
        ports.close();
    }
}
