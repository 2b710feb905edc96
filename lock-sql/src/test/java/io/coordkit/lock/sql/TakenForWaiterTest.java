package io.coordkit.lock.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Answer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lock that the waiters' thread takes for a request before the request asks again. */
class TakenForWaiterTest {
    private static final Duration TTL = Duration.ofMinutes(1);

    private final JdbcConnectionPool pool = JdbcConnectionPool.create(
            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "sa", "");
    private final SqlDatabase database = SqlDatabase.open(pool, Optional.empty(), () -> {});

    @AfterEach
    void close() {
        database.close();
        pool.dispose();
    }

    private SqlRequest request(String client) {
        return new SqlRequest(database, client, client + ":1", "stock", TTL, () -> {});
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    private Answer take(SqlRequest request) {
        return database.call(session -> database.rows().request(session, request, true))
                .toCompletableFuture()
                .join();
    }

    /** Returns a request that waits for a lock which has just become free. */
    private SqlRequest waiter() throws Exception {
        SqlRequest holder = request("holder");
        SqlRequest waiter = request("waiter");
        assertThat(get(holder.request())).isInstanceOf(Answer.Granted.class);
        assertThat(get(waiter.request())).isInstanceOf(Answer.Pending.class);
        get(holder.abandon());
        return waiter;
    }

    @Test
    void requestThatAsksAgain_hasTheLockAtOnce() throws Exception {
        SqlRequest waiter = waiter();
        waiter.takeAndWake(() -> take(waiter));
        CompletableFuture<Answer> answer = waiter.request().toCompletableFuture();
        assertThat(answer).isCompletedWithValueMatching(granted -> granted instanceof Answer.Granted);
        assertThat(get(request("other").requestOnce())).isInstanceOf(Answer.Pending.class);
    }

    @Test
    void requestThatIsAbandonedMeanwhile_leavesTheLockFree() throws Exception {
        CompletableFuture<CompletionStage<Void>> abandoned = new CompletableFuture<>();
        SqlRequest request = waiter();
        request.takeAndWake(() -> {
            abandoned.complete(request.abandon());
            LockSupport.parkNanos(100_000_000); // enough for a release that does not wait
            return take(request);
        });
        get(get(abandoned));
        assertThat(get(request("other").requestOnce())).isInstanceOf(Answer.Granted.class);
    }
}
