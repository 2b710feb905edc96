package examples;

import io.coordkit.Coordkit;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/** A shop reserves stock and authorises a payment, over HTTP. The three services could each be a process. */
public class Checkout {
    record Line(String sku, int count) {}

    static final ParticipantType<Line, Long> STOCK =
            ParticipantType.of("stock", JacksonCodecs.of(Line.class), JacksonCodecs.of(Long.class));
    static final ParticipantType<Long, String> PAYMENTS =
            ParticipantType.of("payments", JacksonCodecs.of(Long.class), Codec.text());

    private static final int SHOP_PORT = 7700;
    private static final HttpAccess ACCESS = HttpAccess.secret(UUID.randomUUID().toString());

    public static void main(String[] args) throws InterruptedException {
        DataSource stockDb = database("stock");
        try (Coordkit warehouse = warehouse(stockDb);
                Coordkit cashier = cashier(database("payments"));
                Coordkit shop = shop(database("shop"), warehouse.port(), cashier.port())) {
            order(shop, "order-1", new Line("book", 2));
            order(shop, "order-1", new Line("book", 2)); // a duplicate request is not paid twice
            order(shop, "order-2", new Line("book", 5)); // the payment is declined, so the books go back
        }
        Jdbi.create(stockDb)
                .useHandle(db -> System.out.println(
                        db.select("SELECT * FROM stock").mapToMap().one()));
    }

    private static void order(Coordkit shop, String gid, Line line) throws InterruptedException {
        Outcome<String> outcome = shop.tcc().begin(gid).run(tx -> {
            long cents = tx.call(STOCK, line);
            return tx.call(PAYMENTS, cents);
        });
        System.out.println(outcome);
    }

    private static Coordkit shop(DataSource database, int warehousePort, int cashierPort) {
        return Coordkit.on(database)
                .name("shop")
                .participant(STOCK, "http://localhost:" + warehousePort, ACCESS)
                .participant(PAYMENTS, "http://localhost:" + cashierPort, ACCESS)
                .listen(new InetSocketAddress("localhost", SHOP_PORT), ACCESS) // for the participants' questions
                .open();
    }

    private static Coordkit warehouse(DataSource database) {
        Jdbi.create(database)
                .useHandle(db -> db.execute("CREATE TABLE stock (sku VARCHAR(20) PRIMARY KEY,"
                        + " cents INT, free INT, reserved INT) AS VALUES ('book', 1500, 10, 0)"));
        String move = "UPDATE stock SET free = free + ?, reserved = reserved + ? WHERE sku = ?";
        TccSteps<Line, Long> steps = TccSteps.of(
                (step, line) -> {
                    Handle db = step.handle();
                    int n = line.count();
                    if (db.execute(move + " AND free >= ?", -n, n, line.sku(), n) == 0) {
                        throw new RefusedException("not enough of " + line.sku());
                    }
                    String price = "SELECT cents * ? FROM stock WHERE sku = ?";
                    return db.select(price, n, line.sku()).mapTo(Long.class).one();
                },
                (step, line, cents) -> step.handle().execute(move, 0, -line.count(), line.sku()),
                (step, line, cents) -> step.handle().execute(move, line.count(), -line.count(), line.sku()));
        return Coordkit.on(database)
                .serve(STOCK, steps)
                .asks("shop", "http://localhost:" + SHOP_PORT, ACCESS)
                .listen(new InetSocketAddress("localhost", 0), ACCESS)
                .open();
    }

    private static Coordkit cashier(DataSource database) {
        KeyGuarantee guarantee = KeyGuarantee.repeatsAnswers(Duration.ofHours(24));
        return Coordkit.on(database)
                .serve(PAYMENTS, new CardPayments().withGuarantee(guarantee))
                .asks("shop", "http://localhost:" + SHOP_PORT, ACCESS)
                .listen(new InetSocketAddress("localhost", 0), ACCESS)
                .open();
    }

    /** Stands in for a payment provider. A real step sends {@code call.key()} as the idempotency key. */
    private static final class CardPayments implements OutsideSteps<Long, String> {
        private final Map<String, String> authorisations = new ConcurrentHashMap<>();

        @Override
        public String onTry(OutsideCall call, Long cents) {
            if (cents > 5000) {
                throw new RefusedException("the card is declined");
            }
            return authorisations.computeIfAbsent(call.key(), key -> "auth-" + (authorisations.size() + 1));
        }

        @Override
        public void onConfirm(OutsideCall call, Long cents, @Nullable String authorisation) {
            System.out.println("Captured " + cents + " cents of " + authorisation);
        }

        @Override
        public void onCancel(OutsideCall call, Long cents, @Nullable String authorisation) {
            System.out.println("Voided " + authorisation);
        }
    }

    private static DataSource database(String name) {
        return JdbcConnectionPool.create("jdbc:h2:mem:checkout-" + name + ";WRITE_DELAY=0", "", "");
    }
}
