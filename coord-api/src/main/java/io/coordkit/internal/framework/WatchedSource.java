package io.coordkit.internal.framework;

import javax.sql.DataSource;

/** A proxy of the application's data source that only watches the snapshots of its connections. Thread-safe. */
public interface WatchedSource {
    /**
     * Returns the data source behind this proxy, if the argument is this proxy. Otherwise returns the argument: it is
     * another library's proxy, which has copied this interface, and may prepare connections.
     */
    DataSource unwatched(DataSource self);

    /** Removes the proxy, if the data source has one. */
    static DataSource bare(DataSource source) {
        return source instanceof WatchedSource proxy ? proxy.unwatched(source) : source;
    }
}
