package examples.manual;

import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import java.time.Duration;

/** The call chain of docs/guides/transactions.md: a shop needs a warehouse, which needs a supplier. */
final class CallChainExample {
    static final ParticipantType<String, String> WAREHOUSE =
            ParticipantType.of("warehouse", Codec.text(), Codec.text());
    static final ParticipantType<String, String> SUPPLIER = ParticipantType.of("supplier", Codec.text(), Codec.text());
    static final ParticipantType<String, String> PAYMENTS = ParticipantType.of("payments", Codec.text(), Codec.text());

    private CallChainExample() {}

    static Outcome<String> order(Tcc tcc, String gid, String books, String customer) throws InterruptedException {
        return tcc.begin(gid).timeout(Duration.ofMinutes(1)).run(tx -> {
            String missing = tx.call(WAREHOUSE, books); // reserves what it has, and returns the rest
            if (!missing.isEmpty()) {
                tx.call(SUPPLIER, missing);
            }
            return tx.call(PAYMENTS, customer);
        });
    }
}
