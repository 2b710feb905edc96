package io.coordkit.txn.outbox;

import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlOutboxContractTest extends SqlOutboxRules {
    @Override
    protected DataSource database() {
        return Database.POSTGRESQL.shared();
    }
}
