package io.coordkit.internal.assembly;

import io.coordkit.config.Settings;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.observe.CoordObserver;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;

/**
 * Opens a component in two steps, so that a mistake in another component is found before this one disturbs a running
 * process.
 */
@FunctionalInterface
public interface PartProvider<T extends AutoCloseable> {
    /**
     * Reads all settings, and opens clients. Takes no lease and no name, and runs none of the application's code. For a
     * {@linkplain PartContext#isCheck check}, it writes nothing, and the result is never called.
     *
     * @param opened gets a task for each opened object, which closes it. The started component runs them when it closes
     * @return starts the component
     */
    Supplier<? extends T> prepare(
            Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened);

    /** An {@link IdGeneratorProvider} that opens in two steps. */
    interface OfIds {
        PartProvider<IdGenerator> forTag(String tag);
    }

    /** Does both steps, for a component that the application opens by itself. */
    static <T extends AutoCloseable> T open(PartProvider<T> provider, Settings settings, CoordObserver observer) {
        Deque<Runnable> opened = new ConcurrentLinkedDeque<>();
        return orClose(
                opened,
                () -> provider.prepare(settings, PartContext.alone(), observer, opened)
                        .get());
    }

    /** Runs a step of the opening. If it fails in any way, closes what is open. */
    static <T> T orClose(Deque<Runnable> opened, Supplier<T> step) {
        try {
            return step.get();
        } catch (Throwable e) {
            closeAll(opened);
            throw e;
        }
    }

    /** Closes the last opened object first, and empties the list. */
    static void closeAll(Deque<Runnable> opened) {
        for (Runnable close = opened.poll(); close != null; close = opened.poll()) {
            PartOpener.close(close::run);
        }
    }
}
