package io.coordkit.samples.order;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.observe.CoordObserver;
import io.coordkit.samples.breaker.BreakerOptions;
import io.coordkit.samples.breaker.ServiceBreaker;
import io.coordkit.samples.calls.MaxCalls;
import io.coordkit.samples.config.Program;
import io.coordkit.samples.limits.LimitOptions;
import io.coordkit.samples.order.events.OrderEventsService;
import io.coordkit.samples.order.events.OrderFeed;
import io.coordkit.samples.proto.OrderServiceGrpc;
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
import io.coordkit.samples.service.Target;
import io.coordkit.samples.service.TxKind;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.Reservation;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The order service as a program. */
@Command(
        name = "order",
        showDefaultValues = true,
        sortOptions = false,
        description =
                "The order service, over gRPC. One transaction places each order, here and in the inventory service.")
public final class OrderMain implements Callable<Integer> {
    private static final Duration LOCK_TTL = Duration.ofSeconds(3);
    /** More than a checkout sends at once. Each call has a thread, and they share a few database connections. */
    private static final int MAX_CALLS = 500;

    private static final Duration RESERVATION_TTL = Duration.ofSeconds(2);
    private static final String LOG_NAME = "orders";
    /**
     * The lease of the transaction coordinator. It can be long, because a restarted service takes over its earlier
     * transactions without waiting for the end of the lease.
     */
    private static final Duration LEASE = Duration.ofMinutes(1);

    @Mixin
    private ServiceOptions service = new ServiceOptions();

    @Mixin
    private RegisterOptions register = new RegisterOptions();

    @Option(names = "--port", paramLabel = "PORT", description = "The port to listen on; 0 chooses a free one.")
    private int port = 7001;

    @Mixin
    private LimitOptions limits = new LimitOptions();

    @Mixin
    private BreakerOptions breaker = new BreakerOptions();

    @Mixin
    private DbOptions db = new DbOptions(Path.of("order-db"));

    @Option(
            names = "--inventory",
            paramLabel = "HOST:PORT",
            description = "The address of the inventory service. If it is registered, use a URI such as"
                    + " etcd://HOST:PORT/inventory.")
    private String inventory = "127.0.0.1:7002";

