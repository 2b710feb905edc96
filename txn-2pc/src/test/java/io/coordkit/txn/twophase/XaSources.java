package io.coordkit.txn.twophase;

import com.mysql.cj.jdbc.MysqlXADataSource;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.postgresql.xa.PGXADataSource;

/** XA data sources for the databases of the tests. */
public final class XaSources {
    private XaSources() {}

    public static XADataSource of(String jdbcUrl) {
        if (jdbcUrl.startsWith("jdbc:postgresql:")) {
            PGXADataSource source = new PGXADataSource();
            source.setUrl(jdbcUrl);
            return source;
        }
        if (jdbcUrl.startsWith("jdbc:h2:")) {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL(jdbcUrl);
            return source;
        }
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(jdbcUrl);
        return source;
    }
}
