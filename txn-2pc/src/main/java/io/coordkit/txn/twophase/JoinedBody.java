package io.coordkit.txn.twophase;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoinScope;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.jdbc.internal.runner.JoinedConnections;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import java.sql.Connection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lets the data sources of {@link XaDatabase#joining} take part in one run of a body. Only for the body's thread. */
final class JoinedBody implements JoinScope.Transaction {
    private final XaTransaction tx;
    private final Map<String, JoinedConnections> joined = new HashMap<>();

    /** Null until the first handle is lent. */
    private @Nullable ApplicationFramework framework;

    private JoinedBody(XaTransaction tx) {
        this.tx = tx;
    }

    /** Runs the body, and returns its value. */
    static <T> T call(TwoPhaseBody<T> body, XaTransaction tx) {
        JoinedBody running = new JoinedBody(tx);
        JoinScope scope = JoinScope.of(running);
        boolean hasReturned = false;
        try {
            T value = BodyFailures.call(body, tx);
            hasReturned = true;
            return value;
        } finally {
            try {
                if (running.framework != null) {
                    running.framework.releaseHandles(hasReturned);
                }
            } finally {
                scope.end();
            }
        }
    }

    @Override
    public String name() {
        return tx.gid();
    }

    @Override
    public boolean isBody() {
        return true;
    }

    @Override
    public boolean covers(JoiningSource source) {
        return tx.hasDatabase(source.database());
    }

    @Override
    public Connection handle(JoiningSource source, boolean isAutoCommit) {
        framework = source.framework();
        return joined.computeIfAbsent(
                        source.database(),
                        name -> new JoinedConnections(tx.connection(name), tx.gid(), cause -> tx.fail(name, cause)))
                .handle(isAutoCommit);
    }
}
