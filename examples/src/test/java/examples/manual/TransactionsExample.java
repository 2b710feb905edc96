package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.grpc.GrpcServices;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.Channel;
import io.grpc.ServerBuilder;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;

/** The Java of docs/guides/transactions.md and its reference, and that for gRPC in docs/reference/opening.md. */
final class TransactionsExample {
    private TransactionsExample() {}

    record Line(String sku, int count) {}

    static final ParticipantType<Line, Void> STOCK =
            ParticipantType.of("stock", Codec.of(line -> Codec.text().write(line.count() + " " + line.sku()), bytes -> {
                String[] parts = Codec.text().read(bytes).split(" ", 2);
                return new Line(parts[1], Integer.parseInt(parts[0]));
            }));

    static Coordkit open(DataSource database) {
        TccSteps<Line, Void> steps = steps();
        Coordkit shop =
                Coordkit.on(database).name("shop").participant(STOCK, steps).open();
        return shop;
    }

    private static TccSteps<Line, Void> steps() {
        String move = "UPDATE stock SET available = available + ?, reserved = reserved + ? WHERE sku = ?";
        return TccSteps.of(
                (step, line) -> {
                    long n = line.count();
                    if (step.handle().execute(move + " AND available >= ?", -n, n, line.sku(), n) == 0) {
                        throw new RefusedException("Not enough of " + line.sku());
                    }
                    return null;
                },
                (step, line, none) -> step.handle().execute(move, 0, -line.count(), line.sku()),
                (step, line, none) -> step.handle().execute(move, line.count(), -line.count(), line.sku()));
    }

    static TccSteps<Line, Long> withLists(TccSteps<Line, Long> steps) {
        TccSteps<Line, Long> withLists = TccSteps.of(steps::onTry, steps::onConfirm, steps::onCancel, list -> {
            Map<String, Integer> sums = new TreeMap<>();
            list.requests().forEach(line -> sums.merge(line.sku(), line.count(), Integer::sum));
            sums.forEach((sku, n) ->
                    list.handle().execute("UPDATE stock SET reserved = reserved - ? WHERE sku = ?", n, sku));
        });
        return withLists;
    }

    static Coordkit locked(DataSource database, CoordkitConfig settings) {
        TccSteps<Line, Void> steps = steps();
        Coordkit shop = Coordkit.on(database)
                .settings(settings) // such as coordkit.locks.uri
                .participant(STOCK, steps)
                .locking(STOCK, Duration.ofSeconds(2), line -> List.of("product:" + line.sku()))
                .open();
        return shop;
    }

    static Outcome<Void> once(Tcc tcc, String gid, Line line) throws InterruptedException {
        TxnService.Run work = () -> tcc.begin(gid).run(tx -> tx.enlist(STOCK, line));
        Outcome<Void> outcome = tcc.runOnce(gid, Duration.ofSeconds(20), work);
        return outcome;
    }

    static Coordkit warehouse(DataSource stockDb, String shopUrl, Access access, ServerBuilder<?> server) {
        TccSteps<Line, Void> steps = steps();
        Coordkit warehouse = Coordkit.on(stockDb)
                .serve(STOCK, steps)
                .asks("shop", shopUrl, access)
                .useOwnServer()
                .open();
        GrpcServices.of(warehouse, access).forEach(server::addService);
        return warehouse;
    }

    static Coordkit shop(DataSource shopDb, Channel toStock, Access access, ServerBuilder<?> server) {
        CoordkitConfig stock = CoordkitConfig.fromMap(Map.of("coordkit.tcc.participants.stock", "app:stock"))
                .withClients(Map.of("stock", GrpcParticipants.endpoint(toStock, access)));
        Coordkit shop =
                Coordkit.on(shopDb).name("shop").settings(stock).useOwnServer().open();
        GrpcServices.of(shop, access).forEach(server::addService);
        return shop;
    }

    static Outcome<String> outcomes(Tcc tcc, Line line) throws InterruptedException {
        Outcome<String> outcome = tcc.begin("order-1")
                .timeout(Duration.ofSeconds(5))
                .run(tx -> {
                    tx.enlist(STOCK, line);
                    return "order 1";
                });
        if (outcome instanceof Outcome.Aborted<String> aborted) {
            System.out.println("Not sold: " + aborted.reason());
        }
        return outcome;
    }

    /** The application's table of orders. */
    interface Orders {
        void insert(Connection connection, long id, String requestId) throws SQLException;

        long idOf(String requestId) throws SQLException;
    }

    static Outcome<Long> order(Coordkit shop, Orders orders, String requestId, Line line) throws InterruptedException {
        Outcome<Long> outcome = shop.tcc()
                .begin(requestId)
                .runOrLoad(
                        tx -> {
                            tx.enlist(STOCK, line);
                            return shop.ids("order").next();
                        },
                        (connection, id) -> orders.insert(connection, id, requestId), // local work, if you have any
                        () -> orders.idOf(requestId));
        return outcome;
    }

    static Outcome<String> work(Tcc tcc, Line line) throws InterruptedException {
        Outcome<String> outcome = tcc.begin("order-2")
                .run(
                        tx -> {
                            tx.enlist(STOCK, line);
                            return "order 2";
                        },
                        (connection, value) -> {
                            String sql = "INSERT INTO orders (name) VALUES (?)";
                            try (PreparedStatement insert = connection.prepareStatement(sql)) {
                                insert.setString(1, value);
                                insert.executeUpdate();
                            }
                        });
        return outcome;
    }
}
