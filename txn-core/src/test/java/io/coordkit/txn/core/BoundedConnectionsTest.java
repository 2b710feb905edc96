package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class BoundedConnectionsTest {
    private static final int A_MINUTE = 60_000;
    private static final int LIMIT = 60_007;

    @Test
    void whatKnowsNoLimit_hasOneWhileItIsUsedHere() throws SQLException {
        used("", 0, LIMIT);
    }

    @Test
    void aLimitOfItsOwn_stays() throws SQLException {
        used("&socketTimeout=1234", 1234, 1234);
        used("&socketTimeout=" + A_MINUTE, A_MINUTE, A_MINUTE);
    }

    @Test
    void postgreSqlHasALimitToo() throws SQLException {
        String url = Servers.shared().postgreSql().createDatabase("bounded");
        used(new UrlDataSource(url), 0, LIMIT);
        used(new UrlDataSource(url + "&socketTimeout=60"), A_MINUTE, A_MINUTE);
    }

    private static void used(String more, int before, int meanwhile) throws SQLException {
        used(new UrlDataSource(Servers.shared().mariaDb().createDatabase("bounded") + more), before, meanwhile);
    }

    private static void used(DataSource database, int before, int meanwhile) throws SQLException {
        try (Connection lent = database.getConnection()) {
            BoundedConnections connections = new BoundedConnections(pooling(lent));
            Connection open = connections.openConnection();
            assertThat(open.getNetworkTimeout()).isEqualTo(meanwhile);
            connections.closeConnection(open);
            assertThat(lent.getNetworkTimeout()).isEqualTo(before);
        }
    }

    /** A pool with that single connection, which stays open. */
    private static DataSource pooling(Connection connection) {
        Connection lent = (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) ->
                        method.getName().equals("close") ? null : method.invoke(connection, arguments));
        return (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, arguments) -> lent);
    }
}
