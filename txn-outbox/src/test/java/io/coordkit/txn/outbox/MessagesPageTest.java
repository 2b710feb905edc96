package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Runs the code of docs/guides/messages.md. */
class MessagesPageTest {
    private final List<String> effects = new CopyOnWriteArrayList<>();

    @Test
    void thePageShowsOnlyCodeOfThisClass() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/coordkit/txn/outbox/MessagesPageTest.java"));
        assertThat(Pattern.compile("(?s)```java\n(.*?)```")
                        .matcher(Files.readString(Path.of("../docs/guides/messages.md")))
                        .results()
                        .map(block -> block.group(1)))
                .isNotEmpty()
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block));
    }

    @Test
    void theCodeWorks() throws SQLException {
        DataSource dataSource = Database.H2.shared();
        String customer = "ann";

        Coordkit kit = Coordkit.on(dataSource)
                .destination("mail", message -> sendMail(message.read(Codec.text())))
                .open();

        Outbox outbox = kit.outbox();
        outbox.inTransaction(connection -> {
            insertOrder(connection, customer);
            return outbox.send(connection, "mail", customer, Codec.text(), "Thank you");
        });

        try (kit) {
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
            AsyncDestination sms = message -> sendSmsAsync(message.read(Codec.text()));
            outbox.deliverTo("sms", sms);

            outbox.inTransaction(connection -> outbox.send("sms", null, Codec.text(), "Shipped"));
            Patiently.await("the text", Duration.ofMinutes(1), () -> effects.contains("Shipped"));
        }
    }

    private CompletableFuture<Boolean> sendSmsAsync(String text) {
        return CompletableFuture.supplyAsync(() -> effects.add(text));
    }

    private String receive(Coordkit kit, Message message, String userId, String idempotencyKey) throws SQLException {
        Inbox inbox = kit.inbox("billing"); // in the receiver's own database
        inbox.once(message.id(), connection -> addInvoice(connection, message));

        String receipt = inbox.once(userId + " " + idempotencyKey, Codec.text(), connection -> pay(connection));
        return receipt;
    }

    private void sendMail(String text) {
        effects.add(text);
    }

    private void insertOrder(Connection connection, String customer) throws SQLException {
        write(connection, "order of " + customer);
    }

    private void addInvoice(Connection connection, Message message) throws SQLException {
        write(connection, "invoice " + message.id());
    }

    private String pay(Connection connection) throws SQLException {
        write(connection, "payment");
        return "receipt";
    }

    private void write(Connection connection, String effect) throws SQLException {
        assertThat(connection.getAutoCommit()).isFalse();
        effects.add(effect);
    }
}
