package io.coordkit.txn.outbox;

import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlOpenTransactionsTest extends OpenTransactionsTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }
}
