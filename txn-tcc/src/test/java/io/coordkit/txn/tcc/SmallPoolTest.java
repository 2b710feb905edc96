package io.coordkit.txn.tcc;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Crowd;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/**
 * No call takes a second connection while it holds one. So log, participant and callers can share a pool with one
 * connection.
 */
class SmallPoolTest {
    private static final int REQUESTS = 16;

    private static HikariDataSource pool(Duration longestWait) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        config.setMaximumPoolSize(1);
        config.setConnectionTimeout(longestWait.toMillis());
        HikariDataSource pool = new HikariDataSource(config);
        Jdbi.create(pool).useHandle(handle -> {
            handle.execute("CREATE TABLE stock (reserved INT)");
            handle.execute("INSERT INTO stock VALUES (0)");
            handle.execute("CREATE TABLE orders (name VARCHAR(20) PRIMARY KEY)");
        });
        return pool;
    }

    private static GuardedParticipant stock(DataSource database) {
        EveryStep business = step -> step.handle()
                .execute("UPDATE stock SET reserved = reserved + ?", step.call().operation() == Operation.TRY ? 1 : -1);
        return GuardedParticipant.on(database, raw("stock"), business)
                .asksNobody()
                .open();
    }

    @Test
    void oneConnectionIsEnough_forRequestsWithTheirOwnWrites() throws Exception {
        try (HikariDataSource pool = pool(Duration.ofMinutes(1));
                GuardedParticipant stock = stock(pool);
                Tcc tcc = TccCoordinator.builder()
                        .log(SqlTxnLog.using(pool))
                        .participant("stock", stock)
                        .open()) {
            List<Callable<Outcome<String>>> requests = IntStream.range(0, REQUESTS)
                    .mapToObj(i -> (Callable<Outcome<String>>) () -> order(tcc, "order-" + i))
                    .toList();
            assertThat(Crowd.run(requests))
                    .hasSize(REQUESTS)
                    .allSatisfy(outcome -> assertThat(outcome).isInstanceOf(Outcome.Committed.class));
        }
    }

    private static Outcome<String> order(Tcc tcc, String name) throws InterruptedException {
        return tcc.begin(name)
                .timeout(Duration.ofMinutes(1))
                .run(
                        tx -> {
                            tx.enlist(raw("stock"), new byte[0]);
                            return name;
                        },
                        (connection, value) -> {
                            try (Statement insert = connection.createStatement()) {
                                insert.execute("INSERT INTO orders VALUES ('" + value + "')");
                            }
                        });
    }

    @Test
    void aCallerThatHoldsTheLastConnection_isToldWhatToDo() throws Exception {
        TxnOrigin origin = new TxnOrigin("home", "coordinator/1", 1, Instant.EPOCH);
        BranchCall call = new BranchCall("gid", "1", "stock", Operation.TRY, 1, origin, Payload.of(new byte[0]), "");
        try (HikariDataSource pool = pool(Duration.ofMillis(250));
                GuardedParticipant stock = stock(pool);
                Connection held = pool.getConnection()) {
            assertThat(held.isClosed()).isFalse();
            assertThatThrownBy(() -> stock.call(call).toCompletableFuture().get(20, TimeUnit.SECONDS))
                    .hasMessageContaining("a pool of its own");
        }
    }
}
