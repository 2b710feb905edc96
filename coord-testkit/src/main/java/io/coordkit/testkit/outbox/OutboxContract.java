package io.coordkit.testkit.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.sql.InSurroundings;
import java.io.IOException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that an {@link Outbox} and its inboxes must pass. The rules are described in
 * {@code docs/contributors/contract.md}.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class OutboxContract extends SenderRules {

    /** For subclasses. */
    protected OutboxContract() {}

    @Test
    @InSurroundings
    final void M1_aMessageArrivesUnchangedAfterItsCommit_andNeverAfterARollback() throws Exception {
        Outbox sender = outbox();
        sender.deliverTo(name, received::add);
        Outbox writer = outbox();
        Connection connection = begin();
        send(writer, connection, "k", "rolled back");
        connection.rollback();
        byte[] largest = new byte[Message.MAX_BYTES];
        new Random(1).nextBytes(largest);
        String key = "\u20ac".repeat(85);
        List<String> ids =
                List.of(writer.send(connection, name, key, largest), writer.send(connection, name, key, new byte[0]));
        commit(writer, null, "other");
        awaitText("other");
        assertThat(received).hasSize(1);
        assertThat(received.remove(0).key()).isEmpty();

        connection.commit();
        awaitEmpty(sender);
        assertThat(received.stream().map(Message::id))
                .containsExactlyElementsOf(ids)
                .doesNotHaveDuplicates();
        assertThat(received.stream().map(Message::bytes)).containsExactly(largest, new byte[0]);
        assertThat(received)
                .allMatch(each -> each.destination().equals(name) && each.attempt() == 1)
                .allMatch(each -> each.key().equals(Optional.of(key)));
    }

    @Test
    final void M2_withoutATransactionOrBeyondALimit_nothingIsWritten() throws Exception {
        Outbox outbox = outbox();
        try (Connection connection = database().getConnection()) {
            connection.setAutoCommit(true);
            assertThatIllegalStateException().isThrownBy(() -> send(outbox, connection, "k", "1"));
        }
        assertThatIllegalStateException().isThrownBy(() -> outbox.send(name, "k", new byte[0]));
        Connection connection = begin();
        for (String key : List.of("", "x".repeat(256), "\u20ac".repeat(86), "\ud800")) {
            assertThatIllegalArgumentException().isThrownBy(() -> send(outbox, connection, key, "1"));
        }
        for (String destination : List.of("", "a b", "x".repeat(65))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> outbox.send(connection, destination, "k", new byte[0]));
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> outbox.send(connection, name, "k", new byte[Message.MAX_BYTES + 1]));
        connection.commit();
        assertThat(outbox.admin().messages(name, null, "", 1)).isEmpty();
    }

    @Test
    @InSurroundings
    final void M3_aKeyIsDeliveredInTheOrderOfItsCommits() throws Exception {
        Outbox outbox = outbox();
        Connection first = begin();
        List<String> commits = new ArrayList<>();
        for (String round : List.of("new key", "known key")) {
            send(outbox, first, "k", "first, " + round);
            Future<String> second = aside(() -> commit(outbox, "k", "second, " + round));
            boolean hasOvertaken = endsInAMoment(second);
            first.commit();
            result(second);
            commits.add((hasOvertaken ? "second, " : "first, ") + round);
            commits.add((hasOvertaken ? "first, " : "second, ") + round);
        }
        outbox.deliverTo(name, received::add);
        awaitEmpty(outbox);
        assertThat(texts()).isEqualTo(commits);
    }

    @Test
    final void M4_aLateCommitIsFound_andItsOpenTransactionDelaysNoOtherKey() throws Exception {
        Outbox writer = outbox();
        Outbox sender = outbox();
        sender.deliverTo(name, received::add);
        Connection slow = begin();
        commit(writer, "a", "before");
        send(writer, slow, "a", "late");
        send(writer, slow, null, "late without a key");
        result(aside(() -> commit(writer, "b", "early")));
        result(aside(() -> commit(writer, null, "early without a key")));
        awaitEmpty(sender);
        assertThat(texts()).containsExactlyInAnyOrder("before", "early", "early without a key");

        slow.commit();
        awaitText("late");
        awaitText("late without a key");
    }

    @Test
    final void M5_aFailureIsRepeated_andBlocksOnlyItsKey() throws Exception {
        Outbox outbox = outbox();
        List<String> blocked = IntStream.range(0, 300).mapToObj(i -> "k" + i).toList();
        commit(outbox, "k", blocked.toArray(String[]::new));
        commit(outbox, null, "bad");
        AtomicBoolean isBroken = new AtomicBoolean(true);
        AtomicInteger attempt = new AtomicInteger();
        outbox.deliverTo(name, message -> {
            if (isBroken.get() && text(message).equals("k1")) {
                attempt.set(message.attempt());
                throw new IOException("down");
            } else if (isBroken.get() && text(message).equals("bad")) {
                throw new StackOverflowError();
            }
            received.add(message);
        });
        await("the third attempt", () -> attempt.get() >= 3);
        for (String key : Arrays.asList("K", "k ", "k\0", "z", null)) {
            commit(outbox, key, "other");
        }
        await("the other keys", () -> Collections.frequency(texts(), "other") == 5);
        assertThat(texts()).containsOnly("k0", "other");

        isBroken.set(false);
        awaitEmpty(outbox);
        assertThat(texts())
                .contains("bad")
                .filteredOn(text -> text.startsWith("k"))
                .isEqualTo(blocked);
    }

    @Test
    final void M6_aCommitThatTheOutboxLearnsOf_needsNoPoll() throws Exception {
        Outbox outbox = outbox("poll-interval", "P1D");
        outbox.deliverTo(name, received::add);
        Connection connection = begin();
        for (String key : List.of("z", "m", "a")) {
            commit(outbox, key + 2, key + " seen");
            awaitText(key + " seen");
            send(outbox, connection, key + 1, key + " told");
            connection.commit();
            outbox.wake();
            awaitText(key + " told");
        }
    }
}
