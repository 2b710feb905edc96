package io.coordkit.product.pool;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.segment.SegmentIds;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** A data source that chooses its database by the tenant sees the tenant of the opener, except in local work. */
@Tag("extended")
class TenantsTest {
    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final int CALLS = 5;

    private final Set<String> tenants = ConcurrentHashMap.newKeySet();
    private final PGSimpleDataSource database = new PGSimpleDataSource() {
        @Override
        public Connection getConnection() throws SQLException {
            tenants.add(String.valueOf(TENANT.get()));
            return super.getConnection();
        }
    };

    @BeforeEach
    void createDatabase() {
        database.setUrl(Servers.shared().postgreSql().createDatabase("tenants"));
        TENANT.set("opener");
    }

    @AfterEach
    void removeTenant() {
        TENANT.remove();
    }

    @Test
    void locks_useTheTenantOfTheOpener() throws Exception {
        try (LockClient locks = SqlLocks.using(database)) {
            TENANT.set("caller");
            for (int i = 0; i < CALLS; i++) {
                locks.mutex("sku:" + i).acquire(WAIT).close();
            }
        }
        assertThat(tenants).containsExactly("opener");
    }

    @Test
    void ids_useTheTenantOfTheOpener() {
        try (IdGenerator ids = SegmentIds.over("order", SqlRangeAllocator.using(database), CoordObserver.NONE)) {
            TENANT.set("caller");
            ids.next();
            assertThat(tenants).containsExactly("opener");
        }
        assertThat(tenants).as("after the unused ids were given back").containsExactly("opener");
    }

    @Test
    void coordinatorAndParticipant_useTheTenantOfTheOpener() throws Exception {
        TccSteps.End<byte[], Void> end = (step, request, none) -> step.handle().execute("SELECT 1");
        TccSteps<byte[], Void> steps = TccSteps.of(
                (step, request) -> {
                    end.run(step, request, null);
                    return null;
                },
                end,
                end);
        try (GuardedParticipant stock = GuardedParticipant.on(database, raw("stock"), steps)
                        .asksNobody()
                        .open();
                Tcc tcc = TccCoordinator.builder()
                        .log(SqlTxnLog.using(database))
                        .ownWritesAsCaller(false)
                        .participant("stock", stock)
                        .open()) {
            TENANT.set("caller");
            for (int i = 0; i < CALLS; i++) {
                Outcome<String> outcome = tcc.begin("order-" + i)
                        .timeout(WAIT)
                        .awaitPhase2(WAIT)
                        .run(
                                tx -> {
                                    tx.enlist(raw("stock"), new byte[0]);
                                    return "order";
                                },
                                (connection, value) -> {});
                assertThat(outcome).isInstanceOf(Outcome.Committed.class);
            }
        }
        assertThat(tenants).containsExactly("opener");
    }

    @Test
    void ownWrites_useTheTenantOfTheCaller() throws Exception {
        try (Tcc tcc = TccCoordinator.builder().log(SqlTxnLog.using(database)).open()) {
            TENANT.set("caller");
            tcc.begin("own")
                    .timeout(WAIT)
                    .run(tx -> "order", (connection, value) -> {})
                    .orElseThrow();
        }

        assertThat(tenants).containsExactlyInAnyOrder("opener", "caller");
    }
}
