package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.admission.FairShares;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Outbox;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that hang leave threads and connections to others. No test waits as long as the default timeout. */
@Tag("slow")
@Tag("extended")
class DeliverySharesTest extends Deliveries {
    private static final String FAIL_ALL = "UPDATE coordkit_outbox SET failures = 1";

    private final HikariDataSource pool = pool(Database.H2.create());

    @Test
    void hundredKeysHangInTheirFirstAttempt_andTheLastKeyArrives() throws Exception {
        Outbox outbox = open(SqlOutbox.builder(pool));
        sendBad(outbox, 100);
        send(outbox, "mail", "healthy");
        outbox.deliverTo("mail", this::hangIfBad);

        awaitArrival("healthy");
        assertThat(arrived).doesNotHaveDuplicates();
    }

    @Test
    void hundredKeysWaitForALockedRow_andThePoolServesOthers() throws Exception {
        String url = Database.POSTGRESQL.create();
        HikariDataSource shop = pool(url);
        Outbox outbox = open(SqlOutbox.builder(shop));
        Database.run(shop, "CREATE TABLE hot AS SELECT 0 AS n");
        try (Connection holder = pool(url).getConnection()) {
            holder.setAutoCommit(false);
            Statements.on(holder).update("UPDATE hot SET n = 0");
            sendBad(outbox, 100);
            outbox.deliverTo("mail", message -> {
                receiver.deliver(message);
                Database.run(shop, "UPDATE hot SET n = n + 1");
            });
            await("a first call", () -> !arrived.isEmpty()); // of any key, because the threads race for connections
            take(FairShares.STALL.multipliedBy(2));

            outbox.deliverTo("other", message -> arrived.add("read " + Database.run(shop, "SELECT n FROM hot")));
            send(outbox, "other", "k");
            awaitArrival("read 0");
            holder.rollback();
        }
        await("the other messages", () -> Database.run(shop, "SELECT n FROM hot") == 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 8})
    void hangingRepeats_leaveAThread_andAChosenConcurrencyIsNeverExceeded(int concurrency) throws Exception {
        Outbox outbox = open(quick(pool).concurrency(concurrency));
        sendBad(outbox, 100);
        Database.run(pool, FAIL_ALL);
        outbox.deliverTo("mail", this::hangIfBad);
        await("the repeats", () -> arrived.size() >= concurrency - 1);

        send(outbox, "mail", "healthy");
        awaitArrival("healthy");

        sendBad(outbox, 120);
        await("a first attempt that hangs", () -> arrived.size() > concurrency);
        take(FairShares.STALL.plusMillis(500));
        assertThat(arrived).filteredOn(key -> key.startsWith("bad")).hasSize(concurrency);
    }

    @Test
    void hangingFirstAttempts_leaveAThreadToRepeats() throws Exception {
        Outbox outbox = open(quick(pool).concurrency(3));
        send(outbox, "mail", "healthy");
        Database.run(pool, FAIL_ALL);
        sendBad(outbox, 100);
        outbox.deliverTo("mail", this::hangIfBad);

        awaitArrival("healthy");
    }

    @Test
    void moreRepeatsThanThreads_allGetTheirTurn() throws Exception {
        Outbox outbox = open(quick(pool).concurrency(1).callTimeout(Duration.ofMillis(20)));
        sendBad(outbox, 10);
        send(outbox, "mail", "healthy");
        Database.run(pool, FAIL_ALL);
        outbox.deliverTo("mail", this::hangIfBad);

        awaitArrival("healthy");
    }
}
