package io.coordkit.txn.core;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("extended")
class H2LocalWorkTest extends LocalWorkContract {
    private final JdbcDataSource dataSource = new JdbcDataSource();

    H2LocalWorkTest() {
        dataSource.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0;LOCK_TIMEOUT=200");
    }

    @Override
    DataSource database() {
        return dataSource;
    }

    @Override
    List<String> committing() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS scratch (id INT)",
                "CREATE LOCAL TEMPORARY TABLE passing (id INT)",
                "TRUNCATE TABLE scratch",
                "// why\n truncate TABLE scratch",
                "SELECT 1; TRUNCATE TABLE scratch",
                "ALTER TABLE scratch ADD COLUMN b INT",
                "CREATE INDEX ix ON scratch (id)",
                "DROP INDEX ix",
                "COMMENT ON TABLE scratch IS 'x'",
                "ANALYZE",
                "COMMIT",
                "SET AUTOCOMMIT TRUE",
                "SET AUTOCOMMIT = 1",
                "DROP TABLE scratch");
    }

    @Override
    List<String> harmless() {
        return List.of(
                "CREATE LOCAL TEMPORARY TABLE passing (id INT) TRANSACTIONAL",
                "INSERT INTO orders VALUES ('; TRUNCATE TABLE orders; \\' || RANDOM_UUID(), 1)",
                "CREATE SEQUENCE IF NOT EXISTS numbers",
                "SET @truncate = 1",
                "SET AUTOCOMMIT FALSE",
                "SAVEPOINT a",
                "SELECT 1;",
                "(SELECT 1)");
    }

    @Override
    void createProcedures(Jdbi database) {
        database.useHandle(handle -> {
            handle.execute("CREATE ALIAS commits FOR '" + Procedure.class.getName() + ".commit'");
            handle.execute("CREATE ALIAS counts FOR 'java.lang.Math.random'");
        });
    }

    /** H2 only accepts public classes. */
    public static final class Procedure {
        private Procedure() {}

        public static void commit(Connection connection) throws SQLException {
            connection.commit();
        }
    }

    @Override
    void kill(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT SESSION_ID()");
                Connection other = dataSource.getConnection();
                PreparedStatement end = other.prepareStatement("CALL ABORT_SESSION(?)")) {
            rows.next();
            end.setInt(1, rows.getInt(1));
            end.execute();
        }
    }
}
