package io.coordkit.txn.outbox;

import io.coordkit.Coordkit;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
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

    void acknowledgeLater(Outbox outbox) {
        AsyncDestination sms = message -> sendSmsAsync(message.read(Codec.text()));
        outbox.deliverTo("sms", sms);
    }

    abstract void sendMail(String text);

    abstract CompletableFuture<Boolean> sendSmsAsync(String text);

    abstract void insertOrder(Connection connection, String customer) throws SQLException;

    abstract void addInvoice(Connection connection, Message message) throws SQLException;

    abstract String pay(Connection connection) throws SQLException;
}
