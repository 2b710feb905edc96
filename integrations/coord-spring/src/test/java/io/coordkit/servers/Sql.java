package io.coordkit.servers;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The pools and statements of the tests. */
final class Sql {
    private Sql() {}

    static String newName() {
        return "servers_" + UUID.randomUUID().toString().substring(0, 8);
    }

    /** A pool whose connections go to these URLs in turn, as through a load balancer. */
    static HikariDataSource pool(String... urls) {
        AtomicInteger turn = new AtomicInteger();
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(new DriverManagerDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return DriverManager.getConnection(urls[turn.getAndIncrement() % urls.length]);
            }
        });
        return pool;
    }

    static JdbcTemplate at(String url) {
        return new JdbcTemplate(new DriverManagerDataSource(url));
    }

    static long count(DataSource source, String rows) {
        return new JdbcTemplate(source)
                .queryForList("SELECT COUNT(*) FROM " + rows, Long.class)
                .get(0);
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
