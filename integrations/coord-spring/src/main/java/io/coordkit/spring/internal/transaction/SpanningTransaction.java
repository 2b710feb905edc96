package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.Branches;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.jdbc.internal.runner.JoiningSources;
import io.coordkit.jdbc.internal.runner.PoolBranch;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of {@code @Transactional} or of Hibernate on joining sources. It finds its coordinator at the first
 * statement, because that may need beans which use transactions. Without a coordinator that knows the database, it can use one database, through
 * its pool. For one thread at a time, and it ends on the thread that has begun it.
 */
final class SpanningTransaction extends OwnTransaction {
    private final long began = System.nanoTime();
    private final Terms terms;
    private final TransactionScope scope;

    private @Nullable Branches branches;
    private @Nullable RuntimeException failedFlush;

    /**
     * @param coordinator empty for a transaction on one pool
     *
     * @param timeout null if the application has set none
     */
    record Terms(
            Supplier<Optional<TwoPhase>> coordinator,

            @Nullable Duration timeout,
            boolean isReadOnly) {
        static final Terms LOCAL = new Terms(Optional::empty, null, false);
    }

    /** Makes the new transaction that of this thread. */
    SpanningTransaction(String name, Terms terms) {
        super(name, Kind.MANAGED, new TransactionConnections());
        this.terms = terms;
        this.scope = TransactionScope.of(this);
    }

    @Override
    public boolean covers(JoiningSource source) {
        return true;
    }

    @Override
    public Connection branch(JoiningSource source) throws SQLException {
        if (branches == null) {
            Object call = terms.coordinator()
                    .get()
                    .map(coordinator -> coordinator.begin(UUID.randomUUID().toString()))
                    .orElse(null);
            branches = call instanceof Branches.Opener opener && opener.canUse(source.database())
                    ? opener.open(connections(), timeLeft(), terms.isReadOnly())
                    : new PoolBranch(connections(), terms.isReadOnly());
        }
        return branches.connection(source);
    }

    private @Nullable Duration timeLeft() {
        Duration timeout = terms.timeout();
        return timeout == null
                ? null
                : Duration.ofMillis(Math.max(
                        1, timeout.minusNanos(System.nanoTime() - began).toMillis()));
    }

    @Override
    public Optional<Connection> connection(DataSource source) {
        return JoiningSources.connection(this, source);
    }

    @Override
    public boolean isReadOnly() {
        return terms.isReadOnly();
    }

    /** Lets the sessions write their changes. A failure is left to {@link #commit}. */
    void flushQuietly() {
        try {
            flush();
        } catch (RuntimeException e) {
            failedFlush = e;
            fail(e);
        }
    }

    /**
     * Returns only after a commit.
     *
     * @throws OutcomeUnknownException if it may have committed. After any other exception, it has not
     */
    void commit() {
        try {
            flushQuietly();
            requireNoFailure();
            check();
        } catch (RuntimeException | Error e) {
            rollback();
            throw e;
        }
        scope.end(); // the statements of the coordinator are no part of it
        End end = End.ROLLED_BACK;
        try {
            if (branches != null) {
                branches.commit();
            }
            end = End.COMMITTED;
        } catch (OutcomeUnknownException e) {
            end = End.UNKNOWN;
            throw e;
        } finally {
            ended(end);
        }
    }

    private void requireNoFailure() {
        if (failedFlush != null) {
            throw failedFlush;
        }
        failure().ifPresent(cause -> {
            throw new TxnException("It was marked as rollback-only: " + cause.getMessage(), cause);
        });
    }

    /** Does nothing after the end. */
    void rollback() {
        if (!hasEnded()) {
            scope.end();
            try {
                if (branches != null) {
                    branches.rollback();
                }
            } finally {
                ended(End.ROLLED_BACK);
            }
        }
    }
}
