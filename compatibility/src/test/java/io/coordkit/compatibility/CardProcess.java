package io.coordkit.compatibility;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideGuarantee;
import io.coordkit.txn.tcc.OutsideSteps;
import java.io.IOException;
import java.time.Instant;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** An external participant that uses only the API of release 3. Each key of a confirm is an effect. */
record CardProcess(Effects effects, boolean fails) implements OutsideSteps<String, String> {
    /** The arguments are a JDBC URL, and the gids to confirm. Prints each answer. */
    public static void main(String[] arguments) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(arguments[0]);
            try (GuardedParticipant cards = open(pool, false)) {
                Stream.of(arguments)
                        .skip(1)
                        .forEach(gid -> System.out.println(gid + ": " + send(cards, gid, Operation.CONFIRM)));
            }
        }
        System.exit(0);
    }

    static GuardedParticipant open(DataSource pool, boolean fails) {
        ParticipantType<String, String> type = ParticipantType.of("cards", Codec.text(), Codec.text());
        return GuardedParticipant.outside(
                        pool,
                        type,
                        new CardProcess(new Effects(pool), fails),
                        OutsideGuarantee.repeatsAnswers(Backlog.MEMORY))
                .asksNobody()
                .open();
    }

    static String send(GuardedParticipant cards, String gid, Operation operation) {
        TxnOrigin origin =
                new TxnOrigin("orders", "coordinator", 1, Instant.now().plus(Backlog.MAX_WAIT));
        return cards.call(new BranchCall(gid, "1", "cards", operation, 1, origin, Payload.of(new byte[0]), ""))
                .handle((reply, failure) -> failure == null ? reply.getClass().getSimpleName() : "Failed")
                .toCompletableFuture()
                .join();
    }

    @Override
    public String onTry(OutsideCall call, String price) {
        return "number 7";
    }

    @Override
    public void onConfirm(OutsideCall call, String price, @Nullable String number) throws Exception {
        if (fails) {
            throw new IOException("500");
        }
        effects.addOnce(call.key(), call.gid(), call.key());
    }

    @Override
    public void onCancel(OutsideCall call, String price, @Nullable String number) {
        throw new AssertionError(call);
    }
}
