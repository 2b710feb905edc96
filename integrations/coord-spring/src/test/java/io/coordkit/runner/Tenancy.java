package io.coordkit.runner;

import static org.assertj.core.api.Assertions.catchThrowable;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** The tenant of a thread, and the data sources that follow it. */
final class Tenancy {
    static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "public");

    private Tenancy() {}

    /** Runs a task for a tenant, and returns its failure. */
    static @Nullable Throwable as(String tenant, ThrowingCallable task) {
        TENANT.set(tenant);
        try {
            return catchThrowable(task);
        } finally {
            TENANT.remove();
        }
    }

    /** Runs a statement on each borrowed connection, with the tenant in place of {@code %s}. */
    static UnaryOperator<DataSource> preparing(String sql) {
        return pool -> new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                try (Statement statement = connection.createStatement()) {
                    statement.execute(sql.replace("%s", TENANT.get()));
                }
                return connection;
            }
        };
    }

    /** Leads the tenant "south" to a database of its own. */
    static DataSource router(DataSource others, DataSource south) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        router.setDefaultTargetDataSource(others);
        router.setTargetDataSources(Map.of("south", south));
        router.afterPropertiesSet();
        return new LazyConnectionDataSourceProxy(router);
    }
}
