package io.coordkit.id.sql;

import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.testkit.id.WorkerLeaseContract;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import java.util.Properties;
import org.jdbi.v3.core.Jdbi;

/** Runs the contract of worker leases on a server that a subclass chooses. */
@SuppressWarnings("NullAway.Init") // startOn is called before all tests
abstract class SqlServerWorkerContract extends WorkerLeaseContract {
    private static UrlDataSource dataSource;

    static void startOn(SqlServer server) {
        dataSource = new UrlDataSource(server.createDatabase("workers"));
    }

    @Override
    protected WorkerLeaseSource open() {
        return SqlWorkerLeases.using(dataSource);
    }

    @Override
    protected WorkerLeaseSource openWith(String wrongPassword) {
        return SqlWorkerLeases.connect(dataSource.jdbcUrl() + "&password=" + wrongPassword, new Properties());
    }

    @Override
    protected void forget(String tag, int worker) {
        Jdbi.create(dataSource)
                .useHandle(handle ->
                        handle.execute("DELETE FROM coordkit_worker_lease WHERE tag = ? AND worker = ?", tag, worker));
    }
}
