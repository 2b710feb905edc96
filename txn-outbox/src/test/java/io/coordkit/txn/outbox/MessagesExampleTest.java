package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Runs the code of docs/guides/messages.md. */
class MessagesExampleTest extends MessagesExample {
    private final List<String> effects = new CopyOnWriteArrayList<>();

    @Test
    void theCodeWorks() throws SQLException {
        String customer = "ann";

        try (Coordkit kit = send(Database.H2.shared(), customer)) {
            Patiently.await("the mail", Duration.ofMinutes(1), () -> effects.size() == 2);
            Message message = Message.of("m1", "billing", null, new byte[0]);
            assertThat(receive(kit, message, customer, "r1")).isEqualTo("receipt");
            assertThat(receive(kit, message, customer, "r1")).isEqualTo("receipt");
        }
        assertThat(effects).containsExactly("order of ann", "Thank you", "invoice m1", "payment");
    }

    @Test
    void theCodeForLaterAcknowledgementsWorks() throws Exception {
        try (Coordkit kit = Coordkit.on(Database.H2.shared()).open()) {
            Outbox outbox = kit.outbox();
            acknowledgeLater(outbox);

            outbox.inTransaction(connection -> outbox.send("sms", null, Codec.text(), "Shipped"));
            Patiently.await("the text", Duration.ofMinutes(1), () -> effects.contains("Shipped"));
        }
    }

    @Override
    CompletableFuture<Boolean> sendSmsAsync(String text) {
        return CompletableFuture.supplyAsync(() -> effects.add(text));
    }

    @Override
    void sendMail(String text) {
        effects.add(text);
    }

    @Override
    void insertOrder(Connection connection, String customer) throws SQLException {
        write(connection, "order of " + customer);
    }

    @Override
    void addInvoice(Connection connection, Message message) throws SQLException {
        write(connection, "invoice " + message.id());
    }

    @Override
    String pay(Connection connection) throws SQLException {
        write(connection, "payment");
        return "receipt";
    }

    private void write(Connection connection, String effect) throws SQLException {
        assertThat(connection.getAutoCommit()).isFalse();
        effects.add(effect);
    }
}
