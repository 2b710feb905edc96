package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.StoppedMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages whose processes have died. {@code DeadlyMessageTest} in the module compatibility kills real processes. */
@Tag("extended")
class SuspectsTest extends Deliveries {

    private static void die(HikariDataSource pool, int times) {
        Database.run(pool, "UPDATE coordkit_outbox SET due_ms = 1, claim = " + DeliveryCrashes.newClaim(times - 1));
    }

    @Test
    void suspectsOfAllDestinations_runOneAtATime_eachForALimitedTurn() throws Exception {
        HikariDataSource pool = pool(Database.H2.create());
        Outbox outbox = open(quick(pool));
        sendBad(outbox, 1);
        send(outbox, "other", "suspect");
        die(pool, 2);
        long began = System.nanoTime();
        outbox.deliverTo("mail", this::hangIfBad);
        awaitArrival("bad 0");
        outbox.deliverTo("other", receiver);

        awaitArrival("suspect");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(CrashSuspects.FIRST_TURN);
    }

    @Test
    void aTurn_delaysNoHealthyMessage_andAFailureResetsTheCount() throws Exception {
        HikariDataSource pool = pool(Database.H2.create());
        Outbox outbox = open(SqlOutbox.builder(pool).retryFirst(Duration.ofHours(1)));
        sendBad(outbox, 20);
        die(pool, 4);
        outbox.deliverTo("mail", message -> {
            hangIfBad(message);
            throw new IOException("down");
        });
        awaitArrival("bad 0");
        send(outbox, "mail", "healthy");
        awaitArrival("healthy");
        assertThat(arrived).hasSize(2);

        end.complete(true);
        await("the end of all claims", () -> Database.run(pool, "SELECT COUNT(claim) FROM coordkit_outbox") == 0);
        assertThat(Set.copyOf(arrived)).hasSize(21);
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "MARIADB", "POSTGRESQL"})
    void afterFiveDeaths_aMessageWaitsForAnOperator(Database database) throws Exception {
        HikariDataSource pool = pool(database.create());
        Outbox outbox = open(quick(pool));
        String id = send(outbox, "mail", "k");
        die(pool, 5);
        List<Integer> deaths = new CopyOnWriteArrayList<>();
        String next = send(outbox, "mail", "k");
        outbox.deliverTo("mail", message -> {
            deaths.add(DeliveryCrashes.before(Database.run(pool, "SELECT claim FROM coordkit_outbox ORDER BY seq")));
            arrived.add(message.id());
        });

        warnings.await("needs attention", "coordctl message retry " + id);
        assertThat(outbox.admin().show(id).orElseThrow().nextAttempt()).isEqualTo(StoppedMessages.NEXT_ATTEMPT);
        assertThat(arrived).isEmpty();
        assertThat(outbox.admin().retry(id, 1)).isTrue();
        awaitArrival(next);
        assertThat(arrived).containsExactly(id, next);
        assertThat(deaths).as("a retry allows only one more death").containsExactly(4, 0);
    }
}
