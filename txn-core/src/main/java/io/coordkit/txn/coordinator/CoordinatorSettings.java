package io.coordkit.txn.coordinator;

import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.observe.CoordObserver;
import java.util.Deque;

/**
 * Internal: the released name of {@code BuilderSettings}, which does the work and describes it.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class CoordinatorSettings {
    private CoordinatorSettings() {}

    public static <B extends CoordinatorBuilder<B>> void apply(
            B builder, String prefix, Settings settings, CoordObserver observer, Deque<Runnable> opened) {
        BuilderSettings.apply(builder, prefix, settings, observer, opened);
    }

    public static void closeAll(Deque<Runnable> opened) {
        PartProvider.closeAll(opened);
    }
}
