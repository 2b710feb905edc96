package io.coordkit.jdbc.internal;

import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PoolReserve;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** Joins the {@link SpareConnections} for the parts that a kit opens later. Stateless. */
public final class KitSpares implements PoolReserve {
    @Override
    public Runnable keep(DataSource source, PartContext context) {
        ConnectionBorrower client = new ConnectionBorrower(source, context);
        List<SpareConnections.Share> kept = new ArrayList<>();
        client.threads()
                .call("coordkit-open", () -> KnownPool.started(source, context.poolSize()))
                .ifPresent(pool -> {
                    SpareConnections.join(client, pool, SqlExecutor.Use.STATEMENTS)
                            .ifPresent(kept::add);
                    // On a smaller pool, only parts that run the application's code take this one.
                    if (SpareConnections.mostOf(pool.size()) >= SqlExecutor.Use.values().length) {
                        SpareConnections.join(client, pool, SqlExecutor.Use.USER_CODE)
                                .ifPresent(kept::add);
                    }
                });
        return () -> kept.forEach(share -> share.release().run());
    }
}
