package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.WorkGate;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A destination acknowledges after its call has returned. */
class AsyncDeliveriesTest extends Deliveries {
    private record Call(Message message, Thread thread, CompletableFuture<Boolean> answer) {}

    private final HikariDataSource pool = pool(Database.H2.create());
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final AsyncDestination later = message -> {
        Call call = new Call(message, Thread.currentThread(), end.copy());
        calls.add(call);
        return call.answer().minimalCompletionStage();
    };

    private Call call(int index) {
        await("call " + index, () -> calls.size() > index);
        return calls.get(index);
    }

    private long stored() {
        return Database.run(pool, "SELECT COUNT(*) FROM coordkit_outbox");
    }

    @Test
    void manyKeys_areInFlightOnFewThreads_upToALimit_andStayStoredUntilAcknowledged() throws Exception {
        Outbox outbox = open(quick(pool));
        sendBad(outbox, 2_100);
        outbox.deliverTo("mail", later);

        call(2_047);
        take(Duration.ofMillis(300)); // several polls
        assertThat(calls).hasSize(2_048);
        assertThat(calls.stream().map(Call::thread).distinct()).hasSizeLessThanOrEqualTo(3);
        assertThat(stored()).isEqualTo(2_100);

        end.complete(true);
        await("an empty outbox", () -> stored() == 0);
        assertThat(calls).hasSize(2_100);
    }

    @Test
    void nextMessageOfAKey_waitsForTheAcknowledgement_andDoesNotUseItsThread() throws Exception {
        Outbox outbox = open(quick(pool));
        String first = send(outbox, "mail", "a");
        String second = send(outbox, "mail", "a");
        outbox.deliverTo("mail", later);
        call(0).answer().completeExceptionally(new IOException("no room"));
        call(1);
        String other = send(outbox, "mail", "b");
        call(2);
        call(1).answer().complete(true);

        assertThat(call(3).thread().getName()).startsWith("coordkit-outbox-mail-call");
        assertThat(calls).map(call -> call.message().id()).containsExactly(first, first, other, second);
    }

    @Test
    void claim_isRenewedBeyondTheCallTimeout_untilTheDestinationsOwnVerdict() throws Exception {
        Outbox outbox = open(quick(pool).lease(Duration.ofSeconds(1)).callTimeout(Duration.ofMillis(10)));
        String id = send(outbox, "mail", "k");
        outbox.deliverTo("mail", later);
        warnings.await(id, "not acknowledged", "restart the process");
        String due = "SELECT due_ms FROM coordkit_outbox";
        long first = Database.run(pool, due);
        await("renewals for two leases", () -> Database.run(pool, due) > first + 2_000);
        assertThat(calls).hasSize(1);

        call(0).answer().completeExceptionally(new IOException("expired"));
        assertThat(call(1).message().attempt()).isEqualTo(2);
        assertThat(outbox.admin().show(id).orElseThrow().lastError()).isEqualTo("java.io.IOException: expired");
    }

    @Test
    void close_waitsForTheAcknowledgement_andSendsNothingMore() throws Exception {
        Outbox outbox = open(quick(pool));
        send(outbox, "mail", "k");
        send(outbox, "mail", "k");
        outbox.deliverTo("mail", later);
        call(0);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(outbox::close);
        await("the close", () -> !((WorkGate.Owner) outbox).gate().isOpen());
        take(Duration.ofMillis(300)); // the broker's delay
        end.complete(true);
        closed.get();

        assertThat(calls).hasSize(1);
        assertThat(stored()).isOne();
    }

    @Test
    void answerThatNeverComes_endsWithARestart_andCountsNoFailure() throws Exception {
        Outbox outbox = open(quick(pool));
        send(outbox, "mail", "k");
        outbox.deliverTo("mail", later);
        call(0);
        WorkGate.close(WorkGate.of(List.of(outbox)), Duration.ZERO);
        outbox.close();

        open(quick(pool)).deliverTo("mail", later);
        assertThat(call(1).message().attempt()).isOne();
    }

    @Test
    void missingStage_isAFailure() throws Exception {
        Outbox outbox = open(quick(pool));
        String id = send(outbox, "mail", "k");
        @SuppressWarnings("NullAway")
        AsyncDestination broken = message -> null;
        outbox.deliverTo("mail", broken);

        warnings.await(id, "null instead of a stage");
        assertThat(stored()).isOne();
    }

    @Test
    void wrapperThatCallsDeliver_getsTheFailure() {
        IOException failure = new IOException("no room");
        end.completeExceptionally(failure);
        assertThatThrownBy(() -> later.deliver(Message.of("m", "mail", null, new byte[0])))
                .isSameAs(failure);
    }
}
