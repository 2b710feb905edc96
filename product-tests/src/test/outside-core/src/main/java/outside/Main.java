package outside;

import io.coordkit.Coordkit;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Uses each client library of the core once. The arguments are the URIs of Redis and etcd, the JDBC URL of an empty
 * database, and a free port.
 */
public final class Main {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final TccSteps<String, Void> STEPS = TccSteps.of(
            (step, item) -> null,
            (step, item, none) -> System.out.println("confirmed " + item),
            (step, item, none) -> System.out.println("cancelled " + item));

    private Main() {}

    public static void main(String[] args) throws InterruptedException {
        lock("Redis", args[0]);
        lock("etcd", args[1]);

        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(args[2]);
        int port = Integer.parseInt(args[3]);
        try (Coordkit warehouse = Coordkit.on(database)
                        .serve(STOCK, STEPS)
                        .asksNobody()
                        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), Access.open())
                        .open();
                Coordkit shop = Coordkit.on(database)
                        .name("shop")
                        .set("coordkit.ids.event.type", "snowflake")
                        .set("coordkit.ids.event.window", "1s")
                        .set("coordkit.ids.event.patience", "1m")
                        .participant(STOCK, "grpc://127.0.0.1:" + port, Access.open())
                        .set("coordkit.require-server", "false")
                        .open()) {
            System.out.println("segment ID " + shop.ids("order").next());
            System.out.println("Snowflake ID " + shop.ids("event").next());
            System.out.println(shop.tcc()
                    .begin("order-1")
                    .timeout(WAIT)
                    .awaitPhase2(WAIT)
                    .run(tx -> tx.call(STOCK, "book")));
        }
    }

    private static void lock(String store, String uri) throws InterruptedException {
        try (LockClient locks = Locks.open(uri);
                Hold hold = locks.mutex("outside").acquire(WAIT)) {
            System.out.println("held on " + store + " with token " + hold.token());
        }
    }
}
