package io.coordkit.samples.inventory;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.LockAdmin;
import io.coordkit.samples.config.Program;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.inventory.basket.OpenBaskets;
import io.coordkit.samples.service.AboutService;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Database;
import io.coordkit.samples.service.DbOptions;
import io.coordkit.samples.service.GrpcServer;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.RegisterOptions;
import io.coordkit.samples.service.Secret;
import io.coordkit.samples.service.ServiceOptions;
import io.coordkit.samples.service.StartupException;
import io.coordkit.samples.service.Target;
import io.coordkit.samples.service.TxKind;
import io.coordkit.txn.grpc.Access;
import io.grpc.BindableService;
import io.grpc.Channel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The inventory service as a program: its options and its server. {@link TccInventory} shows how it uses Coordkit. */
@Command(
        name = "inventory",
        showDefaultValues = true,
        sortOptions = false,
        description =
                "The inventory service, over gRPC. It lists the products, reserves them for orders, and reports its"
                        + " data for the ledger.")
public final class InventoryMain implements Callable<Integer> {
    @Mixin
    private ServiceOptions service = new ServiceOptions();

    @Mixin
    private RegisterOptions register = new RegisterOptions();

    @Option(names = "--port", paramLabel = "PORT", description = "The port to listen on; 0 chooses a free one.")
    private int port = 7002;

    @Mixin
    private DbOptions db = new DbOptions(Path.of("inventory-db"));

    @Option(
            names = "--products",
            paramLabel = "FILE",
            defaultValue = "${sys:coordkit.samples.home:-samples}/data/products.csv",
            description = "The products, with the columns sku,price_cents,stock. Products that are already in the"
                    + " database keep their price and stock.")
    private Path products = Path.of("products.csv");

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "The encoding of the products, for example windows-1252 or MacRoman. A byte order mark in"
                    + " the file wins.")
    private Charset encoding = StandardCharsets.UTF_8;

    @Option(
            names = "--lock-ttl",
            paramLabel = "DURATION",
            description = "How long a product stays locked after this process was killed.")
    private Duration lockTtl = Duration.ofSeconds(3);

    @Option(
            names = "--lock-wait",
            paramLabel = "DURATION",
            description = "How long an order waits for a locked product before it is refused.")
    private Duration lockWait = Duration.ofSeconds(10);

    @Option(
            names = "--order",
            paramLabel = "HOST:PORT",
            description =
                    "The order service. It is asked for the outcome of reservations that were neither confirmed nor"
                            + " cancelled. If it is registered, use a URI such as etcd://HOST:PORT/order.")
    private String order = "127.0.0.1:7001";

    @Option(
            names = "--fence-era",
            paramLabel = "N",
            description =
                    "Raise this number after the lock store was restored or rebuilt, because its tokens then start"
                            + " lower. If --lock or the address changes, the era is raised automatically.")
    private int fenceEra = 0;

    @Option(
            names = "--tx",
            paramLabel = "KIND",
            converter = TxKind.Flag.class,
            description = "How transactions are committed: ${COMPLETION-CANDIDATES}. Must be the same as for the order"
                    + " service.")
    private TxKind tx = TxKind.TCC;

    /** Runs the service until the process is asked to end. */
    public static void main(String[] args) {
        System.exit(Program.run(new InventoryMain(), args));
    }

    @Override
    public Integer call() throws InterruptedException {
        service.checkAddress(port);
        IntFunction<AutoCloseable> registration = register.as("inventory", service.bind());
        ServiceOptions.checkDuration("--lock-wait", lockWait);
        if (fenceEra < 0) {
            throw new StartupException("--fence-era must be 0 or greater, was " + fenceEra);
        }
        Target orderService = Target.parse("--order", order);
        List<ProductFile.Product> initial = ProductFile.read(products, encoding);
        Database own = db.database();
        try (Lifetime lifetime = new Lifetime()) {
            Connection connection = service.connection(lifetime);
            Access access = Secret.fromEnvironment(service.bind());
            CoordkitConfig settings = CoordkitConfig.fromMap(service.lockSettings(lockTtl));
            // A mistyped lock store must fail here. It would raise the era below, and so fence off the running
            // instances.
            Coordkit.open(settings).close();
            HikariDataSource database = lifetime.owns(own.open());
            Stock stock = Stock.in(database);
            Optional<StockRoomTables> room = StockRoomTables.in(database);
            stock.add(
                    initial, room.map(tables -> tables.deliveries().delivered()).orElse(Map.of()));
            int era = FenceEra.enter(database, service.locks(), fenceEra);
            Channel orders = orderService.channel(lifetime, connection);

            TccInventory tcc = new TccInventory(database, new Reservations(room.isPresent()), era);
            OpenInventory inventory = tx == TxKind.TCC
                    ? lifetime.owns(tcc.open(settings, lockWait, orders, access))
                    : new XaInventory(tcc, own, tx).open(lifetime, settings, lockWait, orders, access);

            LockAdmin locks = inventory.kit().locks().admin();
            List<BindableService> services = new ArrayList<>(inventory.grpcServices());
            services.add(new InventoryService(stock, inventory.inDoubt(), room.isPresent()));
            room.ifPresent(tables -> services.add(
                    new StockRoomService(tables.deliveries(), lifetime.owns(OpenBaskets.in(tables.baskets())), locks)));
            services.add(AboutService.of(tx, service.locks().store(), "segment IDs for reservations", database));
            service.tell(tx);
            GrpcServer server = GrpcServer.start(
                    "inventory", connection, service.bind(), port, services.toArray(BindableService[]::new));
            lifetime.serve(server.needs(database).uses(locks), service.child(), registration);
        }
        return 0;
    }
}
