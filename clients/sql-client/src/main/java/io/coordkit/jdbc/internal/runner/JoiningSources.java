package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoiningSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * The joining sources that the application still refers to. Coordkit may have been given only their pools, and a pool
 * does not know its wrappers. Static, because a source is older than any coordinator. Thread-safe.
 */
public final class JoiningSources {
    private static final Set<JoiningSource> ALL = Collections.newSetFromMap(new WeakHashMap<>());

    private JoiningSources() {}

    public static DataSource create(String database, DataSource pool) {
        JoiningSource source = new JoiningDataSource(database, pool);
        synchronized (ALL) {
            ALL.add(source);
        }
        return source;
    }

    /** Returns the joining sources that are one database with this source. A router is asked for its present target. */
    public static Stream<JoiningSource> of(DataSource source) {
        return JoiningSource.behind(source)
                .map(Stream::of)
                .orElseGet(() -> all().filter(each -> each.pool().equals(JoiningSource.poolOf(source))));
    }

    public static Stream<JoiningSource> all() {
        synchronized (ALL) {
            return List.copyOf(ALL).stream();
        }
    }
}
