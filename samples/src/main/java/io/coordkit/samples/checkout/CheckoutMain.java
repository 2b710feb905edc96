package io.coordkit.samples.checkout;

import io.coordkit.samples.config.Program;
import io.coordkit.samples.data.OrderFile;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.scenarios.ScenarioCommand;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.ConnectionOptions;
import io.coordkit.samples.service.DbAccount;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.LockChoice;
import io.coordkit.samples.service.LockStore;
import io.coordkit.samples.service.LockStoreFlag;
import io.coordkit.samples.service.ServerUrl;
import io.coordkit.samples.service.ServiceOptions;
import io.coordkit.samples.service.StartupException;
import io.coordkit.samples.service.Target;
import io.coordkit.samples.service.TxKind;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The checkout program. It places the orders of a file. Then it checks the ledger: stock, orders and money in the
 * databases of both services must add up.
 */
@Command(
        name = "checkout",
        showDefaultValues = true,
        sortOptions = false,
        subcommands = ScenarioCommand.class,
        description =
                "Places the orders of a file, then checks the databases of both services and prints the ledger. The"
                        + " last line is 'Ledger balanced: ...', or names what is wrong. If a line of an order has a mistake, the"
                        + " whole order is left out.",
        footer = {
            "",
            "Exit codes:",
            "  0  The ledger balances.",
            "  1  The ledger does not balance, or no order was confirmed.",
            "  2  An option is wrong, or something that is needed is missing."
        })
public final class CheckoutMain implements Callable<Integer> {
    private static final int MAX_CONCURRENCY = 256;
    private static final int MAX_REPEAT = 1_000;

