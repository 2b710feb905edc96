package io.coordkit.jdbc.internal.source;

import java.sql.Connection;
import javax.sql.DataSource;

/** A data source that Coordkit has opened itself. No framework binds its connections, and no caller holds them. */
public interface OwnSource extends DataSource {
    /**
     * Makes sure that a borrowed connection is never used again.
     *
     * @param allOthers whether its server is no longer the right one, so that all connections must be replaced
     */
    void evict(Connection connection, boolean allOthers);
}
