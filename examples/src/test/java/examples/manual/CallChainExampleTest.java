package examples.manual;

import static examples.manual.CallChainExample.PAYMENTS;
import static examples.manual.CallChainExample.SUPPLIER;
import static examples.manual.CallChainExample.WAREHOUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The last participant of a call chain shares the outcome of the order. */
class CallChainExampleTest {
    private static TccSteps<String, String> noting(String who, UnaryOperator<String> reserve) {
        String note = "INSERT INTO effect VALUES (?)";
        return TccSteps.of(
                (step, request) -> reserve.apply(request),
                (step, request, result) -> step.handle().execute(note, who + " confirmed " + request),
                (step, request, result) -> step.handle().execute(note, who + " cancelled " + request));
    }

    private static String pay(String customer) {
        if (customer.equals("poor")) {
            throw new RefusedException("no money");
        }
        return "receipt";
    }

    @ParameterizedTest
    @CsvSource({"rich, confirmed", "poor, cancelled"})
    void theSupplier_sharesTheOutcomeOfTheOrder(String customer, String end) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");
        try (Handle db = Jdbi.open(database);
                Coordkit shop = Coordkit.on(database)
                        .participant(WAREHOUSE, noting("warehouse", books -> books.replace("atlas ", "")))
                        .participant(SUPPLIER, noting("supplier", books -> "ordered"))
                        .participant(PAYMENTS, noting("payments", CallChainExampleTest::pay))
                        .open()) {
            db.execute("CREATE TABLE effect (what VARCHAR(100))");

            var unusedOutcome = CallChainExample.order(shop.tcc(), "order-1", "atlas novel", customer);
            shop.awaitIdle(Duration.ofMinutes(1));

            assertThat(db.select("SELECT what FROM effect").mapTo(String.class).list())
                    .contains("warehouse " + end + " atlas novel", "supplier " + end + " novel");
        }
    }
}
