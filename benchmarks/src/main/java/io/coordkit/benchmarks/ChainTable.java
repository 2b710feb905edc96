package io.coordkit.benchmarks;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * Compares a call chain with the same three services, all called by the root. Each service has its own database on one
 * MySQL server, and default settings. They talk gRPC. An order returns when all three have confirmed.
 */
final class ChainTable {
    private static final int THREADS = 4;
    private static final Codec<String> TEXT = Codec.text();
    private static final ParticipantType<String, Void> WAREHOUSE = ParticipantType.of("warehouse", TEXT);
    private static final ParticipantType<String, Void> SUPPLIER = ParticipantType.of("supplier", TEXT);
    private static final ParticipantType<String, Void> PAYMENTS = ParticipantType.of("payments", TEXT);
    private static final Access ACCESS = Access.secret("the-secret-of-the-benchmark");
    private static final String CHAINED = "chained";

    private final int shopPort = FreePort.find();
    private final int warehousePort = FreePort.find();

    private ChainTable() {}

    static Comparison besideFlat(Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                Bank orders = Bank.create(network.createDatabase(server, "shop"));
                Bank stock = Bank.create(network.createDatabase(server, "warehouse"));
                Bank supplies = Bank.create(network.createDatabase(server, "supplier"));
                Bank cards = Bank.create(network.createDatabase(server, "payments"))) {
            Comparison result = new ChainTable().measure(orders, stock, supplies, cards, warmUp);
            for (Bank each : List.of(stock, supplies, cards)) {
                each.checkBalances(orders.transfers());
            }
            return result;
        }
    }

    private Comparison measure(Bank orders, Bank stock, Bank supplies, Bank cards, Duration warmUp) throws Exception {
        try (Coordkit supplier = service(supplies, SUPPLIER, 0)
                        .asks("warehouse", url(warehousePort), ACCESS)
                        .open();
                Coordkit payments = service(cards, PAYMENTS, 0).open();
                Coordkit warehouse = service(stock, WAREHOUSE, warehousePort)
                        .participant(SUPPLIER, url(supplier.port()), ACCESS)
                        .open();
                Coordkit shop = Coordkit.on(orders.pool())
                        .name("shop")
                        .participant(WAREHOUSE, url(warehouse.port()), ACCESS)
                        .participant(SUPPLIER, url(supplier.port()), ACCESS)
                        .participant(PAYMENTS, url(payments.port()), ACCESS)
                        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), shopPort), ACCESS)
                        .open()) {
            return Comparison.ofRates(
                    THREADS,
                    orders.repeating(() -> order(shop, orders, true)),
                    orders.repeating(() -> order(shop, orders, false)),
                    warmUp);
        }
    }

    private static void order(Coordkit shop, Bank orders, boolean isChained) throws InterruptedException {
        shop.tcc()
                .begin(orders.newGid())
                .awaitPhase2(Duration.ofSeconds(30))
                .run(tx -> {
                    tx.call(WAREHOUSE, Bank.anyAccount() + (isChained ? " " + CHAINED : ""));
                    if (!isChained) {
                        tx.call(SUPPLIER, String.valueOf(Bank.anyAccount()));
                    }
                    tx.call(PAYMENTS, String.valueOf(Bank.anyAccount()));
                    return isChained;
                })
                .orElseThrow();
    }

    /** A request is an account, and may ask for the child call. */
    private CoordkitSetup service(Bank bank, ParticipantType<String, Void> type, int port) {
        TccSteps<String, Void> steps = TccSteps.of(
                (step, request) -> {
                    if (request.endsWith(CHAINED)) {
                        step.callChild(SUPPLIER, String.valueOf(Bank.anyAccount()));
                    }
                    step.handle().execute(Bank.TRY, account(request));
                    return null;
                },
                (step, request, _) -> step.handle().execute(Bank.CONFIRM, account(request)),
                (step, request, _) -> step.handle().execute(Bank.CANCEL, account(request)));
        return Coordkit.on(bank.pool())
                .name(type.name())
                .serve(type, steps)
                .asks("shop", url(shopPort), ACCESS)
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), ACCESS);
    }

    private static int account(String request) {
        return Integer.parseInt(request.split(" ", 2)[0]);
    }

    private static String url(int port) {
        return "grpc://127.0.0.1:" + port;
    }
}
