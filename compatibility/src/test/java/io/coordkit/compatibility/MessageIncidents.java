package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.outbox.SqlOutbox;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

/** Messages that have killed their senders, each with a later message of its key. */
final class MessageIncidents extends Incidents {
    private final Outbox outbox;

    MessageIncidents(DataSource database, Stalls stalls) {
        super(database, stalls);
        this.outbox = SqlOutbox.builder(database)
                .lease(stalls == Stalls.ON ? Duration.ofSeconds(4) : Backlog.LEASE)
                .pollInterval(Backlog.POLL)
                .open();
    }

    @Override
    void beginDeadlyCall(String id, int attempt) throws SQLException {
        if (attempt == 1) {
            send(id, "first");
        }
        outbox.deliverTo("mail", this::receive);
    }

    @Override
    void leave() throws SQLException {
        for (String key : DEADLY) {
            send(key, "second");
        }
        assertThat(blocked()).hasSize(1);
    }

    @Override
    void finish() {
        outbox.deliverTo("mail", this::receive);
        Patiently.await(
                "both messages are stopped", Backlog.MAX_WAIT, () -> blocked().size() == 2);
        for (OutboxAdmin.Waiting message : blocked()) {
            String subject = "mail " + message.key().orElseThrow();
            assertThat(message.lastError()).contains("5 processes have died");
            assertThat(effects.of(subject)).isEmpty();
            assertThat(outbox.admin().retry(message.id(), message.failures())).isTrue();
            effects.await(subject, 2);
            assertThat(effects.of(subject)).containsExactly("first", "second");
        }
    }

    private void receive(Message message) throws Exception {
        String key = message.key().orElseThrow();
        hangIfDeadly(key);
        effects.addOnce(message.id(), "mail " + key, message.read(Codec.text()));
    }

    private void send(String key, String text) throws SQLException {
        outbox.inTransaction(connection -> outbox.send(connection, "mail", key, Codec.text(), text));
    }

    private List<OutboxAdmin.Waiting> blocked() {
        return outbox.admin().blocked("mail", "", 10);
    }

    @Override
    public void close() {
        outbox.close();
    }
}
