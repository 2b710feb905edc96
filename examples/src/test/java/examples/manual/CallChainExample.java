package examples.manual;

import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The call chain of docs/guides/transactions.md: a shop needs a warehouse, which needs a supplier. */
final class CallChainExample {
    static final ParticipantType<String, String> WAREHOUSE =
            ParticipantType.of("warehouse", Codec.text(), Codec.text());
    static final ParticipantType<String, String> SUPPLIER = ParticipantType.of("supplier", Codec.text(), Codec.text());
    static final ParticipantType<String, String> PAYMENTS = ParticipantType.of("payments", Codec.text(), Codec.text());
    static final ParticipantType<String, String> BACKORDERS =
            ParticipantType.of("backorders", Codec.text(), Codec.text());

    private CallChainExample() {}

    /** The warehouse's client for the supplier's API. The supplier replays its response to a known idempotency key. */
    interface SupplierApi {
        /** Returns the reservation's ID, or empty if the books are sold out. */
        Optional<String> reserve(String key, String books) throws IOException;

        void buy(String key, @Nullable String reservation) throws IOException;

        void release(String key, @Nullable String reservation) throws IOException;
    }

    /** The warehouse's second participant. It calls the supplier, and writes nothing to the warehouse's database. */
    record Backorders(SupplierApi supplier) implements OutsideSteps<String, String> {
        @Override
        public String onTry(OutsideCall call, String books) throws IOException {
            return supplier.reserve(call.key(), books).orElseThrow(() -> new RefusedException("Sold out"));
        }

        @Override
        public void onConfirm(OutsideCall call, String books, @Nullable String reservation) throws IOException {
            supplier.buy(call.key(), reservation);
        }

        @Override
        public void onCancel(OutsideCall call, String books, @Nullable String reservation) throws IOException {
            supplier.release(call.key(), reservation);
        }
    }

    static Outcome<String> orderWithBackorder(Tcc tcc, String gid, String books, String customer)
            throws InterruptedException {
        return tcc.begin(gid).timeout(Duration.ofMinutes(1)).run(tx -> {
            String missing = tx.call(WAREHOUSE, books);
            if (!missing.isEmpty()) {
                tx.call(BACKORDERS, missing);
            }
            return tx.call(PAYMENTS, customer);
        });
    }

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
