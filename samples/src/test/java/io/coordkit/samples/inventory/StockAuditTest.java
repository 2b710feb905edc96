package io.coordkit.samples.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.samples.inventory.basket.Baskets;
import io.coordkit.samples.proto.InventoryAudit;
import io.coordkit.samples.proto.ProductAudit;
import io.coordkit.samples.service.H2Database;
import io.coordkit.samples.service.IdJournal;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.jdbi.v3.core.statement.SqlLogger;
import org.jdbi.v3.core.statement.StatementContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("extended")
class StockAuditTest {
    private static final int PRODUCTS = 2_000;
    private static final int RESERVATIONS = 20_000;
    private static final int ROWS_PER_QUERY = 1_000;
    private static final int OTHER_QUERIES = 10;

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void manyProductsAndReservations_areReadWithFewQueries() {
        try (HikariDataSource database = new H2Database(directory.resolve("inventory")).open()) {
            IdJournal.in(database);
            Baskets.in(database, InstantSource.system());
            Stock stock = Stock.in(database);
            stock.jdbi().useHandle(handle -> {
                handle.execute(
                        "INSERT INTO products SELECT 'P-' || x, 100, 1000, 900, 0, 100, 0, 0"
                                + " FROM SYSTEM_RANGE(0, ?)",
                        PRODUCTS - 1);
                handle.execute(
                        "INSERT INTO id_journal SELECT 'reservation', x, LOCALTIMESTAMP" + " FROM SYSTEM_RANGE(1, ?)",
                        RESERVATIONS);
                handle.execute(
                        "INSERT INTO reservations SELECT x, 'g', 'b', 'o', 'P-' || MOD(x, ?), 1, 100, 'SOLD'"
                                + " FROM SYSTEM_RANGE(1, ?)",
                        PRODUCTS,
                        RESERVATIONS);
            });
            AtomicInteger queries = new AtomicInteger();
            stock.jdbi().setSqlLogger(new SqlLogger() {
                @Override
                public void logBeforeExecution(StatementContext context) {
                    queries.incrementAndGet();
                }
            });
            InventoryAudit.Builder all = InventoryAudit.newBuilder();

            new StockAudit(stock.jdbi(), () -> 0, true).read(all::mergeFrom);
            assertThat(queries)
                    .hasPositiveValue()
                    .hasValueLessThanOrEqualTo(RESERVATIONS / ROWS_PER_QUERY + OTHER_QUERIES);

            assertThat(all.getReservationsCount()).isEqualTo(RESERVATIONS);
            assertThat(all.getProductsList())
                    .hasSize(PRODUCTS)
                    .extracting(ProductAudit::getSoldRows)
                    .containsOnly((long) RESERVATIONS / PRODUCTS);
            assertThat(all.getIds(0).getUnjournalledIdsList()).isEmpty();
        }
    }
}
