package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetSocketAddress;
import javax.sql.DataSource;

/** The call chain of docs/guides/transactions.md: a shop calls a warehouse, which calls a supplier. */
final class CallChainExample {
    static final ParticipantType<String, Void> WAREHOUSE = ParticipantType.of("warehouse", Codec.text());
    static final ParticipantType<String, Void> SUPPLIER = ParticipantType.of("supplier", Codec.text());

    private static final String RESERVE = "INSERT INTO backorder (gid, book) VALUES (?, ?)";
    private static final String SELL = "UPDATE backorder SET is_sold = TRUE WHERE gid = ?";
    private static final String RETURN = "DELETE FROM backorder WHERE gid = ?";

    private CallChainExample() {}

    static Coordkit openWarehouse(
            DataSource warehouseDb, int port, String shopUrl, String supplierUrl, HttpAccess access) {
        TccSteps<String, Void> steps = TccSteps.of(
                (step, book) -> {
                    step.callChild(SUPPLIER, book);
                    step.handle().execute(RESERVE, step.gid(), book);
                    return null;
                },
                (step, _, _) -> step.handle().execute(SELL, step.gid()),
                (step, _, _) -> step.handle().execute(RETURN, step.gid()));
        Coordkit warehouse = Coordkit.on(warehouseDb)
                .name("warehouse")
                .serve(WAREHOUSE, steps)
                .participant(SUPPLIER, supplierUrl, access)
                .asks("shop", shopUrl, access)
                .listen(new InetSocketAddress(port), access)
                .open();
        return warehouse;
    }
}
