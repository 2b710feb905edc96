package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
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
    void theCodeForLaterAcknowledgements_repeatsAMessageAfterAnErrorStatus() throws Exception {
        HttpServer provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/", exchange -> {
            effects.add(Codec.text().read(exchange.getRequestBody().readAllBytes()));
            exchange.sendResponseHeaders(effects.size() == 1 ? 503 : 204, -1);
            exchange.close();
        });
        provider.start();
        URI uri = URI.create("http://127.0.0.1:" + provider.getAddress().getPort());
        try (HikariDataSource pool = Database.pool(Database.H2.create(), any -> {});
                Coordkit kit = acknowledgeLater(pool, HttpClient.newHttpClient(), uri)) {
            Outbox outbox = kit.outbox();
            outbox.inTransaction(connection -> {
                sendWithHeaders(outbox, connection, "ann");
                return true;
            });
            Patiently.await(
                    "an empty outbox",
                    Duration.ofMinutes(1),
                    () -> outbox.admin().backlogs().isEmpty());
        } finally {
            provider.stop(0);
        }
        assertThat(effects).containsExactly("Shipped", "Shipped");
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
