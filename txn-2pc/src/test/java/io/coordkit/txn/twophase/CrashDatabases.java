package io.coordkit.txn.twophase;

import io.coordkit.sql.JdbcUrl;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.XaDialect;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;

/** Three databases on two servers, for transactions that write their gid to each. Thread-safe. */
final class CrashDatabases implements AutoCloseable {
    static final int COUNT = 3;

    /** A hanging call should fail late, and not hang the test. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);

    private final List<SqlServer> servers;
    private final List<String> urls = new ArrayList<>();
    private final List<Look> looks = new ArrayList<>();

    /** Also ends the servers when it is closed. */
    CrashDatabases(SqlServer first, SqlServer second) throws SQLException {
        servers = List.of(first, second);
        for (int i = 0; i < COUNT; i++) {
            urls.add(JdbcUrl.bounded(server(i).createDatabase("db" + i), SHORT_TIMEOUT, SHORT_TIMEOUT));
            looks.add(new Look(source(i)));
            try (Connection connection = connect(i);
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
            }
        }
    }

    SqlServer server(int number) {
        return servers.get(number % servers.size());
    }

    private Connection connect(int number) throws SQLException {
        return DriverManager.getConnection(url(number));
    }

    XADataSource source(int number) {
        return XaSources.of(url(number));
    }

    /** Waits at most 3 s for a lock. */
    String url(int number) {
        String url = urls.get(number);
        return url
                + (url.startsWith("jdbc:postgresql:")
                        ? "&options=-c%20lock_timeout=3s"
                        : "&sessionVariables=innodb_lock_wait_timeout=3");
    }

    static XaDatabase database(int number, XADataSource source) {
        return XaDatabase.of("db" + number, source).withMaxConnections(4);
    }

    /** How many branches of that transaction are prepared; -1 if a server does not answer. */
    int prepared(String gid) {
        Set<BranchXid> found = new HashSet<>(); // a server of MySQL lists the branches of all its databases
        for (Look look : looks) {
            try {
                found.addAll(look.prepared());
            } catch (SQLException | XAException e) {
                return -1;
            }
        }
        return (int) found.stream().filter(xid -> xid.gid().equals(gid)).count();
    }

    /** Lists the prepared branches that one database knows, on one connection as long as that works. */
    private static final class Look {
        private final XADataSource source;
        private @Nullable XAConnection connection;

        Look(XADataSource source) {
            this.source = source;
        }

        synchronized List<BranchXid> prepared() throws SQLException, XAException {
            if (connection == null) {
                connection = source.getXAConnection();
            }
            try {
                return XaDialect.recover(connection.getXAResource());
            } catch (SQLException | XAException e) {
                connection.close();
                connection = null;
                throw e;
            }
        }
    }

    /**
     * In how many databases the gid is written. Fails if its rows stay locked. They may be locked for a short time
     * after a connection was lost, while the server rolls its work back.
     */
    int written(String gid, int databases) throws SQLException {
        int count = 0;
        for (int i = 0; i < databases; i++) {
            try (Connection connection = connect(i);
                    Statement statement = connection.createStatement();
                    var rows = statement.executeQuery("SELECT id FROM item WHERE id = '" + gid + "' FOR UPDATE")) {
                count += rows.next() ? 1 : 0;
            }
        }
        return count;
    }

    @Override
    public void close() {
        servers.forEach(SqlServer::close);
    }
}
