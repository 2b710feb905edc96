package io.coordkit.compatibility;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/** A service without a name that dies with unfinished transactions. It uses only the API of the last release. */
final class UnnamedShop {
    static final ParticipantType<String, Void> CARDS = ParticipantType.of("cards", Codec.text());

    private UnnamedShop() {}

    /** The argument is the JDBC URL of a {@link Bookshop} on PostgreSQL. */
    public static void main(String[] arguments) throws InterruptedException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[0]);
        Coordkit kit = setup(pool)
                .participant(STOCK, Bookshop.stock((step, book, reserved) -> new CompletableFuture<>().join()))
                .participant(CARDS, cards(call -> System.out.println(call)))
                .open();
        kit.tcc()
                .begin("decided")
                .timeout(MAX_WAIT)
                .run(tx -> tx.call(STOCK, "atlas"))
                .orElseThrow();
        kit.twoPhase()
                .begin("alone")
                .timeout(MAX_WAIT)
                .run(tx -> Bookshop.note(tx.connection("books"), "alone"))
                .orElseThrow();
        // The log of two-phase commit cannot store a decision while this lock is held.
        Jdbi.create(pool).open().begin().execute("LOCK TABLE xa.coordkit_txn_log IN SHARE MODE");
        var _ = Executors.newSingleThreadExecutor()
                .submit(() -> kit.twoPhase()
                        .begin("prepared")
                        .timeout(MAX_WAIT)
                        .run(tx -> Bookshop.note(tx.connection("books"), "half")
                                + Bookshop.note(tx.connection("more"), "half")));
        Patiently.await("the prepared branches", MAX_WAIT, () -> prepared(pool) == 2);
        kit.tcc()
                .begin("undecided")
                .timeout(MAX_WAIT)
                .run(tx -> {
                    tx.call(STOCK, "novel");
                    tx.call(CARDS, "10 euros");
                    Runtime.getRuntime().halt(0);
                    return "";
                })
                .orElseThrow();
    }

    static CoordkitSetup setup(HikariDataSource pool) {
        Jdbi.create(pool).useHandle(sql -> sql.execute("CREATE SCHEMA IF NOT EXISTS xa"));
        return Coordkit.on(pool)
                .set("coordkit.participants.reservation-ttl", "500ms")
                .set("coordkit.tcc.lease", "5s")
                .set("coordkit.two-phase.lease", "5s")
                .set("coordkit.two-phase.schema", "xa")
                .set("coordkit.two-phase.scan-every", "200ms")
                .set("coordkit.two-phase.last-resource", "false")
                .set("coordkit.two-phase.one-phase", "true")
                .set("coordkit.two-phase.databases.books.jdbc-url", pool.getJdbcUrl())
                .set("coordkit.two-phase.databases.more.jdbc-url", pool.getJdbcUrl())
                .set("coordkit.two-phase.databases.more.schema", "public");
    }

    static int prepared(HikariDataSource pool) {
        return Jdbi.create(pool)
                .withHandle(
                        sql -> sql.select("SELECT COUNT(*) FROM pg_prepared_xacts WHERE database = current_database()")
                                .mapTo(Integer.class)
                                .one());
    }

    /** Returns a payment provider that reports each of its calls. */
    static ParticipantSteps<String, Void> cards(Consumer<OutsideCall> calls) {
        return new OutsideSteps<String, Void>() {
            @Override
            public @Nullable Void onTry(OutsideCall call, String price) {
                calls.accept(call);
                return null;
            }

            @Override
            public void onConfirm(OutsideCall call, String price, @Nullable Void none) {
                calls.accept(call);
            }

            @Override
            public void onCancel(OutsideCall call, String price, @Nullable Void none) {
                calls.accept(call);
            }
        }.withGuarantee(KeyGuarantee.repeatsAnswers(Duration.ofHours(1)));
    }
}
