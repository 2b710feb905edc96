package io.coordkit.txn.core;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("extended")
class PostgreSqlMixedReleasesTest extends MixedReleasesContract {
    @Override
    DataSource database() {
        PGSimpleDataSource database = new PGSimpleDataSource();
        String name = "mixed_" + UUID.randomUUID().toString().replace("-", "");
        database.setUrl(Servers.shared().postgreSql().createDatabase(name));
        return database;
    }
}
