package io.coordkit.samples.inventory;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.id.segment.SegmentIds;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.observe.CoordObserver;
import io.coordkit.samples.config.Program;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.inventory.basket.OpenBaskets;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Database;
import io.coordkit.samples.service.DbOptions;
import io.coordkit.samples.service.GrpcServer;
import io.coordkit.samples.service.IdJournal;
import io.coordkit.samples.service.JournaledIds;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Participants;
import io.coordkit.samples.service.RegisterOptions;
import io.coordkit.samples.service.Secret;
import io.coordkit.samples.service.ServiceOptions;
import io.coordkit.samples.service.StartupException;
import io.coordkit.samples.service.Target;
import io.coordkit.samples.service.TxKind;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.grpc.BindableService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The inventory service as a program. */
@Command(
        name = "inventory",
        showDefaultValues = true,
        sortOptions = false,
        description =
                "The inventory service, over gRPC. It lists the products, reserves them for orders, and reports its"
                        + " data for the ledger.")
public final class InventoryMain implements Callable<Integer> {
    /** The name of the order service's transaction log. */
    private static final String ORDER_LOG = "orders";

    private static final Duration RESERVATION_TTL = Duration.ofSeconds(2);
    /** How often prepared branches ask for their outcome. */
    private static final Duration ASK_EVERY = Duration.ofMillis(500);
    /** The time after which a scan has found a prepared branch, also if the scan is slow or one scan fails. */
    private static final Duration SCANNED = ASK_EVERY.multipliedBy(6);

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
        List<ProductFile.Product> initial = ProductFile.read(products);
        Database own = db.database();
        try (Lifetime lifetime = new Lifetime()) {
            Connection connection = service.connection(lifetime);
            Coordkit.Builder builder = Coordkit.builder()
                    .locks(lifetime.owns(service.openLocks(lockTtl)))
                    .requireLocks(LockGuarantee.FENCED);
            Access access = Secret.fromEnvironment();
            HikariDataSource database = lifetime.owns(own.open());
            Stock stock = Stock.in(database);
            Optional<StockRoomTables> room = StockRoomTables.in(database);
            stock.add(
                    initial, room.map(tables -> tables.deliveries().delivered()).orElse(Map.of()));
            builder.ids(lifetime.owns(SegmentIds.over(
                    Reservations.ID_TAG, lifetime.owns(SqlRangeAllocator.using(database)), CoordObserver.NONE)));
            Coordkit kit = lifetime.owns(builder.build());

            int era = FenceEra.enter(database, service.locks(), fenceEra);
            InquiryEndpoint orders = GrpcInquiries.endpoint(orderService.channel(lifetime, connection), access);
            JournaledIds ids = new JournaledIds(kit.ids(Reservations.ID_TAG), IdJournal.in(database), System::nanoTime);
            Reservations reservations = new Reservations(era, ids, room.isPresent());
            BranchEndpoint participant = lifetime.owns(participant(own, database, kit.locks(), reservations, orders));
            List<BindableService> services = new ArrayList<>(List.of(
                    new InventoryService(stock, inDoubt(participant), room.isPresent()),
                    GrpcParticipants.service(Map.of(Participants.INVENTORY.name(), participant), access)));
            room.ifPresent(tables -> services.add(new StockRoomService(
                    tables.deliveries(),
                    lifetime.owns(OpenBaskets.in(tables.baskets())),
                    kit.locks().admin())));
            service.tell(tx);
            lifetime.serve(
                    GrpcServer.start(
                                    "inventory",
                                    connection,
                                    service.bind(),
                                    port,
                                    services.toArray(BindableService[]::new))
                            .needs(database)
                            .uses(kit.locks().admin()),
                    service.child(),
                    registration);
        }
        return 0;
    }

    private static IntSupplier inDoubt(BranchEndpoint participant) {
        return participant instanceof InDoubtCount count ? count : () -> 0;
    }

    private BranchEndpoint participant(
            Database own,
            HikariDataSource database,
            LockClient locks,
            Reservations reservations,
            InquiryEndpoint orders) {
        if (tx != TxKind.TCC) {
            XaParticipant.Builder<ReserveRequest> participant = XaParticipant.on(
                            XaDatabase.of("inventory", own.forTwoPhase()), Participants.INVENTORY, reservations::sell)
                    .locking(locks, lockWait, Reservations::locks)
                    .asks(ORDER_LOG, orders)
                    .askEvery(ASK_EVERY);
            XaParticipant<ReserveRequest> opened = tx.allowedAlone()
                    .map(participant::endsAlone)
                    .orElse(participant)
                    .open();
            return new InDoubtCount(opened, () -> opened.inDoubt().size(), SCANNED, System::nanoTime);
        }
        return GuardedParticipant.on(database, Participants.INVENTORY, reservations)
                .locking(locks, lockWait, Reservations::locks)
                .reservationTtl(RESERVATION_TTL)
                .asks(ORDER_LOG, orders)
                .open();
    }
}
