package io.coordkit.txn.coordinator;

import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.observe.CoordObserver;
import java.util.Deque;

/**
 * Internal: reads the settings that all kinds of transaction coordinators have.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code BuilderSettings}.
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
