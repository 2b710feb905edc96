package examples.manual;

import static examples.manual.CallChainExample.BACKORDERS;
import static examples.manual.CallChainExample.PAYMENTS;
import static examples.manual.CallChainExample.SUPPLIER;
import static examples.manual.CallChainExample.WAREHOUSE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import examples.manual.CallChainExample.Backorders;
import examples.manual.CallChainExample.SupplierApi;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The last participant of a call chain shares the outcome of the order. */
class CallChainExampleTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final KeyGuarantee GUARANTEE = KeyGuarantee.repeatsAnswers(Duration.ofHours(23));
    private static final String NOTE = "INSERT INTO effect VALUES (?)";

    private final JdbcDataSource database = newDatabase();

    @AutoClose
    private final Handle db = Jdbi.open(database);

    private static TccSteps<String, String> warehouse() {
        return noting("warehouse", books -> books.replace("atlas ", ""));
    }

    private static TccSteps<String, String> noting(String who, UnaryOperator<String> reserve) {
        return TccSteps.of(
                (step, request) -> {
                    step.handle().execute(NOTE, who + " tried " + request);
                    return reserve.apply(request);
                },
                (step, request, result) -> step.handle().execute(NOTE, who + " confirmed " + request),
                (step, request, result) -> step.handle().execute(NOTE, who + " cancelled " + request));
    }

    private static String pay(String customer) {
        if (customer.equals("poor")) {
            throw new RefusedException("no money");
        }
        return "receipt";
    }

    @BeforeEach
    void createTable() {
        db.execute("CREATE TABLE effect (what VARCHAR(100))");
    }

    private static JdbcDataSource newDatabase() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");
        return database;
    }

    private CoordkitSetup setup() {
        return Coordkit.on(database).participant(PAYMENTS, noting("payments", CallChainExampleTest::pay));
    }

    private List<String> effects(String of) {
        return db.select("SELECT what FROM effect WHERE what LIKE ?", of + "%")
                .mapTo(String.class)
                .list();
    }

    @ParameterizedTest
    @CsvSource({"rich, confirmed", "poor, cancelled"})
    void theSupplier_sharesTheOutcomeOfTheOrder(String customer, String end) throws Exception {
        try (Coordkit shop = setup().participant(WAREHOUSE, warehouse())
                .participant(SUPPLIER, noting("supplier", books -> "ordered"))
                .open()) {
            var unusedOutcome = CallChainExample.order(shop.tcc(), "order-1", "atlas novel", customer);
            shop.awaitIdle(MAX_WAIT);

            assertThat(effects("")).contains("warehouse " + end + " atlas novel", "supplier " + end + " novel");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ANSWERS, rich, confirmed, bought",
        "ANSWERS, poor, cancelled, released",
        "LOSES_FIRST_ANSWER, rich, confirmed, bought",
        "LOSES_FIRST_ANSWER, poor, cancelled, released",
        "REFUSES, rich, cancelled, refused"
    })
    void twoParticipants_reserveOnce_andEndEachReservation(
            Behaviour behaviour, String customer, String end, String atSupplier) throws Exception {
        Supplier supplier = new Supplier(behaviour);
        try (Coordkit shop = setup().participant(WAREHOUSE, warehouse())
                .participant(BACKORDERS, new Backorders(supplier).withGuarantee(GUARANTEE))
                .open()) {
            var unusedOutcome = CallChainExample.orderWithBackorder(shop.tcc(), "order-1", "atlas novel", customer);
            shop.awaitIdle(MAX_WAIT);

            assertThat(effects("warehouse"))
                    .containsExactlyInAnyOrder("warehouse tried atlas novel", "warehouse " + end + " atlas novel");
            assertThat(supplier.states.values()).containsExactly(atSupplier);
        }
    }

    /** The mistake of which the manual warns. */
    @ParameterizedTest
    @CsvSource({"REFUSES, 1, 0", "LOSES_FIRST_ANSWER, 2, 1"})
    void oneParticipantForBoth_leaksOrDoublesTheReservation(Behaviour behaviour, int reserved, int ended)
            throws Exception {
        Backorders backorders = new Backorders(new Supplier(behaviour));
        Jdbi stock = Jdbi.create(database);
        OutsideSteps<String, String> both = new OutsideSteps<>() {
            @Override
            public String onTry(OutsideCall call, String books) throws IOException {
                stock.useHandle(own -> own.execute(NOTE, "reserved"));
                return backorders.onTry(call, books);
            }

            @Override
            public void onConfirm(OutsideCall call, String books, @Nullable String id) {
                stock.useHandle(own -> own.execute(NOTE, "ended"));
            }

            @Override
            public void onCancel(OutsideCall call, String books, @Nullable String id) {
                onConfirm(call, books, id);
            }
        };
        try (Coordkit shop =
                setup().participant(WAREHOUSE, both.withGuarantee(GUARANTEE)).open()) {
            var unusedOutcome = shop.tcc().begin("order-1").timeout(MAX_WAIT).run(tx -> tx.call(WAREHOUSE, "atlas"));
            shop.awaitIdle(MAX_WAIT);

            assertThat(effects("reserved")).hasSize(reserved);
            assertThat(effects("ended")).hasSize(ended);
        }
    }

    enum Behaviour {
        ANSWERS,
        LOSES_FIRST_ANSWER,
        REFUSES
    }

    /** Uses the try's idempotency key as the reservation's ID. */
    private static final class Supplier implements SupplierApi {
        private final Map<String, String> states = new ConcurrentHashMap<>();
        private final Behaviour behaviour;

        Supplier(Behaviour behaviour) {
            this.behaviour = behaviour;
        }

        @Override
        public Optional<String> reserve(String key, String books) throws IOException {
            boolean refuses = behaviour == Behaviour.REFUSES;
            boolean isNew = states.putIfAbsent(key, refuses ? "refused" : "reserved") == null;
            if (isNew && behaviour == Behaviour.LOSES_FIRST_ANSWER) {
                throw new IOException("Read timed out");
            }
            return refuses ? Optional.empty() : Optional.of(key);
        }

        @Override
        public void buy(String key, @Nullable String reservation) {
            states.put(requireNonNull(reservation), "bought");
        }

        @Override
        public void release(String key, @Nullable String reservation) {
            states.put(requireNonNull(reservation), "released");
        }
    }
}
