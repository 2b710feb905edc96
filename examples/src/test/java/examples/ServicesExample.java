package examples;

import static examples.Checkout.STOCK;

import examples.Checkout.Line;
import io.coordkit.Coordkit;
import io.coordkit.outbox.Destination;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import javax.sql.DataSource;

/** The Java for HTTP in docs/guides/other-services.md. It never runs, because it names fixed hosts and ports. */
final class ServicesExample {
    private ServicesExample() {}

    static Coordkit warehouse(DataSource stockDb, TccSteps<Line, Long> steps, Destination packing, String secret) {
        HttpAccess access = HttpAccess.secret(secret);
        Coordkit warehouse = Coordkit.on(stockDb)
                .serve(STOCK, steps)
                .serve("packing", packing)
                .asks("shop", "http://shop:8080", access)
                .listen(new InetSocketAddress(8081), access)
                .open();
        return warehouse;
    }

    static Coordkit shop(DataSource shopDb, HttpAccess access) {
        Coordkit shop = Coordkit.on(shopDb)
                .name("shop")
                .participant(STOCK, "http://warehouse:8081", access)
                .destination("packing", "http://warehouse:8081", access)
                .listen(new InetSocketAddress(8080), access)
                .open();
        return shop;
    }

    static TxnHandler ownServer(DataSource stockDb, TccSteps<Line, Long> steps, Tcc tcc, HttpAccess access) {
        GuardedParticipant stock = GuardedParticipant.on(stockDb, STOCK, steps)
                .asks("shop", HttpEndpoints.inquiries(URI.create("http://shop:8080/coordkit"), access))
                .open();
        TxnHandler handler = TxnHandler.of(Map.of("stock", stock), Map.of("warehouse", tcc.inquiries()), access);
        return handler;
    }
}
