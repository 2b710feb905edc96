package io.coordkit.compatibility;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import javax.sql.DataSource;

/**
 * One kind of work that is stopped, is settled, or has counts of failures and deaths. Subclasses use only the public API
 * of release 4. Stored data contains their names and texts, so do not change those.
 */
abstract class Incidents implements AutoCloseable {
    static final int DEATHS = 5;

    /** The first of these calls is stopped. The second has only its count, so the next process must stop it. */
    static final List<String> DEADLY = List.of("deadly", "counted");

    final Effects effects;
    final Stalls stalls;
    private volatile String hanging = "";

    Incidents(DataSource database, Stalls stalls) {
        this.effects = new Effects(database);
        this.stalls = stalls;
    }

    /** Leaves threads behind, so the program must exit. */
    static void leaveAll(DataSource database) throws Exception {
        List<BiFunction<DataSource, Stalls, Incidents>> kinds =
                List.of(SagaIncidents::new, BranchIncidents::new, MessageIncidents::new);
        for (var kind : kinds) {
            for (String id : DEADLY) {
                for (int attempt = 1; attempt <= DEATHS; attempt++) {
                    dieDuring(id, attempt, database, kind);
                }
            }
            try (Incidents last = kind.apply(database, Stalls.ON)) {
                last.leave();
            }
        }
    }

    /** To the database, a process has died when it has lost its connections and opens no new ones. */
    private static void dieDuring(
            String id, int attempt, DataSource database, BiFunction<DataSource, Stalls, Incidents> kind)
            throws Exception {
        Set<Connection> connections = ConcurrentHashMap.newKeySet();
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection lent = super.getConnection();
                connections.add(lent.unwrap(Connection.class));
                return lent;
            }
        }) {
            pool.setDataSource(database);
            pool.setMinimumIdle(1);
            Incidents dying = kind.apply(pool, Stalls.ON);
            dying.beginDeadlyCall(id, attempt);
            Patiently.await("attempt " + attempt + " of " + id, Backlog.MAX_WAIT, () -> dying.hanging.equals(id));
        }
        for (Connection connection : connections) {
            connection.close(); // H2 ignores the abort by the pool
        }
    }

    final void hangIfDeadly(String id) {
        if (stalls.at(DEADLY.contains(id))) {
            hanging = id;
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    /** Begins a call that reaches {@link #hangIfDeadly}. The first attempt is 1. */
    abstract void beginDeadlyCall(String id, int attempt) throws Exception;

    /** Lets other calls fail, and acts as their operator. Needs {@link Stalls#ON}. */
    abstract void leave() throws Exception;

    /** Finishes all stored work, and checks the effects. Needs {@link Stalls#OFF}. */
    abstract void finish() throws Exception;

    @Override
    public abstract void close();
}
