package examples;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.sql.SqlFence;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * A process loses its lock without knowing it, and a fence rejects its write. The optional argument is the URI of a
 * lock store, such as {@code redis://localhost:6379}.
 */
public class FencedLock {
    private static final SqlFence FENCE = new SqlFence("product", "sku", 1); // table, key column, era
    private static final Duration WAIT = Duration.ofSeconds(10);

    public static void main(String[] args) throws InterruptedException, SQLException {
        String store = args.length == 0 ? "memory:example" : args[0];
        try (Connection database = DriverManager.getConnection("jdbc:h2:mem:");
                LockClient first = Locks.open(store); // two clients are like two processes
                LockClient second = Locks.open(store);
                Hold old = first.mutex("sku:4711").acquire(WAIT)) {
            createProduct(database);
            setPrice(database, old, 10);

            // In real life, the first process is paused here for so long that its lock expires.
            second.admin().forceReleaseImmediately("sku:4711", "to show what a fence does");
            try (Hold current = second.mutex("sku:4711").acquire(WAIT)) {
                setPrice(database, current, 20);
                setPrice(database, old, 30);
            }
        }
    }

    private static void setPrice(Connection database, Hold hold, int price) throws SQLException {
        database.setAutoCommit(false); // the fence protects the statements of its own transaction
        if (!FENCE.enter(database, "4711", hold)) {
            database.rollback();
            System.out.println("Price " + price + " is refused: token " + hold.token() + " is too old");
            return;
        }
        try (PreparedStatement update = database.prepareStatement("UPDATE product SET price = ? WHERE sku = '4711'")) {
            update.setInt(1, price);
            update.executeUpdate();
        }
        database.commit();
        System.out.println("Price " + price + " is written with token " + hold.token());
    }

    private static void createProduct(Connection database) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute("CREATE TABLE product (sku VARCHAR(20) PRIMARY KEY, price INT,"
                    + " fence_era INT NOT NULL DEFAULT 0, fence_token BIGINT NOT NULL DEFAULT 0)");
            statement.execute("INSERT INTO product (sku) VALUES ('4711')");
        }
    }
}
