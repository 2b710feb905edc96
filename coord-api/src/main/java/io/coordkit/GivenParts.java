package io.coordkit;

import io.coordkit.id.IdGenerator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a kit from a builder or from settings. They are all open before the kit exists.
 *
 * @param parts by their interface
 * @param own what the kit closes, the last opened object first
 */
record GivenParts(Map<Class<?>, Object> parts, Map<String, IdGenerator> generators, Deque<AutoCloseable> own)
        implements KitParts {

    @Override
    public <T> @Nullable T part(Class<T> type) {
        return type.cast(parts.get(type));
    }

    @Override
    public @Nullable IdGenerator ids(String tag) {
        return generators.get(tag);
    }

    @Override
    public List<Object> open() {
        return Stream.concat(parts.values().stream(), generators.values().stream())
                .toList();
    }

    @Override
    public OptionalInt port() {
        return OptionalInt.empty();
    }

    @Override
    public void close() {
        PartOpener.closeAll(own);
    }
}
