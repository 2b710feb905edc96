package io.coordkit.internal.framework;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

/**
 * The frameworks that may have a transaction on a thread. Static, because a lock client or a coordinator does not know the
 * application's data sources. Thread-safe.
 */
public final class Frameworks {
    public static final ApplicationFramework ON_CLASS_PATH = ApplicationFramework.onClassPath();

    /** Those that a data source brings. Each is forgotten with its data source. */
    private static final List<WeakReference<ApplicationFramework>> BROUGHT = new CopyOnWriteArrayList<>();

    private Frameworks() {}

    /** Makes the transactions of a data source's framework known to all components. */
    public static void add(ApplicationFramework framework) {
        BROUGHT.removeIf(each -> each.refersTo(null));
        BROUGHT.add(new WeakReference<>(framework));
    }

    /** Returns the framework that manages the transactions on a data source. */
    public static ApplicationFramework of(DataSource source) {
        return JoiningSource.poolOf(source) instanceof ApplicationFramework.Source given
                ? given.framework()
                : ON_CLASS_PATH;
    }

    /** Runs code apart from this thread's transactions, if it has any. */
    public static <T> T outside(Callable<T> code) throws Exception {
        Deque<Runnable> resume = new ArrayDeque<>();
        try {
            resume.push(TransactionScope.ofCoordkit()::end);
            resume.push(ON_CLASS_PATH.hideTransaction());
            for (WeakReference<ApplicationFramework> each : BROUGHT) {
                ApplicationFramework framework = each.get();
                if (framework != null) {
                    resume.push(framework.hideTransaction());
                }
            }
            return code.call();
        } finally {
            resume.forEach(Runnable::run);
        }
    }

    /** Returns the transaction that any framework has on this thread. */
    public static Optional<ThreadTransaction> transaction() {
        Optional<ThreadTransaction> found = ON_CLASS_PATH.transaction();
        for (WeakReference<ApplicationFramework> each : BROUGHT) {
            ApplicationFramework framework = each.get();
            if (found.isEmpty() && framework != null) {
                found = framework.transaction();
            }
        }
        return found;
    }
}
