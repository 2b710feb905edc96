package examples;

import io.coordkit.Coordkit;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/** Moves money between two databases by two-phase commit. Either both databases change, or neither. */
public class Transfer {

    public static void main(String[] args) throws InterruptedException, SQLException {
        JdbcDataSource north = bank("north");
        JdbcDataSource south = bank("south");
        try (Coordkit kit = Coordkit.on(north)
                .name("banks")
                .xaDatabase("north", north)
                .xaDatabase("south", south)
                .open()) {
            transfer(kit.twoPhase(), "transfer-1", 70);
            transfer(kit.twoPhase(), "transfer-2", 70); // too much: the account in the north has only 30 left
        }
        System.out.println("North has " + balance(north) + ", south has " + balance(south));
    }

    private static void transfer(TwoPhase twoPhase, String gid, int amount) throws InterruptedException {
        try {
            Outcome<Integer> outcome = twoPhase.begin(gid).run(tx -> {
                add(tx.connection("south"), amount);
                add(tx.connection("north"), -amount);
                return amount;
            });
            System.out.println(outcome);
        } catch (TxnException e) { // the cause is the SQLException
            System.out.println(gid + " is rolled back in both databases");
        }
    }

    private static void add(Connection connection, int amount) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement("UPDATE account SET balance = balance + ?")) {
            update.setInt(1, amount);
            update.executeUpdate();
        }
    }

    private static JdbcDataSource bank(String name) throws SQLException {
        JdbcDataSource database = new JdbcDataSource(); // both a DataSource and an XADataSource
        database.setURL("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE account (id INT PRIMARY KEY, balance INT CHECK (balance >= 0))");
            statement.execute("INSERT INTO account VALUES (1, 100)");
        }
        return database;
    }

    private static int balance(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT balance FROM account")) {
            row.next();
            return row.getInt(1);
        }
    }
}
