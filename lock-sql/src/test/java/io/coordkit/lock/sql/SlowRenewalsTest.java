package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.answer;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@CoordkitServers
@Tag("extended")
class SlowRenewalsTest {
    /** Otherwise all locks would be due again together, and the same would happen until they are lost. */
    @Test
    void statementsThatTogetherExceedTheTimeLimit_stillRenewTheFirstLocks() throws Exception {
        TestDatabase database = new TestDatabase(Servers.shared().postgreSql().createDatabase("slow_renewals"));
        try (LockBackend backend = database.open()) {
            List<Candidacy> held = new ArrayList<>();
            for (int i = 0; i < 11; i++) { // each TTL takes a statement of its own
                Candidacy request = backend.stand("lock-" + i, Duration.ofMinutes(10 + i), () -> {});
                answer(request.request());
                held.add(request);
            }
            database.execute("CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql"
                    + " AS 'BEGIN PERFORM pg_sleep(0.5); RETURN NEW; END'");
            database.execute("CREATE TRIGGER slowly BEFORE UPDATE ON coordkit_lock FOR EACH ROW"
                    + " WHEN (NEW.expires_at > OLD.expires_at) EXECUTE FUNCTION slowly()");

            List<Boolean> renewed = new ArrayList<>();
            for (CompletionStage<Renewal> each : backend.renew(held)) {
                renewed.add(answer(each.handle((renewal, failure) -> renewal instanceof Renewal.Extended)));
            }

            assertThat(renewed).contains(true);
        }
    }

    /** The requests never end, and have all their threads, or all connections that the pool can give them. */
    @ParameterizedTest
    @ValueSource(ints = {3, 10})
    void burstOfRequests_doesNotStarveRenewals(int poolSize) throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        AtomicBoolean isBurst = new AtomicBoolean();
        AtomicInteger blocked = new AtomicInteger();
        WatchedDataSource slow = new WatchedDataSource(sql -> {
            if (isBurst.get() && sql.contains("SET last_grant")) {
                blocked.incrementAndGet();
                unblocked.join();
            }
            return sql;
        });
        String url = Servers.shared().mariaDb().createDatabase("burst_" + poolSize);
        try (HikariDataSource pool = TestDatabase.pool(url, poolSize);
                LockBackend backend =
                        new SqlLockBackend(SqlDatabase.open(slow.over(pool), Optional.empty(), () -> {}))) {
            Candidacy held = Requests.granted(backend, "held");
            isBurst.set(true);
            try {
                for (int i = 0; i < 100; i++) {
                    var _ = backend.stand("lock-" + i, Requests.TTL, () -> {}).requestOnce();
                }
                Patiently.await(
                        "the requests have their connections",
                        Requests.MAX_WAIT,
                        () -> blocked.get() >= Math.min(poolSize - 1, 5));

                assertThat(answer(backend.renew(List.of(held)).get(0))).isInstanceOf(Renewal.Extended.class);
            } finally {
                unblocked.complete(null);
            }
        }
    }
}
