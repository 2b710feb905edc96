package io.coordkit.id.sql;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.jdbc.internal.source.DriverLogin;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Lets ID generators lease their worker IDs from a SQL database. A worker ID is a part of each snowflake ID,
 * and distinguishes the generators that run at the same time. This provider handles {@code jdbc:} URLs.
 *
 * <p>The settings {@code worker-user} and {@code worker-password} are the user and the password for the database.
 * Instead of the password, {@code worker-password-file} can name a file that contains it. {@code worker-schema} is the
 * schema of the table.
 */
class SqlWorkerLeaseProvider extends PartContext.Aware implements WorkerLeaseProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SqlWorkerLeaseProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("jdbc");
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        return SqlWorkerLeases.connect(uri, DriverLogin.of(settings, "worker-", uri), settings, context());
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return client instanceof DataSource dataSource
                ? Optional.of(SqlWorkerLeases.using(IdDatabase.of(
                        dataSource, StoreSetting.SCHEMA.after("worker-").find(settings), context())))
                : Optional.empty();
    }
}
