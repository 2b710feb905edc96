package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.outbox.SqlOutbox;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Messages that are claimed, failed, skipped or untouched, and the IDs in the inbox of their receiver. */
final class MessageBacklog implements Backlog {
    private static final String MAIL = "mail";

    /** A destination that the stalling process does not know. */
    private static final String ARCHIVE = "archive";

    /** The key whose first message has taken effect, but is not acknowledged. */
    private static final String HANGS = "mail-hangs";

    private static final String FAILS = "mail-fails-in-K\u00f6ln";
    private static final String SHARED = "mail-of-both";

    private final Effects effects;
    private final Stalls stalls;
    private final Outbox outbox;
    private final Inbox inbox;
    private volatile Destination route = this::receive;

    MessageBacklog(DataSource database, Stalls stalls) {
        this.effects = new Effects(database);
        this.stalls = stalls;
        this.outbox = SqlOutbox.builder(database)
                .lease(LEASE)
                .pollInterval(POLL)
                .retryMax(Duration.ofSeconds(1))
                .callTimeout(CALL_TIMEOUT)
                .inboxRetention(MEMORY)
                .open();
        this.inbox = outbox.inbox("mailer");
        outbox.deliverTo(MAIL, message -> {
            stalls.failIf(subject(message).equals(FAILS));
            route.deliver(message);
            stalls.hangIf(subject(message).equals(HANGS));
        });
    }

    void receive(Message message) throws IOException, SQLException {
        String text = message.read(Codec.text());
        inbox.once(message.id(), connection -> Effects.add(connection, subject(message), text));
    }

    @Override
    public void leave() throws SQLException {
        String failing = send(MAIL, FAILS, "first");
        send(MAIL, FAILS, "second");
        send(MAIL, HANGS, "first");
        send(MAIL, HANGS, "second");
        send(ARCHIVE, null, "without a key");
        assertThat(outbox.admin().skip(send(ARCHIVE, null, "skipped"), 0, "operator", "sent by mistake"))
                .isTrue();
        pay("request", "first receipt");

        effects.await(HANGS, 1);
        Patiently.await(
                "a failed delivery",
                MAX_WAIT,
                () -> outbox.admin().show(failing).orElseThrow().failures() > 0);
    }

    @Override
    public void share(URI other) throws SQLException {
        route = HttpEndpoints.destination(other, HttpAccess.open());
        for (int i = 0; i < ROUNDS; i++) {
            String text = stalls + "-" + i;
            String receipt = pay("request-" + i, text);
            assertThat(effects.of("request-" + i)).containsExactly(receipt);
            outbox.inTransaction(connection -> {
                String id = outbox.send(connection, MAIL, SHARED, Codec.text(), text);
                Effects.add(connection, "commits", text); // the key is locked, so this is the order of the commits
                return id;
            });
        }
        effects.await(SHARED, 2 * ROUNDS);
        route = this::receive;
        assertThat(effects.of(SHARED)).isEqualTo(effects.of("commits"));
        assertThat(effects.of(HANGS))
                .as("the key that a living process has claimed")
                .containsExactly("first");
    }

    @Override
    public void finish() throws SQLException {
        send(MAIL, HANGS, "third");
        send(MAIL, FAILS, "third");
        outbox.deliverTo(ARCHIVE, this::receive);
        Patiently.await(
                "all messages are delivered",
                MAX_WAIT,
                () -> outbox.admin().backlogs().isEmpty());

        assertThat(effects.of(HANGS)).containsExactly("first", "second", "third");
        assertThat(effects.of(FAILS)).containsExactly("first", "second", "third");
        assertThat(effects.of(ARCHIVE)).containsExactly("without a key");
        assertThat(outbox.admin().skipped("", 10))
                .extracting(skipped -> skipped.who() + ": " + skipped.why())
                .containsExactly("operator: sent by mistake");
        assertThat(pay("request", "second receipt")).isEqualTo("first receipt");
        assertThat(effects.of("request")).containsExactly("first receipt");
    }

    private String send(String destination, @Nullable String key, String text) throws SQLException {
        return outbox.inTransaction(connection -> outbox.send(connection, destination, key, Codec.text(), text));
    }

    private String pay(String id, String receipt) throws SQLException {
        return inbox.once(id, Codec.text(), connection -> {
            Effects.add(connection, id, receipt);
            return receipt;
        });
    }

    private static String subject(Message message) {
        return message.key().orElse(message.destination());
    }

    @Override
    public void close() {
        outbox.close();
    }
}
