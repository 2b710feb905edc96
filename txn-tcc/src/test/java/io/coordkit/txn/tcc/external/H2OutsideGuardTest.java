package io.coordkit.txn.tcc.external;

import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
@Tag("platform")
class H2OutsideGuardTest extends ExternalCallGuardCases {
    @RegisterExtension
    static final OutsideDatabase DATABASE = new OutsideDatabase(OutsideDatabase::h2);

    H2OutsideGuardTest() {
        super(/* remembersCancels= */ true);
    }

    @Override
    DataSource database() {
        return DATABASE.pool();
    }
}
