package io.coordkit.compatibility;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import java.util.Locale;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The kinds of databases in which releases have stored data. */
enum Database {
    H2,
    MARIADB,
    POSTGRESQL;

    /** Creates an empty database. */
    DataSource create() {
        return switch (this) {
            case H2 -> {
                JdbcDataSource database = new JdbcDataSource();
                database.setURL(createUrl());
                yield database;
            }
            case MARIADB -> {
                MysqlDataSource database = new MysqlDataSource();
                database.setURL(createUrl());
                yield database;
            }
            case POSTGRESQL -> {
                PGSimpleDataSource database = new PGSimpleDataSource();
                database.setURL(createUrl());
                yield database;
            }
        };
    }

    /** Creates an empty database, and returns its JDBC URL. */
    String createUrl() {
        return switch (this) {
            case H2 -> "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1";
            case MARIADB -> createOn(Servers.shared().mariaDb());
            case POSTGRESQL -> createOn(Servers.shared().postgreSql());
        };
    }

    /** The beginning of the names of stored files. */
    String prefix() {
        return name().toLowerCase(Locale.ROOT);
    }

    private static String createOn(SqlServer server) {
        return server.createDatabase(
                "compatibility_" + UUID.randomUUID().toString().replace('-', '_'));
    }
}
