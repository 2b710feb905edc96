package io.coordkit.txn.tcc.coordinator;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class TccPostgreSqlCoordinatorContractTest extends TccCoordinatorContractTest {
    @Override
    DataSource emptyDatabase(String name) {
        return new UrlDataSource(Servers.shared().postgreSql().createDatabase(name));
    }
}
