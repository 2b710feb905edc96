package io.coordkit.internal.framework;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A transaction that Coordkit has begun for the application's code. Its owner calls {@link #check} and {@link #ended}. */
public abstract class OwnTransaction implements ThreadTransaction {
    private final String name;
    private final Kind kind;
    private final List<Runnable> checks = new ArrayList<>(0);
    private final List<Runnable> actions = new ArrayList<>(0);
    private final List<Runnable> releases = new ArrayList<>(0);

    /** The code that runs in a transaction. */
    public enum Kind {
        /** A step, local work, {@code once} or {@code inTransaction}. The thread's earlier transactions pause. */
        STEP,
        /** The body of a two-phase commit. Its code can still write in the thread's earlier transactions. */
        BODY,
        /** The work of an XA participant. It is a body whose commit comes later, on another thread. */
        PARTICIPANT
    }

    protected OwnTransaction(String name, Kind kind) {
        this.name = name;
        this.kind = kind;
    }

    /** Its name in messages. */
    public final String name() {
        return name;
    }

    public final Kind kind() {
        return kind;
    }

    public final boolean isBody() {
        return kind != Kind.STEP;
    }

    /** Whether the source's database takes part in this transaction. */
    public abstract boolean covers(JoiningSource source);

    /** Returns a new handle to this transaction's connection in the source's database. */
    public abstract Connection handle(JoiningSource source, boolean isAutoCommit);

    @Override
    public final boolean isReadOnly() {
        return false;
    }

    @Override
    public final void rollBack(String reason, @Nullable Throwable cause) {
        fail(new IllegalStateException(reason, cause));
    }

    @Override
    public final void beforeCommit(Runnable check) {
        checks.add(check);
    }

    @Override
    public final void afterEnd(Runnable action) {
        actions.add(action);
    }

    @Override
    public final void atLast(Runnable release) {
        releases.add(release);
    }

    /** Throws if the transaction must not commit. */
    public final void check() {
        checks.forEach(Runnable::run);
    }

    /** Call this after the commit or rollback, outside of this transaction's scope. */
    public final void ended() {
        try {
            actions.forEach(Runnable::run);
        } finally {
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
}
