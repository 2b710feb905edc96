package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.benchmarks.Rounds.Work;
import io.coordkit.benchmarks.Rounds.Workers;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * A database with accounts, and a pool of connections to it. A transfer runs {@link #TRY} for two random accounts, and
 * then {@link #CONFIRM} for both. Each confirm adds 1 to a balance, so the sum shows a lost or duplicate step.
 * Thread-safe.
 */
final class Bank implements AutoCloseable {
    static final String TRY = "UPDATE account SET frozen = frozen + 1 WHERE id = ?";
    static final String CONFIRM = "UPDATE account SET frozen = frozen - 1, balance = balance + 1 WHERE id = ?";
    static final String CANCEL = "UPDATE account SET frozen = frozen - 1 WHERE id = ?";
    static final String CREDIT = "UPDATE account SET balance = balance + 1 WHERE id = ?";
    static final int CONNECTIONS = 40;
    static final int ACCOUNTS = 10_000;

    private final HikariDataSource pool;
    private final AtomicLong number = new AtomicLong();
    private final LongAdder transfers = new LongAdder();

    private Bank(HikariDataSource pool) {
        this.pool = pool;
    }

    /** Creates the accounts in an empty database. */
    static Bank create(String url) throws SQLException {
        return create(url, CONNECTIONS);
    }

    static Bank create(String url, int connections) throws SQLException {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(connections);
        Bank bank = new Bank(new HikariDataSource(config));
        bank.execute("CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT, frozen BIGINT)");
        bank.execute(IntStream.range(0, ACCOUNTS)
                .mapToObj(id -> "(" + id + ", 0, 0)")
                .collect(Collectors.joining(", ", "INSERT INTO account VALUES ", "")));
        return bank;
    }

    static int anyAccount() {
        return ThreadLocalRandom.current().nextInt(ACCOUNTS);
    }

    DataSource pool() {
        return pool;
    }

    String newGid() {
        return "order-" + number.incrementAndGet();
    }

    /** Lets each thread repeat a transfer in this bank, and counts the transfers. */
    Workers repeating(Work transfer) {
        return thread -> () -> {
            transfer.once();
            transfers.increment();
        };
    }

    long transfers() {
        return transfers.sum();
    }

    /** Checks that each transfer has confirmed both of its steps exactly once. */
    void checkBalances() throws SQLException {
        checkBalances(2 * transfers());
    }

    /** Checks that the balances have this sum, and that no amount is frozen. */
    void checkBalances(long sum) throws SQLException {
        long balances = number("SELECT SUM(balance) FROM account");
        long frozen = number("SELECT COUNT(*) FROM account WHERE frozen <> 0");
        if (balances != sum || frozen != 0) {
            throw new IllegalStateException("The sum of the balances should be " + sum + ". It is " + balances
                    + ", and " + frozen + " accounts have a frozen amount. The measurement is not valid");
        }
    }

    /** Statements that commit together. */
    interface Transaction {
        void run(Connection connection) throws SQLException;
    }

    void commit(Transaction transaction) throws SQLException {
        commit(pool, transaction);
    }

    static void commit(DataSource pool, Transaction transaction) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            transaction.run(connection);
            connection.commit();
        }
    }

    static void update(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Runs a query whose result is one number. */
    long number(String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
