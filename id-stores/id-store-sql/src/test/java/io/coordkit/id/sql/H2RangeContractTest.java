package io.coordkit.id.sql;

import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.id.RangeAllocatorContract;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("platform")
class H2RangeContractTest {

    abstract static class OnH2 extends RangeAllocatorContract {
        private final SqlRangeTable table;

        @SuppressWarnings("NullAway.Init") // keepOpen, before each test
        private Connection idle;

        @TempDir
        private Path directory = Path.of("unset");

        private OnH2(SqlRangeTable table) {
            this.table = table;
        }

        /** Without an open connection, H2 would close its file and open it again for each range. */
        @BeforeEach
        void keepOpen() throws SQLException {
            idle = DriverManager.getConnection(url());
        }

        @AfterEach
        void closeFile() throws SQLException {
            idle.close();
        }

        @Override
        protected RangeAllocator open() {
            return SqlRangeAllocator.connect(url(), new Properties(), SqlRangeOptions.DEFAULTS.withTable(table));
        }

        @Override
        protected RangeAllocator openWith(String wrongPassword) {
            return SqlRangeAllocator.connect(
                    url() + ";PASSWORD=" + wrongPassword, new Properties(), SqlRangeOptions.DEFAULTS);
        }

        private String url() {
            return "jdbc:h2:" + directory.resolve("ranges").toAbsolutePath() + ";WRITE_DELAY=0";
        }

        /** Leaves the files as they would be after the death of the process. */
        @Override
        protected void crash() {
            try (Connection connection = DriverManager.getConnection(url());
                    Statement statement = connection.createStatement()) {
                statement.execute("SHUTDOWN IMMEDIATELY");
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Nested
    class Classic extends OnH2 {
        Classic() {
            super(SqlRangeTable.ID_GENERATOR);
        }
    }

    @Nested
    class Leaf extends OnH2 {
        Leaf() {
            super(SqlRangeTable.LEAF_ALLOC);
        }
    }

    @Nested
    class AutoIncrement extends OnH2 {
        AutoIncrement() {
            super(SqlRangeTable.AUTO_INCREMENT);
        }
    }
}
