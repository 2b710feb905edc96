package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.spi.TxnLog;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a cursor, MySQL cuts the result of {@code DATABASE()} to 34 characters. MariaDB does not. */
@Tag("conformance")
class MySqlCursorFetchTest {
    @Test
    void log_opensInADatabaseWithALongName() {
        String name = "cursor_" + UUID.randomUUID().toString().replace('-', '_');
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl(Servers.shared().mySql().createDatabase(name) + "&useCursorFetch=true&defaultFetchSize=1");
        try (TxnLog log = SqlTxnLog.using(source)) {
            assertThat(log.unfinished(1)).isEmpty();
        }
    }
}
