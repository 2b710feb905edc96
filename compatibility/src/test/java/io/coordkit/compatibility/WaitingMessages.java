package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.outbox.SqlOutbox;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

/**
 * Messages of one key, with and without headers. Uses only the public API of release 5. Stored data contains the
 * names and texts, so do not change those.
 */
final class WaitingMessages {
    private static final List<Map<String, String>> HEADERS = List.of(
            Map.of("type", "OrderShipped", "Tenant", "K\u00f6ln"),
            Map.of(),
            Map.of("empty", "", "a=b&c", "two\nlines, 100% + \"quotes\""));

    private WaitingMessages() {}

    static void leave(DataSource database) throws SQLException {
        try (Outbox outbox = SqlOutbox.builder(database).open()) {
            for (Map<String, String> headers : HEADERS) {
                outbox.inTransaction(connection ->
                        outbox.withHeaders(headers).send(connection, "mail", "ann", Codec.text(), "shipped"));
            }
        }
    }

    static void finish(DataSource database) {
        List<Message> received = new CopyOnWriteArrayList<>();
        try (Outbox outbox = SqlOutbox.builder(database).open()) {
            outbox.deliverTo("mail", received::add);
            Patiently.await("all messages arrive", Backlog.MAX_WAIT, () -> received.size() >= HEADERS.size());
        }
        assertThat(received).map(Message::headers).isEqualTo(HEADERS);
        assertThat(received).map(message -> message.read(Codec.text())).containsOnly("shipped");
    }
}
