package io.coordkit.samples.checkout;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.LockChoice;
import io.coordkit.samples.service.Secret;
import io.coordkit.samples.service.TxKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The lock store, the inventory service and the order service. Each is a separate process on the loopback address.
 * Their data is in one directory or on a database server. The inventory service can have several processes. One thread
 * starts and closes this object. Another thread may kill and restart services in between.
 */
final class EmbeddedServices implements AutoCloseable {
    static final String INVENTORY = "inventory";
    static final String ORDER = "order";

    private final Configuration configuration;
    private final Lifetime lifetime;
    private final InventoryProcesses inventories;
    private volatile ServiceProcess order;

    private EmbeddedServices(
            Configuration configuration, InventoryProcesses inventories, ServiceProcess order, Lifetime lifetime) {
        this.configuration = configuration;
        this.inventories = inventories;
        this.order = order;
        this.lifetime = lifetime;
    }

    /** What both services need to start. */
    private record Configuration(
            DataDirectory data,
            Path products,
            EmbeddedLocks locks,
            EmbeddedDatabases databases,
            InventoryFleet fleet,
            TxKind tx,
            List<String> connection,
            RunLength length,
            boolean console,
            ServicePorts ports,
            String secret) {
        ServiceProcess start(String name, Class<?> main, List<String> own) throws InterruptedException {
            List<String> arguments = new ArrayList<>(own);
            arguments.addAll(locks.flags());
            arguments.addAll(tx.flags());
            arguments.addAll(connection);
            return ServiceProcess.start(name, main, data, secret, arguments, length);
        }
    }

    /**
     * Starts the processes. Processes that an earlier run left behind in the directory are used again or ended.
     *
     * @param locks where the services keep their locks
     * @param databases where the services keep their data
     * @param fleet how many inventory services to start
     * @param tx how orders update both databases
     * @param connection options for TLS and tokens
     * @param console whether the order service serves the console
     * @throws io.coordkit.samples.service.StartupException if a process does not start
     */
    static EmbeddedServices start(
            DataDirectory data,
            Path products,
            LockChoice locks,
            EmbeddedDatabases databases,
            InventoryFleet fleet,
            TxKind tx,
            List<String> connection,
            RunLength length,
            boolean console)
            throws InterruptedException {
        processNames().forEach(name -> data.pidFile(name).endProcess());
        Lifetime lifetime = new Lifetime();
        try {
            Configuration configuration = new Configuration(
                    data,
                    products,
                    EmbeddedLocks.start(data, locks, lifetime),
                    databases,
                    fleet,
                    tx,
                    connection,
                    length,
                    console,
                    lifetime.owns(ServicePorts.reserve()),
                    Secret.random());
            InventoryProcesses inventories =
                    InventoryProcesses.start(fleet.size(), number -> startInventory(configuration, number));
            ServiceProcess order = startOrder(configuration, inventories);
            return new EmbeddedServices(configuration, inventories, order, lifetime);
        } catch (RuntimeException | InterruptedException e) {
            lifetime.close();
            throw e;
        }
    }

    /** The names of all processes in a data directory that use the lock store. */
    static List<String> processNames() {
        List<String> names = new ArrayList<>(List.of(ORDER, PausedHolder.NAME));
        names.addAll(InventoryProcesses.names());
        return names;
    }

    private static ServiceProcess startOrder(Configuration configuration, InventoryProcesses inventories)
            throws InterruptedException {
        try {
            List<String> arguments = new ArrayList<>(
                    List.of("--port", Integer.toString(configuration.ports().order())));
            arguments.addAll(configuration.databases().flags(ORDER, configuration.data()));
            arguments.addAll(List.of(
                    "--inventory",
                    configuration.fleet().address(configuration.ports().inventory())));
            if (configuration.console()) {
                arguments.add("--console");
            }
            return configuration.start(ORDER, OrderMain.class, arguments);
        } catch (RuntimeException | InterruptedException e) {
            inventories.close();
            throw e;
        }
    }

    private static ServiceProcess startInventory(Configuration configuration, int number) throws InterruptedException {
        // Only the first process has a fixed port. The store knows the ports of the others.
        int port = number == 1 ? configuration.ports().inventory() : 0;
        List<String> arguments = new ArrayList<>(List.of("--port", Integer.toString(port)));
        arguments.addAll(configuration.fleet().registerFlags());
        arguments.addAll(configuration.databases().flags(INVENTORY, configuration.data()));
        arguments.addAll(
                List.of("--products", configuration.products().toAbsolutePath().toString()));
        arguments.addAll(List.of("--order", "127.0.0.1:" + configuration.ports().order()));
        return configuration.start(InventoryProcesses.name(number), InventoryMain.class, arguments);
    }

    /** Kills the first inventory service as {@code kill -9} does. Returns its process ID. */
    long killInventory() throws InterruptedException {
        return inventories.kill(1);
    }

    /** Starts the first inventory service again, on the same port and data. */
    void restartInventory() throws InterruptedException {
        inventories.restart(1);
    }

    /** Kills the order service as {@code kill -9} does. */
    void killOrder() throws InterruptedException {
        order.kill();
    }

    /** Starts the order service again, on the same port and data. */
    void restartOrder() throws InterruptedException {
        order.close();
        order = startOrder(configuration, inventories);
    }

    /** Whether the inventory service runs. */
    boolean inventoryIsAlive() {
        return inventories.isAlive(1);
    }

    /**
     * Lets another process lock something in the lock store of the services, and pauses that process.
     *
     * @param lock the name of the lock
     * @throws IllegalArgumentException if the locks are in the memory of the inventory service
     */
    PausedHolder pauseHolder(String lock) {
        if (!configuration.locks().areShared()) {
            throw new IllegalArgumentException(
                    "With --lock=memory, another process cannot hold a lock; start again without this option");
        }
        return PausedHolder.start(
                configuration.data(), lock, configuration.locks().flags());
    }

    String inventoryAddress() {
        return "127.0.0.1:" + configuration.ports().inventory();
    }

    String orderAddress() {
        return "127.0.0.1:" + order.port();
    }

    /** The address of the console, with its token; empty if the order service serves none. */
    Optional<String> consoleAddress() {
        return order.printed(OrderMain.CONSOLE_AT);
    }

    boolean orderIsAlive() {
        return order.isAlive();
    }

    /** The running processes with their ports, and the data directory, for the user. */
    String description() {
        return configuration.locks().description() + ", inventory on port "
                + String.join(
                        ", ", inventories.ports().stream().map(Object::toString).toList())
                + ", order on port "
                + order.port() + "; data in " + configuration.data().path();
    }

    @Override
    public void close() {
        order.close();
        inventories.close();
        lifetime.close();
    }
}
