package io.coordkit.lock.sql;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Connects lock clients to a SQL database. This provider handles URIs that begin with {@code jdbc}. {@link SqlLocks}
 * describes the settings.
 */
class SqlLockProvider extends PartContext.Aware implements LockBackendProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SqlLockProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("jdbc");
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        return open(uri.toString(), settings);
    }

    /** Accepts every URL that the driver accepts. JDBC URLs need not be valid URIs. */
    @Override
    public LockBackend open(String uri, Settings settings) {
        return new SqlLockBackend(SqlDatabase.connect(
                uri, DriverLogin.of(settings, "", uri), StoreSetting.SCHEMA.find(settings), context()));
    }

    @Override
    public Optional<LockBackend> using(Object client, Settings settings) {
        return client instanceof DataSource dataSource
                ? Optional.of(
                        new SqlLockBackend(SqlDatabase.open(dataSource, StoreSetting.SCHEMA.find(settings), context())))
                : Optional.empty();
    }
}
