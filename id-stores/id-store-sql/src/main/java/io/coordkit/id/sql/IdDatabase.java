package io.coordkit.id.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Where the tables of IDs are. Immutable.
 *
 * @param schema the user's setting
 * @param ifVanished the message if the database is gone once its last connection is closed; empty if it always stays
 */
record IdDatabase(DataSource source, Optional<String> schema, Optional<String> ifVanished, PartContext context) {
    /** How long a call waits for an answer, unless the data source has a limit of its own. */
    static final Duration ANSWER = Duration.ofSeconds(10);

    static IdDatabase of(DataSource source, Optional<String> schema) {
        return new IdDatabase(source, schema, Optional.empty(), PartContext.alone());
    }

    static IdDatabase of(DataSource source, Optional<String> schema, PartContext context) {
        return new IdDatabase(source, schema, Optional.empty(), context);
    }

    /** A database to which each call opens a new connection. */
    static IdDatabase at(String jdbcUrl, DriverLogin login, Optional<String> schema, PartContext context) {
        boolean isReadOnly = context.isReadOnly();
        return new IdDatabase(
                new UrlSource(isReadOnly ? UrlSource.existing(jdbcUrl) : jdbcUrl, login, ANSWER, ANSWER),
                schema,
                isReadOnly
                        ? Optional.empty()
                        : Dialect.all()
                                .flatMap(dialect -> dialect.mayVanish(jdbcUrl).stream())
                                .findFirst(),
                context);
    }

    /** Prepares the tables, or only finds them if an operator's tool has opened this database. */
    <T> T start(SqlClient client, SqlClient.Start<T> start) {
        return context.isReadOnly() ? client.inspect(schema, start) : client.start(schema, start);
    }

    /** Returns the executor for the calls after the start. Checks first that the table has outlived its connection. */
    SqlExecutor executor(SqlClient client, QualifiedTable table) {
        SqlExecutor executor = client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.unlessSet(ANSWER));
        if (ifVanished.isPresent()
                && executor.call(SqlRetryPolicy.NEVER, sql -> sql.dialect().columns(sql, table))
                        .isEmpty()) {
            throw new ConfigurationException(ifVanished.get());
        }
        executor.reserve();
        return executor;
    }
}
