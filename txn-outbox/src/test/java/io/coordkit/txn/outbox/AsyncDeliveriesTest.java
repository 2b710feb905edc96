package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.WorkGate;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.AttachedStages;
import io.coordkit.testkit.Patiently;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        sendBad(outbox, 4_200);
        outbox.deliverTo("mail", later);

        call(4_095);
        take(Duration.ofMillis(3_300)); // until all of them are overdue
        assertThat(calls).hasSize(4_096);
        assertThat(calls.stream().map(Call::thread).distinct()).hasSizeLessThanOrEqualTo(3);
        assertThat(stored()).isEqualTo(4_200);

        end.complete(true);
        await("an empty outbox", () -> stored() == 0);
        assertThat(calls).hasSize(4_200);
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
        warnings.await(id, "not acknowledged", "at most for 8 s");
        String due = "SELECT due_ms FROM coordkit_outbox";
        long first = Database.run(pool, due);
        await("renewals for two leases", () -> Database.run(pool, due) > first + 2_000);
        assertThat(calls).hasSize(1);

        call(0).answer().completeExceptionally(new IOException("expired"));
        assertThat(call(1).message().attempt()).isEqualTo(2);
        assertThat(outbox.admin().show(id).orElseThrow().lastError()).isEqualTo("expired (IOException)");
    }

    @Test
    void keysWithoutAnAnswer_keepOneMessageEach_delayNoOtherKey_andKeepTheirOrder() throws Exception {
        Outbox outbox = open(quick(pool));
        outbox.inTransaction(connection -> IntStream.range(0, 150 * 16)
                .mapToObj(i -> outbox.send("mail", "bad " + i / 16, new byte[] {(byte) (i % 16)}))
                .toList());
        Map<String, List<Integer>> byKey = new ConcurrentHashMap<>();
        outbox.deliverToAsync("mail", message -> {
            String key = message.key().orElseThrow();
            if (key.equals("good")) {
                return CompletableFuture.completedStage(arrived.add(key));
            }
            int number = message.bytes()[0];
            byKey.computeIfAbsent(key, any -> new CopyOnWriteArrayList<>()).add(number);
            return number < 2 ? CompletableFuture.completedStage(true) : later.send(message);
        });
        call(149);
        send(outbox, "mail", "good");
        awaitArrival("good");
        await("one claim for each key", () -> Database.run(pool, "SELECT COUNT(claim) FROM coordkit_outbox") == 150);
        assertThat(stored()).isEqualTo(150 * 14);
        assertThat(calls).hasSize(150);

        end.complete(true);
        await("an empty outbox", () -> stored() == 0);
        assertThat(byKey.values()).containsOnly(IntStream.range(0, 16).boxed().toList());
    }

    /** During an outage, a sender claims only one message of each key. */
    @ParameterizedTest
    @CsvSource({"0, 3", "1100, 1"})
    void manyFailures_countAsAnOutage_unlessAMessageHasJustSucceeded(long millisAfterSuccess, long claims)
            throws Exception {
        Duration never = Duration.ofMinutes(10);
        Outbox outbox = open(quick(pool).retryFirst(never).retryMax(never));
        sendBad(outbox, 65);
        CompletableFuture<Long> claimed = new CompletableFuture<>();
        outbox.deliverToAsync("mail", message -> {
            if (message.key().orElseThrow().equals("good")) {
                claimed.complete(Database.run(pool, "SELECT COUNT(claim) FROM coordkit_outbox"));
            }
            return later.send(message);
        });
        call(64).answer().complete(true);
        await("the success", () -> stored() == 64);
        take(Duration.ofMillis(millisAfterSuccess));
        calls.forEach(call -> call.answer().completeExceptionally(new IOException("offline")));
        await("the failures", () -> Database.run(pool, "SELECT SUM(failures) FROM coordkit_outbox") == 64);

        outbox.inTransaction(connection -> IntStream.range(0, 3)
                .mapToObj(i -> outbox.send("mail", "good", new byte[0]))
                .toList());
        assertThat(claimed).succeedsWithin(MAX_WAIT).isEqualTo(claims);
    }

    @Test
    void setConcurrency_limitsTheOpenStages_alsoAfterTheCallTimeout() throws Exception {
        Outbox outbox = open(quick(pool).concurrency(2).callTimeout(Duration.ofMillis(10)));
        sendBad(outbox, 20);
        outbox.deliverTo("mail", later);
        call(1);
        take(Duration.ofMillis(1_500)); // longer than a turn
        assertThat(calls).hasSize(2);

        end.complete(true);
        await("an empty outbox", () -> stored() == 0);
        assertThat(calls).hasSize(20);
    }

    @Test
    void stageThatNeverEnds_isCancelledAndRepeated_withAndWithoutAWaitingThread() throws Exception {
        List<CompletableFuture<Boolean>> silent = new CopyOnWriteArrayList<>();
        Map<String, SqlOutbox.Builder> builders =
                Map.of("free", quick(pool), "limited", quick(pool).concurrency(1));
        for (var each : builders.entrySet()) {
            Outbox outbox = open(each.getValue().lease(Duration.ofSeconds(1)).callTimeout(Duration.ofMillis(10)));
            CompletableFuture<Boolean> first = new CompletableFuture<>();
            silent.add(first);
            send(outbox, each.getKey(), "k");
            outbox.deliverToAsync(
                    each.getKey(),
                    message -> message.attempt() == 1
                            ? first
                            : CompletableFuture.completedStage(arrived.add(each.getKey())));
        }

        Patiently.await("an empty outbox", Duration.ofSeconds(40), () -> stored() == 0);
        assertThat(arrived).containsOnly("free", "limited");
        assertThat(silent).allMatch(CompletableFuture::isCancelled);
        warnings.await("No answer within PT8S", "client a time limit");
    }

    @Test
    void lambdaThatDropsAnAttachedStage_keepsItsMessage() throws Exception {
        Outbox outbox = open(quick(pool));
        send(outbox, "mail", "k");
        outbox.deliverTo("mail", message -> AttachedStages.attach(later.send(message)));
        call(0).answer().completeExceptionally(new IOException("no room"));

        assertThat(call(1).message().attempt()).isEqualTo(2);
        end.complete(true);
        await("an empty outbox", () -> stored() == 0);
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
