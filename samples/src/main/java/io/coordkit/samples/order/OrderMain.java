package io.coordkit.samples.order;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.console.CoordConsole;
import io.coordkit.observe.CoordObserver;
import io.coordkit.samples.breaker.BreakerOptions;
import io.coordkit.samples.breaker.ServiceBreaker;
import io.coordkit.samples.calls.MaxCalls;
import io.coordkit.samples.config.Program;
import io.coordkit.samples.limits.LimitOptions;
import io.coordkit.samples.order.events.OrderEventsService;
import io.coordkit.samples.order.events.OrderFeed;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.service.AboutService;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Database;
import io.coordkit.samples.service.DbOptions;
import io.coordkit.samples.service.GrpcServer;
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
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The order service as a program: its options and its server. {@link TccOrders} shows how it uses Coordkit. */
@Command(
        name = "order",
        showDefaultValues = true,
        sortOptions = false,
        description =
                "The order service, over gRPC. One transaction places each order, here and in the inventory service.")
public final class OrderMain implements Callable<Integer> {
    /** The words before the address of the console, in the output. */
    public static final String CONSOLE_AT = "console at ";

    private static final Duration LOCK_TTL = Duration.ofSeconds(3);
    /** More than a checkout sends at once. Each call has a thread, and they share a few database connections. */
    private static final int MAX_CALLS = 500;

    private static final int MAX_WORKER = 1023;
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

    @Option(
            names = "--console",
            description = "Serve the read-only console for operators on a free port of 127.0.0.1, and print its"
                    + " address (default: off).")
    private boolean console;

    /** Runs the service until the process is asked to end. */
    public static void main(String[] args) {
        System.exit(Program.run(new OrderMain(), args));
    }

    @Override
    public Integer call() throws InterruptedException {
        service.checkAddress(port);
        IntFunction<AutoCloseable> registration = register.as("order", service.bind());
        ServiceOptions.checkDuration("--timeout", timeout);
        if (worker < 0 || worker > MAX_WORKER) {
            throw new StartupException("--worker must be from 0 to " + MAX_WORKER + ", was " + worker);
        }
        Target target = Target.parse("--inventory", inventory);
        Database own = db.database();
        CoordkitConfig settings = settings();
        try (Lifetime lifetime = new Lifetime()) {
            Connection connection = service.connection(lifetime);
            Access access = Secret.fromEnvironment(service.bind());
            HikariDataSource database = lifetime.owns(own.open());
            OrderStore store = OrderStore.in(database);
            List<String> pending = store.inState("PENDING");
            RecoveryReport.write(database, store);
            ManagedChannel channel = target.channel(lifetime, connection);
            ServiceBreaker failures = breaker.create("inventory");
            OrderFeed feed = lifetime.owns(new OrderFeed(OrderRow.GID_PREFIX, InstantSource.system()));
            BranchEndpoint stock = failures.around(feed.watched(GrpcParticipants.endpoint(channel, access)));

            OrderTransactions transactions = tx == TxKind.TCC
                    ? lifetime.owns(TccOrders.open(database, settings, store, stock, logged(feed.withOwnBranch())))
                    : XaOrders.open(lifetime, database, own, settings, xaCoordinator(stock, feed), tx, feed);

            JournaledIds ids = JournaledIds.in(database, transactions::ids);
            OrderPlacer placer = new OrderPlacer(ids, transactions, store, timeout);
            lifetime.owns(PendingOrders.resume(transactions.resumeLock(), placer, pending));
            OrderAuditor auditor = new OrderAuditor(store, transactions.service(), channel, System::nanoTime);
            OrderEndpoint orders =
                    new OrderEndpoint(new Catalogue(channel, failures), placer, new OrderGate(), auditor);
            List<BindableService> services = new ArrayList<>(transactions.grpcServices(access));
            services.add(MaxCalls.of(
                    MAX_CALLS, limits.on("order", orders, lifetime, Set.of(OrderServiceGrpc.getAuditMethod()))));
            services.add(new OrderEventsService(feed, new OrderHistory(store, transactions, InstantSource.system())));
            services.add(AboutService.of(tx, service.locks().store(), "Snowflake IDs for orders", database));
            if (console) {
                System.out.println(CONSOLE_AT
                        + lifetime.owns(startConsole(transactions.kit())).uri());
            }
            service.tell(tx);
            GrpcServer server = GrpcServer.start(
                    "order", connection, service.bind(), port, services.toArray(BindableService[]::new));
            lifetime.serve(server.needs(database), service.child(), registration);
        }
        return 0;
    }

    private static CoordConsole startConsole(Coordkit kit) {
        try {
            return CoordConsole.start(kit, 0);
        } catch (IOException e) {
            throw new StartupException("the console cannot be started: " + e, e);
        }
    }

    /** The options as settings of Coordkit. */
    private CoordkitConfig settings() {
        Map<String, Object> settings = new HashMap<>(service.lockSettings(LOCK_TTL));
        settings.put("coordkit.ids.order.worker", worker);
        if (tx == TxKind.TCC) {
            settings.put("coordkit.tcc.name", coordinator());
            settings.put("coordkit.tcc.lease", LEASE.toString());
        }
        return CoordkitConfig.fromMap(settings);
    }

    private TwoPhaseCoordinator.Builder xaCoordinator(BranchEndpoint stock, OrderFeed feed) {
        return TwoPhaseCoordinator.builder()
                .name(coordinator())
                .lease(LEASE)
                .participant(Participants.INVENTORY.name(), stock)
                .observer(logged(feed));
    }

    /** The name of this coordinator. Several order services on the same database need different names. */
    private String coordinator() {
        return worker == 1 ? "order" : "order-" + worker;
    }

    private static CoordObserver logged(CoordObserver feed) {
        CoordObserver logger = new TransactionLogger();
        return event -> {
            logger.on(event);
            feed.on(event);
        };
    }
}
