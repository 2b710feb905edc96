package io.coordkit.txn.grpc;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/** A participant with one product: its payload is the quantity, as text. */
final class Stock implements TccSteps<Integer, Void> {
    static final ParticipantType<Integer, Void> TYPE =
            ParticipantType.of("stock", Codec.of(Stock::payload, Stock::read));

    /** How many of the next confirms fail. */
    final AtomicInteger failingConfirms = new AtomicInteger();

    private final Jdbi jdbi;

    Stock(Jdbi jdbi, int initial) {
        this.jdbi = jdbi;
        jdbi.useHandle(handle -> {
            handle.execute("CREATE TABLE stock (available INT NOT NULL, reserved INT NOT NULL, sold INT NOT NULL)");
            handle.execute("INSERT INTO stock VALUES (?, 0, 0)", initial);
        });
    }

    private static int read(byte[] payload) {
        return Integer.parseInt(new String(payload, StandardCharsets.US_ASCII));
    }

    static byte[] payload(int quantity) {
        return Integer.toString(quantity).getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public @Nullable Void onTry(StepContext step, Integer quantity) {
        int changed = step.handle()
                .execute(
                        "UPDATE stock SET available = available - ?, reserved = reserved + ? WHERE available >= ?",
                        quantity,
                        quantity,
                        quantity);
        if (changed == 0) {
            throw new RefusedException("çok az: fewer than " + quantity + " left");
        }
        return null;
    }

    @Override
    public void onConfirm(StepContext step, Integer quantity, @Nullable Void none) {
        step.handle().execute("UPDATE stock SET reserved = reserved - ?, sold = sold + ?", quantity, quantity);
        if (failingConfirms.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            throw new IllegalStateException("confirm fails, as asked");
        }
    }

    @Override
    public void onCancel(StepContext step, Integer quantity, @Nullable Void none) {
        step.handle()
                .execute("UPDATE stock SET reserved = reserved - ?, available = available + ?", quantity, quantity);
    }

    /** The numbers available, reserved and sold, separated by slashes. */
    String ledger() {
        return jdbi.withHandle(handle -> handle.createQuery("SELECT * FROM stock")
                .map((rows, context) -> rows.getInt(1) + "/" + rows.getInt(2) + "/" + rows.getInt(3))
                .one());
    }
}
