package io.coordkit.benchmarks;

import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.util.List;

/**
 * The databases on which transfers are measured. Their servers force each commit to disk. They have larger buffers and
 * logs than those of the tests, as servers in production do.
 */
enum Database {
    POSTGRESQL("PostgreSQL"),
    MARIADB("MariaDB"),
    /** With its default, a binary log. It needs the program {@code mysqld} of MySQL, or Docker. */
    MYSQL("MySQL");

    /** Those that {@code make bench} installs. */
    static final List<Database> INSTALLED = List.of(POSTGRESQL, MARIADB);

    private final String title;

    Database(String title) {
        this.title = title;
    }

    SqlServer start() {
        return switch (this) {
            case POSTGRESQL -> PostgreSqlServer.start("--shared_buffers=1GB", "--max_wal_size=4GB");
            case MARIADB -> MariaDbServer.start("--innodb-buffer-pool-size=1G", "--innodb-log-file-size=512M");
            case MYSQL ->
                MySqlServer.startWith(
                        "--log-bin=bin", "--innodb-buffer-pool-size=1G", "--innodb-redo-log-capacity=512M");
        };
    }

    @Override
    public String toString() {
        return title;
    }
}