    @Option(
            names = "--orders",
            paramLabel = "FILE",
            defaultValue = "${sys:coordkit.samples.home:-samples}/data/orders.csv",
            description = "The orders, with the columns order_no,customer,sku,quantity and one row per order line.")
    private Path orders = Path.of("orders.csv");

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "The encoding of the orders and the products, for example windows-1252 or MacRoman. A byte"
                    + " order mark in a file wins.")
    private Charset encoding = StandardCharsets.UTF_8;

    @Option(
            names = "--repeat",
            paramLabel = "N",
            description = "Place the orders of the file N times, for example to measure how fast the services are. The"
                    + " services that are started here get N times the stock. From " + RunLength.LONG_FROM
                    + " on, they use Java's optimizing compiler, which slows down their first minute.")
    private int repeat = 1;

    @Option(names = "--concurrency", paramLabel = "N", description = "How many orders to place at the same time.")
    private int concurrency = 16;

    @Option(
            names = "--drain",
            paramLabel = "DURATION",
            description = "How long to wait at the end for unfinished transactions.")
    private Duration drain = Duration.ofSeconds(60);

    @Option(
            names = "--order",
            paramLabel = "HOST:PORT",
            description = "Use the order service at this address, or at a URI such as etcd://HOST:PORT/order (default:"
                    + " start both services and Redis).")
    private @Nullable String order;

    @Option(
            names = "--products",
            paramLabel = "FILE",
            defaultValue = "${sys:coordkit.samples.home:-samples}/data/products.csv",
            description = "The products for the inventory service, with the columns sku,price_cents,stock.")
    private Path products = Path.of("products.csv");

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Keep the data of the started services in this directory for later runs (default: a temporary"
                    + " directory, which is removed at the end).")
    private @Nullable Path data;

    @Option(
            names = "--lock",
            paramLabel = "STORE",
            converter = LockStoreFlag.class,
            description =
                    "Where the started services keep their locks: ${COMPLETION-CANDIDATES} (default: redis). A later"
                            + " run with the same --data may use another one.",
            showDefaultValue = CommandLine.Help.Visibility.NEVER)
    private @Nullable LockStore lock;

    @Option(
            names = "--lock-uri",
            paramLabel = "URI",
            description =
                    "The address of the lock store (default for redis and redlock: start one or five Redis servers;"
                            + " default for etcd and zookeeper: 127.0.0.1 with the usual port).")
    private @Nullable String lockUri;

    @Option(
            names = "--redis",
            paramLabel = "URL",
            description = "The address of Redis, short for --lock=redis --lock-uri=URL (default: start Redis).")
    private @Nullable String redis;

    @Mixin
    private DbAccount db = new DbAccount();

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = "--order-db",
            paramLabel = "URL",
            description = "The order service's database for --db=mysql or postgresql, " + ServerUrl.SHAPE
                    + ". It must exist.")
    private @Nullable String orderDb;

    @Option(
            names = "--inventory-db",
            paramLabel = "URL",
            description =
                    "The inventory service's database for --db=mysql or postgresql. It must exist and differ from --order-db.")
    private @Nullable String inventoryDb;

    @Option(
            names = "--tx",
            paramLabel = "KIND",
            converter = TxKind.Flag.class,
            description =
                    "How the started services update both databases for an order: ${COMPLETION-CANDIDATES} (default:"
                            + " tcc). These are Try-Confirm-Cancel, two-phase commit and three-phase commit. All runs on the"
                            + " same data need the same kind.",
            showDefaultValue = CommandLine.Help.Visibility.NEVER)
    private @Nullable TxKind tx;

    @Option(
            names = "--inventories",
            paramLabel = "N",
            description =
                    "How many inventory services to start. More than one need --register, --db=mysql or postgresql,"
                            + " and --tx=tcc.")
    private int inventories = 1;

    @Option(
            names = "--register",
            paramLabel = "URI",
            description = "Let the inventory services register in this etcd or ZooKeeper, where the order service finds"
                    + " them, for example etcd://127.0.0.1:2379.")
    private @Nullable String register;

    @Option(
            names = "--kill-inventory",
            description =
                    "Kill the inventory service with kill -9 after 40 %% of the orders, and restart it. The ledger"
                            + " must balance nevertheless.")
    private boolean killInventory;

    @Option(
            names = "--page",
            arity = "0..1",
            fallbackValue = "8080",
            paramLabel = "PORT",
            description =
                    "Place no orders. Instead, serve a page on this port (8080 if none is given) until Ctrl-C. The page"
                            + " shows orders, stock and locks, places orders, and kills services.")
    private @Nullable Integer page;

    @Option(
            names = "--console",
            description = "With --page: also serve the read-only console for operators, and print its address.")
    private boolean console;

    /** Starts the program. */
    public static void main(String[] args) {
        System.exit(Program.run(new CheckoutMain(), args));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
            throw new StartupException("--concurrency must be from 1 to " + MAX_CONCURRENCY + ", was " + concurrency);
        }
        if (repeat < 1 || repeat > MAX_REPEAT) {
            throw new StartupException("--repeat must be from 1 to " + MAX_REPEAT + ", was " + repeat);
        }
        if (drain.isNegative()) {
            throw new StartupException("--drain must not be negative, was " + drain);
        }
        if (page != null && (killInventory || page < 0 || page > ServiceOptions.MAX_PORT)) {
            throw new StartupException("--page must be from 0 to " + ServiceOptions.MAX_PORT
                    + ", and has its own button for --kill-inventory");
        }
        if (console && page == null) {
            throw new StartupException("--console needs --page, which keeps the services running");
        }
        return order == null ? embedded() : remote(order);
    }

    private int remote(String address) throws InterruptedException {
        if (page != null) {
            throw new StartupException(
                    "--page starts its own services; for the services at " + address + ", run samples/gateway");
        }
        if (killInventory || data != null || redis != null || lock != null || lockUri != null || tx != null) {
            throw new StartupException(
                    "--kill-inventory, --data, --lock, --lock-uri, --redis and --tx configure services that are started"
                            + " here; do not use them with --order");
        }
        if (db.isGiven() || orderDb != null || inventoryDb != null) {
            throw new StartupException("--db, --db-user, --db-password-file, --order-db and --inventory-db configure"
                    + " services that are started here; do not use them with --order");
        }
        if (inventories != 1 || register != null) {
            throw new StartupException("--inventories and --register configure services that are started here; do not"
                    + " use them with --order");
        }
        Target target = Target.parse("--order", address);
        OrderFile.check(orders, encoding);
        try (Lifetime lifetime = new Lifetime()) {
            OrderClient client = new OrderClient(target.channel(lifetime, connection.open(lifetime, false)), address);
            return new CheckoutRun(client, orders, encoding, repeat, concurrency, drain, Optional.empty()).run();
        }
    }

    private int embedded() throws InterruptedException {
        LockChoice locks = LockChoice.of(lock == null ? LockStore.REDIS : lock, lockUri, redis);
        EmbeddedDatabases databases = EmbeddedDatabases.of(db, orderDb, inventoryDb);
        TxKind kind = tx == null ? TxKind.TCC : tx;
        InventoryFleet fleet = InventoryFleet.of(inventories, register, db.kind(), locks.store(), kind);
        OrderFile.check(orders, encoding);
        List<ProductFile.Product> catalogue = ProductFile.read(products, encoding);
        try (Lifetime lifetime = new Lifetime()) {
            Runtime.getRuntime().addShutdownHook(new Thread(lifetime::close, "shutdown"));
            Connection own = connection.open(lifetime, false);
            DataDirectory directory = data == null
                    ? DataDirectory.temporary(InstantSource.system(), lifetime)
                    : lifetime.owns(DataDirectory.kept(data));
            // The inventory reads this copy, so it needs no --encoding.
            Path stock = ProductFile.write(directory.path().resolve("initial-stock.csv"), catalogue, repeat);
            EmbeddedServices services = lifetime.owns(EmbeddedServices.start(
                    directory,
                    stock,
                    locks,
                    databases,
                    fleet,
                    kind,
                    connection.flags(),
                    RunLength.of(repeat),
                    console));
            BackendLines.of(services, own).forEach(System.out::println);
            System.out.println(services.description());
            if (page != null) {
                CheckoutPage.serve(services, catalogue, page, own, lifetime);
                return 0;
            }
            Target target = Target.parse("order", services.orderAddress());
            OrderClient client = new OrderClient(target.channel(lifetime, own), target.toString());
            CheckoutRun run =
                    new CheckoutRun(client, orders, encoding, repeat, concurrency, drain, Optional.of(services));
            if (killInventory) {
                run.killInventory();
            }
            int exit = run.run();
            if (exit != 0 && data == null) {
                System.out.println(
                        "The databases and logs of this run are deleted. To keep them, run again with --data DIR");
            }
            return exit;
        }
    }
}
