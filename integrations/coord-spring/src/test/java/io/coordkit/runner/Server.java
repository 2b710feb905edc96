package io.coordkit.runner;

import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The databases of the contract. */
enum Server {
    POSTGRESQL,
    MARIADB;

    /** Returns the URL of a new database with the application's tables. */
    String create() {
        String name = "runner_" + UUID.randomUUID().toString().substring(0, 8);
        String url = this == POSTGRESQL
                ? Servers.shared().postgreSql().createDatabase(name) + "&options=-c%20deadlock_timeout=50ms"
                : Servers.shared().mariaDb().createDatabase(name);
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        sql.execute("CREATE TABLE account (id VARCHAR(64) PRIMARY KEY, effects INT)");
        if (this == MARIADB) {
            sql.execute("CREATE TABLE ballast (n INT)");
        }
        return url;
    }

    String socketTimeout(Duration limit) {
        return "&socketTimeout=" + (this == POSTGRESQL ? limit.toSeconds() : limit.toMillis());
    }

    /** A query with one row for each running statement that is like its argument. */
    String running() {
        return this == POSTGRESQL
                ? "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE ?"
                : "SELECT 1 FROM information_schema.processlist WHERE info LIKE ?";
    }

    /**
     * Makes the open transaction win its next deadlock. MariaDB spares the transaction that has written more rows. Among
     * the accounts, these rows would split a page. That can extend the loser's lock to a gap, for which they would wait.
     */
    String winDeadlock() {
        return this == POSTGRESQL
                ? "SET deadlock_timeout = '5min'"
                : "INSERT INTO ballast SELECT seq FROM seq_1_to_100";
    }
}
