package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import org.h2.jdbcx.JdbcDataSource;

/** The code of docs/guides/testing.md for a test without a database server. */
final class H2Example {
    private H2Example() {}

    static CoordkitSetup setup() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:test;WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        CoordkitSetup setup = Coordkit.on(database)
                .set("coordkit.ids.event.type", "snowflake")
                .set("coordkit.ids.event.worker", "0"); // only in tests
        return setup;
    }
}
