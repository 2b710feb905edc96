package io.coordkit.txn.saga;

import io.coordkit.testkit.server.Servers;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlSagaGuardTest extends GuardCases {
    @RegisterExtension
    static final GuardDatabase DATABASE =
            new GuardDatabase(() -> Servers.shared().postgreSql().createDatabase("saga_guard"));

    @Override
    protected DataSource database() {
        return DATABASE.pool();
    }

    @Override
    String procedure() {
        return "CREATE PROCEDURE commit_early() LANGUAGE plpgsql AS $$ BEGIN COMMIT; END $$";
    }
}
