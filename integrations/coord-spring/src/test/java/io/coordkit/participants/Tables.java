package io.coordkit.participants;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The tables of the tests' participants. */
record Tables(JdbcTemplate database) {
    Tables(DataSource source) {
        this(new JdbcTemplate(source));
    }

    /** @param binary the clause that makes a column of this database case-sensitive */
    void create(String binary) {
        database.execute("CREATE TABLE effects (id VARCHAR(36), gid VARCHAR(64) " + binary + ", branch VARCHAR(32) "
                + binary + ", operation VARCHAR(10))");
        database.execute("CREATE TABLE total (id INT PRIMARY KEY, tries INT, version INT)");
        database.execute("INSERT INTO total VALUES (0, 0, 0), (1, 0, 0)");
    }

    void add(int id, int change) {
        database.update("UPDATE total SET tries = tries + ? WHERE id = ?", change, id);
    }

    void write(BranchCall call) {
        database.update(
                "INSERT INTO effects VALUES (NULL, ?, ?, ?)",
                call.gid(),
                call.branch(),
                call.operation().name());
    }

    int effects(String gid, String branch, Operation operation) {
        return number(
                "SELECT COUNT(*) FROM effects WHERE gid = ? AND branch = ? AND operation = ?",
                gid,
                branch,
                operation.name());
    }

    int number(String query, Object... arguments) {
        return Objects.requireNonNull(database.queryForObject(query, Integer.class, arguments));
    }
}
