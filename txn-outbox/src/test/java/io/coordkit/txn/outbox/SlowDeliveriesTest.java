package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.WorkGate;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** A call that exceeds its timeout acknowledges nothing, and its retry gets more time. */
class SlowDeliveriesTest extends Deliveries {
    private static final Duration LIMIT = Duration.ofMillis(200);

    private final HikariDataSource pool = pool(Database.H2.create());

    @Test
    void lateReturn_isLogged_andARepeatSucceeds() throws Exception {
        Outbox outbox = open(quick(pool).callTimeout(LIMIT));
        String id = send(outbox, "mail", "k");
        outbox.deliverTo("mail", message -> {
            if (message.attempt() == 1) {
                returnAtTheInterrupt();
            } else {
                take(LIMIT.multipliedBy(3));
                receiver.deliver(message);
            }
        });

        await("the acknowledgement", () -> outbox.admin().show(id).isEmpty());
        assertThat(arrived).isNotEmpty();
        warnings.await(id, "returned late", "coordkit.outbox.call-timeout");
    }

    private void returnAtTheInterrupt() throws ExecutionException {
        try {
            end.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void limitDoublesAfterEachTimeout_upToEightTimes() throws Exception {
        List<String> errors = new CopyOnWriteArrayList<>();
        Outbox outbox = open(quick(pool).callTimeout(Duration.ofMillis(10)).observer(event -> {
            if (event instanceof OutboxEvent.Failed failed) {
                errors.add(failed.error().replace("No answer within ", ""));
            }
        }));
        sendBad(outbox, 1);
        outbox.deliverTo("mail", this::hangIfBad);

        await("five timeouts", () -> errors.size() >= 5);
        assertThat(List.copyOf(errors)).startsWith("PT0.01S", "PT0.02S", "PT0.04S", "PT0.08S", "PT0.08S");
    }

    @Test
    void returnAfterTheInterruptOfAClose_acknowledgesNothing_andCountsNoDeath() throws Exception {
        Outbox outbox = open(quick(pool));
        send(outbox, "mail", "k");
        Database.run(
                pool, "UPDATE coordkit_outbox SET claim = " + DeliveryCrashes.newClaim(CrashSuspects.MAX_DEATHS - 1));
        outbox.deliverTo("mail", message -> {
            arrived.add("began");
            returnAtTheInterrupt();
        });
        awaitArrival("began");
        closeAtOnce(outbox);

        assertThat(DeliveryCrashes.before(Database.run(pool, "SELECT claim FROM coordkit_outbox")))
                .isEqualTo(CrashSuspects.MAX_DEATHS - 1);
        open(quick(pool)).deliverTo("mail", message -> arrived.add("attempt " + message.attempt()));
        awaitArrival("attempt 1");
    }

    @Test
    void callThatIgnoresItsInterrupt_isReported_takesOneThread_andARestartEndsIt() throws Exception {
        Outbox outbox = open(quick(pool).callTimeout(LIMIT));
        String id = send(outbox, "mail", "k");
        outbox.deliverTo("mail", message -> {
            arrived.add("began");
            end.join();
        });
        warnings.await(id, "ignores its interrupt", "restart the process");
        assertThat(outbox.admin().blocked("mail", "", 1)).hasSize(1);

        closeAtOnce(outbox);
        open(quick(pool)).deliverTo("mail", receiver);
        awaitArrival("k");
        assertThat(arrived).containsExactly("began", "k");
    }

    private static void closeAtOnce(Outbox outbox) {
        WorkGate.close(WorkGate.of(List.of(outbox)), Duration.ZERO);
        outbox.close();
    }
}
