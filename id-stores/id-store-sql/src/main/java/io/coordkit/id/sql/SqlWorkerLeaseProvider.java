package io.coordkit.id.sql;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Opens stores of worker numbers for {@code jdbc:} URLs. The settings {@code worker-user} and {@code worker-password}
 * are the user and the password for the database.
 */
public final class SqlWorkerLeaseProvider implements WorkerLeaseProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public SqlWorkerLeaseProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("jdbc");
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        Properties properties = new Properties();
        settings.text("worker-user").ifPresent(user -> properties.setProperty("user", user));
        settings.text("worker-password").ifPresent(password -> properties.setProperty("password", password));
        return SqlWorkerLeases.connect(uri, properties);
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return client instanceof DataSource dataSource
                ? Optional.of(SqlWorkerLeases.using(dataSource))
                : Optional.empty();
    }
}
