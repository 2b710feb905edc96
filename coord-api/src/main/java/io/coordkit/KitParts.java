package io.coordkit;

import io.coordkit.id.IdGenerator;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Where a {@link Coordkit} finds its parts. Thread-safe. */
interface KitParts {

    /** Returns the part with this interface, such as {@code Tcc}. Null if the kit has none. */
    <T> @Nullable T part(Class<T> type);

    /** Null if the kit has no generator for the tag. */
    @Nullable
    IdGenerator ids(String tag);

    /** Returns the parts that are open now, and opens no further one. */
    List<Object> open();

    OptionalInt port();

    void close();
}
