package io.coordkit.jdbc.internal.search;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.choice.Choice;
import io.coordkit.jdbc.internal.choice.ConnectionRule;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.choice.Facts;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the choices of {@link ConnectionRule} for one transaction of the application's code, until one succeeds. It
 * decides nothing itself. Not thread-safe.
 */
public final class ConnectionSearch {
    private final SqlExecutor executor;
    private final Facts ofCall;

    /** Null unless this is local work on the caller's thread. */
    private final @Nullable CallerConnections caller;

    private Facts found = Facts.NONE;
    private @Nullable Choice latest;

    public ConnectionSearch(SqlExecutor executor, Facts ofCall, @Nullable CallerConnections caller) {
        this.executor = executor;
        this.ofCall = ofCall;
        this.caller = caller;
    }

    /** Runs the transaction on a connection that Coordkit borrows. */
    public void onLentConnection(SqlExecutor.Work<Boolean> transaction) throws SQLException {
        executor.once(
                this::open,
                session -> latest == Choice.CALLER_SCOPED_OR_JOINED
                        ? WrapperTransaction.undoIfItFails(session, transaction)
                        : transaction.run(session));
    }

    private SqlSession open() throws SQLException {
        found = Facts.NONE;
        Optional<SqlSession> session = Optional.empty();
        while (session.isEmpty()) {
            Choice choice = next();
            session = switch (choice) {
                case POOL_DIRECTLY, POOL_BY_OTHER_THREAD, RESERVED_FIRST, CALLER_SCOPED_OR_JOINED ->
                    Optional.of(executor.open(choice));
                case CALLER_SCOPED -> orFind(caller().openUnlessInTransaction(), Fact.MAYBE_IN_TRANSACTION);
                case CALLER_SCOPED_UNLESS_SHARED -> orFind(caller().openUnlessShared(), Fact.CONNECTION_SHARED);
                case REFUSAL -> throw caller().refusal();
                default -> throw unexpected(choice);
            };
        }
        return session.get();
    }

    /**
     * Runs the transaction for a manager that borrows its own connection. Each call returns whether it has committed.
     *
     * @param withoutManager returns false if the code needs its manager
     */
    public void forManager(Statements.Call<Boolean> withManager, Statements.Call<Boolean> withoutManager)
            throws SQLException {
        found = Facts.NONE.and(Fact.MANAGER_BORROWS);
        boolean isCommitted = false;
        while (!isCommitted) {
            Choice choice = next();
            isCommitted = switch (choice) {
                case MANAGER -> caller == null ? withManager.run() : caller.runManager(withManager);
                case MANAGER_UNLESS_IN_TRANSACTION ->
                    orFind(!caller().isInTransactionOfWrapper(), Fact.CONNECTION_SHARED)
                            && caller().runManager(withManager);
                case WITHOUT_MANAGER -> orFind(withoutManager.run(), Fact.CODE_NEEDS_MANAGER);
                case REFUSAL -> throw caller().refusal();
                default -> throw unexpected(choice);
            };
        }
    }

    /** The load may have changed since the last choice, so it is read again. */
    private Choice next() {
        latest = ConnectionRule.choose(executor.facts().and(ofCall).and(found));
        return latest;
    }

    private <T> Optional<T> orFind(Optional<T> result, Fact otherwise) {
        return orFind(result.isPresent(), otherwise) ? result : Optional.empty();
    }

    private boolean orFind(boolean hasSucceeded, Fact otherwise) {
        if (!Objects.requireNonNull(latest).findings().contains(otherwise)) { // the search might never end
            throw unexpected(latest);
        }
        found = found.and(otherwise, !hasSucceeded);
        return hasSucceeded;
    }

    private CallerConnections caller() {
        return Objects.requireNonNull(caller, "This choice is only for own writes");
    }

    private IllegalStateException unexpected(Choice choice) {
        return new IllegalStateException("The choice " + choice + " cannot be carried out for " + ofCall.and(found));
    }
}
