package io.coordkit.txn.tcc.external;

import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class H2OutsideTest extends OutsideCases {
    @RegisterExtension
    static final OutsideDatabase DATABASE = new OutsideDatabase(OutsideDatabase::h2);

    @Override
    DataSource database() {
        return DATABASE.pool();
    }
}
