package io.coordkit.id.sql;

import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.server.PostgreSqlServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlRangeContractTest {
    private static PostgreSqlServer server;

    @BeforeAll
    static void startServer() {
        server = PostgreSqlServer.start();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Nested
    class Classic extends SqlServerRanges {
        Classic() {
            super(server);
        }

        @Override
        protected RangeAllocator open() {
            return table(SqlRangeTable.ID_GENERATOR);
        }
    }

    @Nested
    @Tag("conformance")
    class Leaf extends SqlServerRanges {
        Leaf() {
            super(server);
        }

        @Override
        protected RangeAllocator open() {
            return table(SqlRangeTable.LEAF_ALLOC);
        }
    }

    @Nested
    class AutoIncrement extends SqlServerRanges {
        AutoIncrement() {
            super(server);
        }

        @Override
        protected RangeAllocator open() {
            return table(SqlRangeTable.AUTO_INCREMENT);
        }
    }

    @Nested
    @Tag("conformance")
    class SeveralDatabases extends SqlServerRanges {
        SeveralDatabases() {
            super(server);
        }

        @Override
        protected RangeAllocator open() {
            return severalDatabases();
        }
    }
}
