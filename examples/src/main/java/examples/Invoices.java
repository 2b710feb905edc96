package examples;

import io.coordkit.Coordkit;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/** A shop tells its billing service about orders. Each order that commits gets one invoice, although a message fails. */
public class Invoices {

    public static void main(String[] args) throws InterruptedException, SQLException {
        try (Coordkit billing = Coordkit.on(database("billing", "invoices")).open();
                Coordkit shop = Coordkit.on(database("shop", "orders"))
                        .destination("billing", message -> deliver(billing.inbox("invoices"), message))
                        .open()) {
            order(shop.outbox(), "order-1", true);
            order(shop.outbox(), "order-2", false);
            order(shop.outbox(), "order-3", true);
            shop.awaitIdle(Duration.ofMinutes(1)); // only because this program ends afterwards
        }
    }

    private static void deliver(Inbox inbox, Message message) throws IOException, SQLException {
        receive(inbox, message); // a real destination calls a broker or a service here
        if (message.read(Codec.text()).equals("order-1") && message.attempt() == 1) {
            throw new IOException("this example loses the first answer"); // Coordkit warns, and retries
        }
    }

    /** In the shop: the order and its message commit together, or not at all. */
    private static void order(Outbox outbox, String order, boolean isPaid) throws SQLException {
        try {
            outbox.inTransaction(connection -> {
                insert(connection, "orders", order);
                // Messages with the same key, here the customer, arrive in the order of their commits.
                String id = outbox.send(connection, "billing", "customer-1", Codec.text(), order);
                if (!isPaid) {
                    throw new IllegalStateException("the card is declined");
                }
                return id;
            });
            System.out.println("Shop: " + order + " is committed");
        } catch (IllegalStateException e) {
            System.out.println("Shop: " + order + " is rolled back, because " + e.getMessage());
        }
    }

    /** In the billing service: the invoice and the message's ID commit together. */
    private static void receive(Inbox inbox, Message message) throws IOException, SQLException {
        String order = message.read(Codec.text());
        boolean isNew = inbox.once(message.id(), connection -> insert(connection, "invoices", order));
        System.out.println("Billing: " + order + (isNew ? " gets an invoice" : " is a duplicate"));
    }

    private static void insert(Connection connection, String table, String order) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
            insert.setString(1, order);
            insert.executeUpdate();
        }
    }

    private static DataSource database(String name, String table) throws SQLException {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:invoices-" + name + ";WRITE_DELAY=0", "", "");
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE " + table + " (order_no VARCHAR(20))");
        }
        return database;
    }
}
