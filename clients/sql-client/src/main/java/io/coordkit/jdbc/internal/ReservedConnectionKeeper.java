package io.coordkit.jdbc.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PoolReserve;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.pool.KnownPool;
import io.coordkit.jdbc.internal.pool.ReservedConnections;
import io.coordkit.jdbc.internal.pool.UnseenJta;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;

/** Joins the {@link ReservedConnections} for the components that a Coordkit instance opens later. Stateless. */
public final class ReservedConnectionKeeper implements PoolReserve {
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    /**
     * Continues in the background if the database is slow, because a Coordkit instance without declared components
     * starts without it.
     */
    @Override
    public Runnable keep(DataSource source, PartContext context) {
        ConnectionBorrower client = new ConnectionBorrower(source, context);
        CompletableFuture<List<ReservedConnections.Share>> kept = CompletableFuture.supplyAsync(
                () -> join(client, context), task -> client.threads().start("coordkit-open", task));
        try {
            Uninterruptibly.get(kept, MAX_WAIT);
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof ConfigurationException rejection) {
                throw rejection;
            }
            LoggerFactory.getLogger(ReservedConnectionKeeper.class)
                    .debug("The kit starts without spare connections", e);
        }
        return () -> {
            var _ = kept.thenAccept(shares -> shares.forEach(share -> client.releaseWhilePaused(share.release())));
        };
    }

    private static List<ReservedConnections.Share> join(ConnectionBorrower client, PartContext context) {
        List<ReservedConnections.Share> kept = new ArrayList<>();
        KnownPool.started(JoiningSource.poolOf(client.source()), context.poolSize())
                .ifPresent(pool -> {
                    if (client.lacksJtaManager(pool)) {
                        throw UnseenJta.refusal();
                    }
                    client.joinReserved(pool, ConnectionUse.STATEMENTS).ifPresent(kept::add);
                    // On a smaller pool, only components that run the application's code take this one. JTA cannot use
                    // it.
                    if (client.framework().isEmpty()
                            && ReservedConnections.mostOf(pool.size()) >= ConnectionUse.values().length) {
                        client.joinReserved(pool, ConnectionUse.USER_CODE).ifPresent(kept::add);
                    }
                    if (pool.joinsJta()) {
                        readSearchPath(client, context);
                    }
                });
        return kept;
    }

    /**
     * Quarkus leaves the schemas of tenants on such a pool's connections, so the first use of a component would be too
     * late.
     */
    private static void readSearchPath(ConnectionBorrower client, PartContext context) {
        try {
            new SqlExecutor(client, "The database", ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE)
                    .once(session -> context.searchPath(client.source(), session));
        } catch (SQLException | RuntimeException e) { // the first component that needs the database reports this
            LoggerFactory.getLogger(ReservedConnectionKeeper.class)
                    .debug("The kit starts without knowing its schema", e);
        }
    }
}
