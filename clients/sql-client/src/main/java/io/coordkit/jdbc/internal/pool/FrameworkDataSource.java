package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.framework.ApplicationFramework;
import javax.sql.DataSource;

/** The application's pool, which brings its framework to every component that is opened on it. Thread-safe. */
public final class FrameworkDataSource extends PoolWrapper implements ApplicationFramework.Source {
    private final ApplicationFramework framework;

    public FrameworkDataSource(DataSource pool, ApplicationFramework framework) {
        super(pool);
        this.framework = framework;
    }

    @Override
    public ApplicationFramework framework() {
        return framework;
    }
}
