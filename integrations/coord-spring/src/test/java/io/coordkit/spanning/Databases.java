package io.coordkit.spanning;

import io.coordkit.testkit.server.Servers;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Two databases with one account each. No balance may pass 149. */
record Databases(String north, String south) {
    static Databases on(UnaryOperator<String> createDatabase) {
        String id = UUID.randomUUID().toString().substring(0, 8);
        Databases both = new Databases(createDatabase.apply("north_" + id), createDatabase.apply("south_" + id));
        both.inBoth(
                "CREATE TABLE account (id INT PRIMARY KEY, balance INT CHECK (balance < 150), version INT)",
                "CREATE TABLE note (id VARCHAR(40) PRIMARY KEY)",
                "CREATE TABLE receipt (id BIGINT PRIMARY KEY)",
                "CREATE TABLE receipt_ids (kind VARCHAR(40) PRIMARY KEY, next_id BIGINT)",
                "INSERT INTO account VALUES (1, 100, 0)");
        return both;
    }

    static Databases onH2() {
        return on(name -> Servers.shared().h2().createDatabase(name) + ";LOCK_TIMEOUT=20000");
    }

    /** Runs statements on connections that no manager knows. */
    static JdbcTemplate outside(String url) {
        return new JdbcTemplate(new DriverManagerDataSource(url));
    }

    void inBoth(String... statements) {
        outside(north).batchUpdate(statements);
        outside(south).batchUpdate(statements);
    }

    void reset() {
        inBoth("UPDATE account SET balance = 100, version = 0", "DELETE FROM note", "DELETE FROM receipt");
    }

    List<Integer> balances() {
        return numbers("SELECT balance FROM account WHERE id = 1");
    }

    List<Integer> notes() {
        return numbers("SELECT COUNT(*) FROM note");
    }

    List<Integer> numbers(String query) {
        return Stream.of(north, south)
                .map(url -> Objects.requireNonNull(outside(url).queryForObject(query, Integer.class)))
                .toList();
    }
}
