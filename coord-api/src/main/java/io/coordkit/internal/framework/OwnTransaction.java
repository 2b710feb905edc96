package io.coordkit.internal.framework;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction that Coordkit has begun for the application's code. Its owner calls {@link #check} before the commit, and
 * {@link #ended} afterwards.
 */
public abstract class OwnTransaction implements ThreadTransaction {
    private static final Logger log = LoggerFactory.getLogger(OwnTransaction.class);

    private final String name;
    private final Kind kind;
    private final TransactionConnections connections;
    private final Queue<Runnable> flushes = new ArrayDeque<>(0);
    private final Queue<Consumer<End>> listeners = new ArrayDeque<>(0);
    private final List<Runnable> checks = new ArrayList<>(0);
    private final List<Runnable> actions = new ArrayList<>(0);
    private final List<Runnable> releases = new ArrayList<>(0);
    private final List<Consumer<End>> callbacks = new ArrayList<>(0);
    private volatile @Nullable End end;

    /** The code that runs in a transaction. */
    public enum Kind {
        /** A step, local work, {@code once} or {@code inTransaction}. The thread's earlier transactions pause. */
        STEP,
        /** The body of a two-phase commit. Its code can still write in the thread's earlier transactions. */
        BODY,
        /** The work of an XA participant. It is a body whose commit comes later, on another thread. */
        PARTICIPANT,
        /** A transaction that a framework has asked for, as for {@code @Transactional}. Locks and TCC ask that framework. */
        MANAGED
    }

    /** What sessions and callbacks learn about the writes of a transaction. */
    public enum End {
        COMMITTED,
        ROLLED_BACK,
        UNKNOWN
    }

    protected OwnTransaction(String name, Kind kind, TransactionConnections connections) {
        this.name = name;
        this.kind = kind;
        this.connections = connections;
    }

    /** Its name in messages. */
    public final String name() {
        return name;
    }

    public final Kind kind() {
        return kind;
    }

    public final boolean isBody() {
        return kind == Kind.BODY || kind == Kind.PARTICIPANT;
    }

    public final TransactionConnections connections() {
        return connections;
    }

    /** Whether the source's database takes part in this transaction. */
    public abstract boolean covers(JoiningSource source);

    /** Returns this transaction's connection in the database of a source that it {@link #covers}. May begin a branch. */
    public abstract Connection branch(JoiningSource source) throws SQLException;

    /** Whether the data source leads to a database in which this transaction can have a branch. May ask the servers. */
    public boolean hasDatabaseOf(DataSource source) {
        return false;
    }

    /** Returns why it can only roll back. */
    public Optional<Throwable> failure() {
        return connections.failure();
    }

    @Override
    public void fail(Throwable cause) {
        connections.fail(cause);
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public boolean owns(Connection connection) {
        return connections.contains(connection)
                || JoiningSource.transactionOf(connection).filter(this::equals).isPresent();
    }

    @Override
    public final void rollBack(String reason, @Nullable Throwable cause) {
        fail(new IllegalStateException(reason, cause));
    }

    @Override
    public final Optional<String> pendingRollback() {
        return failure().map(Throwable::getMessage);
    }

    @Override
    public final void beforeCommit(Runnable check) {
        checks.add(check);
    }

    /** Such an action only wakes others, who then read the database. So it may also follow a rollback. */
    @Override
    public void afterCommit(Runnable action) {
        actions.add(action);
    }

    @Override
    public final void afterEnd(Runnable action) {
        actions.add(action);
    }

    @Override
    public final void atLast(Runnable release) {
        releases.add(release);
    }

    /** Adds a session of JPA. It writes its changes before all checks, and learns of the end before all callbacks. */
    public final void addSession(Runnable flush, Consumer<End> listener) {
        flushes.add(flush);
        listeners.add(listener);
    }

    public final boolean hasSessions() {
        return !listeners.isEmpty();
    }

    /** Adds a callback of the application. It runs before the locks are released. If it throws, that is only logged. */
    public final void addCallback(Consumer<End> callback) {
        callbacks.add(callback);
    }

    /** Lets each session write its changes, once. A flush may add further sessions, and begin further branches. */
    public final void flush() {
        while (!flushes.isEmpty() && failure().isEmpty()) {
            flushes.remove().run();
        }
    }

    /** Throws if the transaction must not commit. Call this inside its scope. */
    public final void check() {
        flush();
        checks.forEach(Runnable::run);
    }

    public final boolean hasEnded() {
        return end != null;
    }

    public final boolean isCommitted() {
        return end == End.COMMITTED;
    }

    /** Tells only the sessions of the end. The first call counts. */
    public final void completed(End result) {
        if (end == null) {
            end = result;
            while (!listeners.isEmpty()) {
                tell(listeners.remove(), result);
            }
        }
    }

    /** Call this after the commit or rollback, outside of this transaction's scope. */
    public final void ended(End result) {
        try {
            completed(result);
            actions.forEach(Runnable::run);
            callbacks.forEach(callback -> tell(callback, result));
        } finally {
            release();
        }
    }

    private void tell(Consumer<End> listener, End result) {
        try {
            listener.accept(result);
        } catch (Exception e) { // Kotlin and Lombok also throw undeclared exceptions
            log.warn("Transaction '{}': a callback has failed after its end. That changes nothing", name, e);
        }
    }

    private void release() {
        Optional<ThreadTransaction> outer =
                isBody() && !releases.isEmpty() ? ThreadTransaction.writing() : Optional.empty();
        if (outer.isPresent()) {
            checks.forEach(outer.get()::beforeCommit);
            releases.forEach(outer.get()::atLast);
        } else {
            releases.forEach(Runnable::run);
        }
    }
}
