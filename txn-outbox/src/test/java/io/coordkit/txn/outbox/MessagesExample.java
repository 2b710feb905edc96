package io.coordkit.txn.outbox;

import io.coordkit.Coordkit;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Codec;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;

/** The Java of docs/guides/messages.md. */
abstract class MessagesExample {
    Coordkit send(DataSource dataSource, String customer) throws SQLException {
        Coordkit kit = Coordkit.on(dataSource)
                .destination("mail", message -> sendMail(message.read(Codec.text())))
                .open();

        Outbox outbox = kit.outbox();
        outbox.inTransaction(connection -> {
            insertOrder(connection, customer);
            return outbox.send(connection, "mail", customer, Codec.text(), "Thank you");
        });
        return kit;
    }

    String receive(Coordkit kit, Message message, String userId, String idempotencyKey) throws SQLException {
        Inbox inbox = kit.inbox("billing"); // in the receiver's own database
        inbox.once(message.id(), connection -> addInvoice(connection, message));

        String receipt = inbox.once(userId + " " + idempotencyKey, Codec.text(), connection -> pay(connection));
        return receipt;
    }

    void sendWithHeaders(Outbox outbox, Connection connection, String customer) throws SQLException {
        outbox.withHeaders(Map.of("type", "OrderShipped", "tenant", "north"))
                .send(connection, "sms", customer, Codec.text(), "Shipped");
    }

    Coordkit acknowledgeLater(DataSource dataSource, HttpClient client, URI provider) {
        Coordkit kit = Coordkit.on(dataSource)
                .asyncDestination("sms", message -> {
                    HttpRequest request = HttpRequest.newBuilder(provider)
                            .timeout(Duration.ofSeconds(20))
                            .header("Idempotency-Key", message.id())
                            .POST(HttpRequest.BodyPublishers.ofByteArray(message.bytes()))
                            .build();
                    return client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                            .thenAccept(response -> {
                                if (response.statusCode() / 100 != 2) {
                                    throw new IllegalStateException(
                                            "The provider has answered " + response.statusCode());
                                }
                            });
                })
                .open();
        return kit;
    }

    abstract void sendMail(String text);

    abstract void insertOrder(Connection connection, String customer) throws SQLException;

    abstract void addInvoice(Connection connection, Message message) throws SQLException;

    abstract String pay(Connection connection) throws SQLException;
}