    @Option(
            names = "--worker",
            paramLabel = "N",
            description = "The worker number for order ids and transactions, 0 to 1023. Each order service needs its"
                    + " own.")
    private int worker = 1;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "How long an order may stay undecided before it is cancelled.")
    private Duration timeout = Duration.ofSeconds(20);

    @Option(
            names = "--tx",
            paramLabel = "KIND",
            converter = TxKind.Flag.class,
            description = "How transactions are committed: ${COMPLETION-CANDIDATES}. Must be the same as for the"
                    + " inventory service.")
    private TxKind tx = TxKind.TCC;

    /** Runs the service until the process is asked to end. */
    public static void main(String[] args) {
        System.exit(Program.run(new OrderMain(), args));
    }

    @Override
    public Integer call() throws InterruptedException {
        service.checkAddress(port);
        IntFunction<AutoCloseable> registration = register.as("order", service.bind());
        ServiceOptions.checkDuration("--timeout", timeout);
        Target target = Target.parse("--inventory", inventory);
        Database own = db.database();
        try (Lifetime lifetime = new Lifetime()) {
            Connection connection = service.connection(lifetime);
            Coordkit.Builder builder = Coordkit.builder()
                    .locks(lifetime.owns(service.openLocks(LOCK_TTL)))
                    .ids(lifetime.owns(ServiceOptions.valid(
                            "--worker", () -> SnowflakeIds.fixedWorker(OrderPlacer.ID_TAG, worker))));
            Access access = Secret.fromEnvironment();
            HikariDataSource database = lifetime.owns(own.open());
            OrderStore store = OrderStore.in(database);
            List<String> pending = store.pending();
            ManagedChannel channel = target.channel(lifetime, connection);
            ServiceBreaker failures = breaker.create("inventory");
            TxnLog log = lifetime.owns(SqlTxnLog.using(database));
            OrderFeed feed = lifetime.owns(new OrderFeed(OrderRow.GID_PREFIX, InstantSource.system()));
            BranchEndpoint stock = failures.around(feed.watched(GrpcParticipants.endpoint(channel, access)));
            OrderTransactions transactions = transactions(lifetime, own, store, database, log, stock, feed);
            Coordkit kit = lifetime.owns(builder.build());

            JournaledIds orderIds =
                    new JournaledIds(kit.ids(OrderPlacer.ID_TAG), IdJournal.in(database), System::nanoTime);
            OrderPlacer placer = new OrderPlacer(orderIds, transactions, store, timeout);
            lifetime.owns(PendingOrders.resume(kit, placer, pending));
            OrderAuditor auditor = new OrderAuditor(store, transactions.service(), channel, System::nanoTime);
            service.tell(tx);
            lifetime.serve(
                    GrpcServer.start(
                                    "order",
                                    connection,
                                    service.bind(),
                                    port,
                                    MaxCalls.of(
                                            MAX_CALLS,
                                            limits.on(
                                                    "order",
                                                    new OrderEndpoint(
                                                            new Catalogue(channel, failures),
                                                            placer,
                                                            new OrderGate(),
                                                            auditor),
                                                    lifetime,
                                                    Set.of(OrderServiceGrpc.getAuditMethod()))),
                                    new OrderEventsService(
                                            feed, new OrderHistory(store, transactions, InstantSource.system())),
                                    GrpcInquiries.service(
                                            Map.of(
                                                    LOG_NAME,
                                                    transactions.service().inquiries()),
                                            access))
                            .needs(database),
                    service.child(),
                    registration);
        }
        return 0;
    }

    private OrderTransactions transactions(
            Lifetime lifetime,
            Database own,
            OrderStore store,
            HikariDataSource database,
            TxnLog log,
            BranchEndpoint stock,
            OrderFeed feed) {
        return switch (tx) {
            case TCC -> tcc(lifetime, store, database, log, stock, feed);
            case TWO_PHASE -> twoPhase(lifetime, own, log, stock, feed);
            case THREE_PHASE -> threePhase(lifetime, own, log, stock, feed);
        };
    }

    private OrderTransactions tcc(
            Lifetime lifetime,
            OrderStore store,
            HikariDataSource database,
            TxnLog log,
            BranchEndpoint stock,
            OrderFeed feed) {
        // The coordinator knows why it aborted a transaction, but is opened after its participants.
        CompletableFuture<OrderTransactions> opened = new CompletableFuture<>();
        GuardedParticipant orders = lifetime.owns(GuardedParticipant.on(
                        database,
                        Participants.ORDER,
                        new OrderBranch(store, gid -> opened.join().cancelKind(gid)))
                .reservationTtl(RESERVATION_TTL)
                .asks(LOG_NAME, lifetime.owns(LogInquiries.on(log)))
                .open());
        lifetime.owns(() -> opened.cancel(false)); // after a failed start, no call waits for the coordinator
        RecoveryReport.write(
                log, orders.reservations(Integer.MAX_VALUE).stream().map(Reservation::gid));
        opened.complete(new TccOrders(lifetime.owns(TccCoordinator.builder()
                .log(log)
                .home(LOG_NAME)
                .name(coordinator())
                .lease(LEASE)
                .participant(Participants.ORDER.name(), feed.watched(orders))
                .participant(Participants.INVENTORY.name(), stock)
                .observer(observer(feed))
                .open())));
        return opened.join();
    }

    private OrderTransactions twoPhase(
            Lifetime lifetime, Database own, TxnLog log, BranchEndpoint stock, OrderFeed feed) {
        return new TwoPhaseOrders(lifetime.owns(coordinator(log, stock, feed)
                .database(XaDatabase.of(TwoPhaseOrders.DATABASE, own.forTwoPhase()))
                .open()));
    }

    private OrderTransactions threePhase(
            Lifetime lifetime, Database own, TxnLog log, BranchEndpoint stock, OrderFeed feed) {
        XaParticipant<String> orders = lifetime.owns(XaParticipant.on(
                        XaDatabase.of(TwoPhaseOrders.DATABASE, own.forTwoPhase()),
                        Participants.ORDER,
                        (step, orderNo) -> TwoPhaseOrders.confirm(step.handle().getConnection(), orderNo))
                .asks(LOG_NAME, lifetime.owns(LogInquiries.on(log)))
                .askEvery(RESERVATION_TTL)
                .endsAlone(tx.allowedAlone().orElseThrow())
                .open());
        return new ThreePhaseOrders(lifetime.owns(coordinator(log, stock, feed)
                .participant(Participants.ORDER.name(), feed.watched(orders))
                .open()));
    }

    private TwoPhaseCoordinator.Builder coordinator(TxnLog log, BranchEndpoint stock, OrderFeed feed) {
        RecoveryReport.write(log, Stream.of());
        return TwoPhaseCoordinator.builder()
                .log(log)
                .home(LOG_NAME)
                .name(coordinator())
                .lease(LEASE)
                .participant(Participants.INVENTORY.name(), stock)
                .observer(observer(feed));
    }

    /** The name of this coordinator. Several order services on the same database need different names. */
    private String coordinator() {
        return worker == 1 ? "order" : "order-" + worker;
    }

    private static CoordObserver observer(OrderFeed feed) {
        CoordObserver logger = new TransactionLogger();
        return event -> {
            logger.on(event);
            feed.on(event);
        };
    }
}
