package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.Coordkit;
import io.coordkit.lock.LockLostException;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.internal.TxnNames;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A rejection quotes at most 100 characters of the input. */
class LongInputTest {
    private static final String LONG = "x".repeat(100_000);

    /** An operator needs the whole name to show or release the lock. */
    @Test
    void aValidLockName_isNeverCut() {
        String name = "x".repeat(1_000) + "-42";

        assertThat(new LockLostException(name, "it has expired", null)).hasMessageContaining(name);
    }

    @Test
    void rejections_quoteOnlyTheBeginning() {
        try (Bookshop shop = new Bookshop(Database.H2);
                Coordkit kit = Coordkit.on(shop.pool)
                        .set("coordkit.locks.uri", "memory:long-input")
                        .participant(STOCK, Bookshop.stock())
                        .destination("mail", message -> {})
                        .open()) {
            Map<String, ThrowingCallable> calls = Map.of(
                    "gid", () -> kit.tcc().begin(LONG),
                    "participant", () -> ParticipantType.of(LONG, Codec.text()),
                    "business code", () -> TxnNames.businessCode(LONG),
                    "lock", () -> kit.locks().mutex(LONG),
                    "tag", () -> kit.ids(LONG),
                    "saga", () -> Saga.named(LONG, 1, Codec.text()),
                    "destination",
                            () -> kit.outbox()
                                    .inTransaction(connection -> kit.outbox().send(LONG, null, new byte[0])),
                    "key of a setting", () -> Coordkit.on(shop.pool).set(LONG, ""),
                    "value of a setting",
                            () -> Coordkit.on(shop.pool)
                                    .participant(STOCK, Bookshop.stock())
                                    .set("coordkit.tcc.lease", LONG)
                                    .open()
                                    .tcc());

            calls.forEach((what, call) -> assertThat(
                            String.valueOf(catchThrowable(call)).replaceAll("x{101,}", "too long"))
                    .as(what)
                    .contains("x".repeat(97) + "...")
                    .doesNotContain("too long"));
        }
    }
}
