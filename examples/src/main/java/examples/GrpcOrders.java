package examples;

import io.coordkit.Coordkit;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.lock.Hold;
import io.coordkit.sql.SqlFence;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcServices;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;

/**
 * A shop and a warehouse, each with its own database and gRPC server. An order gets an ID. Its transaction takes books
 * from the warehouse and credits from the shop's wallet, or neither. The warehouse reserves under a fenced lock.
 */
public class GrpcOrders {
    record Line(String sku, int count) {}

    static final ParticipantType<Line, Void> STOCK = ParticipantType.of("stock", JacksonCodecs.of(Line.class));
    static final ParticipantType<Integer, Void> WALLET = ParticipantType.of("wallet", JacksonCodecs.of(Integer.class));
    static final Access ACCESS = Access.secret(UUID.randomUUID().toString()); // both services know this secret
    static final Duration WAIT = Duration.ofSeconds(30);
    static final int SHOP_PORT = 7701;

    public static void main(String[] args) throws IOException, InterruptedException {
        DataSource shopDb = database("wallet", "(free INT, reserved INT) AS VALUES (3, 0)");
        DataSource warehouseDb = database(
                "stock",
                "(sku VARCHAR(20) PRIMARY KEY, free INT, reserved INT,"
                        + " fence_era INT, fence_token BIGINT) AS VALUES ('book', 5, 0, 0, 0)");
        try (Coordkit warehouse = warehouse(warehouseDb);
                Running warehouseServer = serve(warehouse, 0);
                Coordkit shop = shop(shopDb, warehouseServer.grpc().getPort());
                Running shopServer = serve(shop, SHOP_PORT)) {
            System.out.println("The shop listens on port " + shopServer.grpc().getPort());
            System.out.println(order(shop, new Line("book", 2)));
            System.out.println(order(shop, new Line("book", 2))); // the wallet has only one credit left
        }
        show(warehouseDb, "stock");
        show(shopDb, "wallet");
    }

    static Outcome<Line> order(Coordkit shop, Line line) throws InterruptedException {
        long id = shop.ids("order").next();
        return shop.tcc().begin("order-" + id).timeout(WAIT).run(tx -> {
            tx.call(STOCK, line); // over gRPC
            tx.call(WALLET, line.count());
            return line;
        });
    }

    static Coordkit shop(DataSource database, int warehousePort) {
        String move = "UPDATE wallet SET free = free + ?, reserved = reserved + ?";
        TccSteps<Integer, Void> steps = TccSteps.of(
                (step, credits) -> { // try
                    if (step.handle().execute(move + " WHERE free >= ?", -credits, credits, credits) == 0) {
                        throw new RefusedException("not enough credits");
                    }
                    return null; // the type has no result
                },
                (step, credits, none) -> step.handle().execute(move, 0, -credits), // confirm
                (step, credits, none) -> step.handle().execute(move, credits, -credits)); // cancel
        return Coordkit.on(database)
                .name("shop")
                .participant(WALLET, steps)
                .participant(STOCK, "grpc://localhost:" + warehousePort, ACCESS)
                .useOwnServer()
                .open();
    }

    static Coordkit warehouse(DataSource database) {
        SqlFence fence = new SqlFence("stock", "sku", 1); // table, key column, era
        String move = "UPDATE stock SET free = free + ?, reserved = reserved + ? WHERE sku = ?";
        TccSteps<Line, Void> steps = TccSteps.of(
                (step, line) -> {
                    Hold hold = step.hold("sku:" + line.sku());
                    if (!fence.enter(step.connection(), line.sku(), hold)) {
                        throw new RefusedException(line.sku() + " is unknown, or its lock has a newer holder");
                    }
                    int n = line.count();
                    if (step.handle().execute(move + " AND free >= ?", -n, n, line.sku(), n) == 0) {
                        throw new RefusedException("not enough of " + line.sku());
                    }
                    System.out.println("The warehouse reserves for " + step.gid() + " with token " + hold.token());
                    return null;
                },
                (step, line, none) -> step.handle().execute(move, 0, -line.count(), line.sku()),
                (step, line, none) -> step.handle().execute(move, line.count(), -line.count(), line.sku()));
        return Coordkit.on(database)
                .serve(STOCK, steps)
                .locking(STOCK, Duration.ofSeconds(2), line -> List.of("sku:" + line.sku())) // held around each step
                .asks("shop", "grpc://localhost:" + SHOP_PORT, ACCESS) // if neither confirm nor cancel arrives
                .useOwnServer()
                .open();
    }

    /** An ordinary gRPC server. Add your own services, interceptors and TLS here. */
    static Running serve(Coordkit kit, int port) throws IOException {
        ServerBuilder<?> server = NettyServerBuilder.forAddress(new InetSocketAddress("localhost", port));
        GrpcServices.of(kit, ACCESS).forEach(server::addService);
        return new Running(server.build().start());
    }

    record Running(Server grpc) implements AutoCloseable {
        @Override
        public void close() {
            grpc.shutdown();
        }
    }

    private static DataSource database(String table, String content) {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:grpc-" + table + ";WRITE_DELAY=0", "", "");
        Jdbi.create(database).useHandle(db -> db.execute("CREATE TABLE " + table + content));
        return database;
    }

    private static void show(DataSource database, String table) {
        try (Handle db = Jdbi.open(database)) {
            Object row =
                    db.select("SELECT free, reserved FROM " + table).mapToMap().one();
            System.out.println(table + ": " + row);
        }
    }
}
