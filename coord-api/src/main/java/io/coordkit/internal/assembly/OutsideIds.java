package io.coordkit.internal.assembly;

import io.coordkit.config.Settings;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.observe.CoordObserver;
import java.util.Deque;
import java.util.function.Supplier;

/** The bridge to an ID provider from outside Coordkit. It knows only the public interface, which opens in one step. */
record OutsideIds(IdGeneratorProvider provider, String tag) implements PartProvider<IdGenerator> {
    @Override
    public Supplier<IdGenerator> prepare(
            Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
        return () -> {
            IdGenerator ids = provider.begin(tag, settings, observer);
            opened.push(() -> PartOpener.close(ids));
            settings.refuseUnread();
            return ids;
        };
    }
}
