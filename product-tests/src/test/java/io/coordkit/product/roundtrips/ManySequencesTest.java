package io.coordkit.product.roundtrips;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.observe.CoordEvent;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LoggedLines;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a further segment sequence costs. */
@CoordkitServers
@Tag("extended")
class ManySequencesTest {
    private static final int MANY = TestSize.of(100, 1_500);
    private static final Duration PROMISED = Duration.ofSeconds(15);

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    private static Coordkit openWith(int sequences, HikariDataSource pool) {
        Coordkit kit = Coordkit.on(pool).open();
        IntStream.range(0, sequences).forEach(i -> kit.ids("tag" + i).next());
        return kit;
    }

    @Test
    void theStoreIsCheckedOnce_andAllSequencesReturnTheirUnusedIds() throws IOException {
        String url = Database.MARIADB.createUrl();
        try (Wire wire = new Wire(url);
                HikariDataSource pool = pool(wire.uriOf(url))) {
            openWith(20, pool).close();
            assertThat(Jdbi.create(url)
                            .<List<Long>, RuntimeException>withHandle(db -> db.select("SELECT max_id FROM id_generator")
                                    .mapTo(Long.class)
                                    .list()))
                    .hasSize(20)
                    .containsOnly(1L);

            try (Coordkit kit = openWith(1, pool)) {
                wire.drain();
                assertThat(kit.ids("tag1").next()).isEqualTo(2);
                assertThat(statements(wire)).as("a known sequence").hasSize(6);
                assertThat(kit.ids("new").next()).isOne();
                assertThat(statements(wire)).as("a new sequence").hasSize(14);
                assertThat(kit.openStores()).hasSize(3);
            }
        }
    }

    /** Without the logins and pings of the pool. */
    private static List<String> statements(Wire wire) {
        return wire.drain().stream()
                .map(Wire.Request::text)
                .filter(text ->
                        text.matches(".*(id_generator|information_schema|SHOW |lock_wait_timeout|version\\(\\)).*"))
                .toList();
    }

    @Test
    void aNewSequence_createsADroppedTable_butAnOpenOneDoesNot() throws SQLException {
        DataSource database = Database.H2.create();
        try (Coordkit kit = Coordkit.on(database)
                .set("coordkit.ids.order.patience", "300ms")
                .open()) {
            IdGenerator order = kit.ids("order");
            Database.execute(database, "DROP TABLE id_generator");

            assertThatThrownBy(order::next).isInstanceOf(IdUnavailableException.class);
            assertThat(kit.ids("invoice").next()).isOne();
        }
    }

    @Test
    void sequencesWhoseCallsHang_delayNoOther() {
        CompletableFuture<Boolean> unlocked = new CompletableFuture<>();
        AtomicInteger hanging = new AtomicInteger();
        CoordkitSetup setup = Coordkit.on(Database.H2.create()).observer(event -> {
            // The thread that has fetched a segment calls the observer.
            if (event instanceof CoordEvent.IdRangeAllocated range
                    && !range.tag().equals("free")) {
                hanging.incrementAndGet();
                unlocked.join();
            }
        });
        IntStream.range(0, 12).forEach(i -> setup.set("coordkit.ids.locked" + i + ".patience", "1ms"));
        try (Coordkit kit = setup.open()) {
            try {
                IntStream.range(0, 12)
                        .forEach(i -> assertThatThrownBy(kit.ids("locked" + i)::next)
                                .isInstanceOf(IdUnavailableException.class));
                Patiently.await("all shared threads", PROMISED, () -> hanging.get() >= 8);

                assertThat(kit.ids("free").next()).isOne();
            } finally {
                unlocked.complete(true);
            }
        }
    }

    @Test
    void duringAnOutage_manySequencesCloseInTime_withOneWait() {
        String url = Database.MARIADB.createUrl();
        try (TcpProxy network = TcpProxy.to(Servers.shared().mariaDb().port());
                HikariDataSource pool =
                        pool(url.replace(Servers.shared().mariaDb().address(), network.address()))) {
            Coordkit kit = openWith(MANY, pool);
            network.dropReplies();
            try (LoggedLines log = new LoggedLines()) {
                long began = System.nanoTime();
                kit.close();
                Duration taken = Duration.ofNanos(System.nanoTime() - began);
                System.out.println(MANY + " sequences closed in " + taken.toMillis() + " ms");

                assertThat(taken).isLessThan(PROMISED.multipliedBy(5));
                assertThat(log.with("no longer waits for")).hasSizeLessThan(3);
            } finally {
                network.mend();
            }
        }
    }
}
