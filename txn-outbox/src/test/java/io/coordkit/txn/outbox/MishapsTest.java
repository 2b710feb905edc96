package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxEvent;
import io.coordkit.testkit.Patiently;
import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The application's code or the database misbehaves. */
class MishapsTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** Kotlin and Lombok let the work throw any exception. */
    @Test
    void undeclaredExceptionOfTheWork_freesTheId() throws Exception {
        try (Outbox outbox = SqlOutbox.builder(Database.H2.shared()).open();
                Connection connection = Database.H2.shared().getConnection()) {
            Inbox inbox = outbox.inbox("undeclared-" + UUID.randomUUID());
            connection.setAutoCommit(false);

            assertThatIOException()
                    .isThrownBy(() -> inbox.once(connection, "m1", same -> throwUndeclared(new IOException("down"))));
            connection.commit();

            assertThat(inbox.once("m1", same -> {})).isTrue();
        }
    }

    @SuppressWarnings("unchecked") // the cast deceives the compiler on purpose
    private static <E extends Exception> void throwUndeclared(Exception failure) throws E {
        throw (E) failure;
    }

    @Test
    void lastError_namesTheCause() throws Exception {
        try (Outbox outbox = SqlOutbox.builder(Database.H2.shared()).open()) {
            String id = outbox.inTransaction(connection -> outbox.send("wrapping", null, new byte[0]));
            outbox.deliverTo("wrapping", message -> {
                throw new IllegalStateException("send failed", new IOException("bad address"));
            });

            Patiently.await(
                    "the failure",
                    MAX_WAIT,
                    () -> outbox.admin().show(id).orElseThrow().failures() > 0);
            assertThat(outbox.admin().show(id).orElseThrow().lastError()).contains("send failed", "bad address");
        }
    }

    @Test
    void exceptionWithABrokenMessage_countsAsAFailure() throws Exception {
        try (Outbox outbox = SqlOutbox.builder(Database.H2.shared()).open()) {
            String id = outbox.inTransaction(connection -> outbox.send("unprintable", null, new byte[0]));
            AtomicInteger calls = new AtomicInteger();
            outbox.deliverTo("unprintable", message -> {
                calls.incrementAndGet();
                throw new UnprintableException();
            });

            Patiently.await(
                    "the failure or a repeat",
                    MAX_WAIT,
                    () -> calls.get() > 1
                            || outbox.admin().show(id).orElseThrow().failures() > 0);
            assertThat(outbox.admin().show(id).orElseThrow().lastError()).contains("UnprintableException");
        }
    }

    private static final class UnprintableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new IllegalStateException("the response is closed");
        }
    }

    @Test
    void errorInAMeasurement_doesNotEndTheHousekeeping() {
        AtomicInteger queries = new AtomicInteger();
        try (HikariDataSource pool = Database.pool(Database.H2.create(), any -> {});
                Outbox outbox = SqlOutbox.builder(Proxies.preparing(pool, sql -> {
                            if (sql.contains("GROUP BY destination") && queries.incrementAndGet() == 1) {
                                throw new OutOfMemoryError("a request has filled the heap");
                            }
                            return sql;
                        }))
                        .inboxRetention(Duration.ofSeconds(1))
                        .observer(event -> {})
                        .open()) {
            outbox.deliverTo("mail", message -> {});

            Patiently.await("the next measurement", MAX_WAIT, () -> queries.get() >= 2);
        }
    }

    @Test
    void oneSlowMeasurement_doesNotPostponeTheNext() {
        AtomicInteger measured = new AtomicInteger();
        try (HikariDataSource pool = Database.pool(Database.H2.create(), any -> {});
                Outbox outbox = SqlOutbox.builder(Proxies.preparing(
                                pool,
                                sql -> sql.contains("GROUP BY destination") && measured.get() == 0 ? late(sql) : sql))
                        .inboxRetention(Duration.ofSeconds(1))
                        .observer(event -> measured.addAndGet(event instanceof OutboxEvent.BacklogMeasured ? 1 : 0))
                        .open()) {
            outbox.deliverTo("mail", message -> {});

            Patiently.await("two measurements", MAX_WAIT, () -> measured.get() >= 2);
        }
    }

    private static String late(String sql) {
        return new CompletableFuture<String>()
                .completeOnTimeout(sql, 1, TimeUnit.SECONDS)
                .join();
    }
}
