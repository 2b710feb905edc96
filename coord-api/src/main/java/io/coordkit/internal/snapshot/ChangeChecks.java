package io.coordkit.internal.snapshot;

import io.coordkit.lock.internal.engine.LocksInUse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@link ChangeCheck}s of one transaction. Not thread-safe. */
final class ChangeChecks {
    static final Runnable NOTHING = () -> {};

    private static final ScopedValue<Boolean> RUNNING = ScopedValue.newInstance();
    private static final Pattern CHANGE =
            Pattern.compile("\\b(?<!FOR\\s)(?:UPDATE|DELETE|REPLACE|MERGE)\\b", Pattern.CASE_INSENSITIVE);

    private final Set<ChangeCheck> checks = new LinkedHashSet<>();

    /** Whether this thread's statements come from a check. */
    static boolean areRunning() {
        return RUNNING.isBound();
    }

    void add(ChangeCheck check) {
        checks.add(check);
    }

    void clear() {
        checks.clear();
    }

    /**
     * Returns what must run after the statement.
     *
     * @param sql null for a batch of several texts
     */
    Runnable before(@Nullable String sql) {
        if (checks.isEmpty()
                || areRunning()
                || !LocksInUse.any()
                || (sql != null && !CHANGE.matcher(sql).find())) {
            return NOTHING;
        }
        ScopedValue.Carrier running = ScopedValue.where(RUNNING, true);
        List<Runnable> later = running.call(() ->
                List.copyOf(checks).stream().map(ChangeCheck::beforeChange).toList());
        return () -> running.run(() -> later.forEach(Runnable::run));
    }
}
