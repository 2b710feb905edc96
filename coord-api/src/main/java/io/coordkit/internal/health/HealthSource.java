package io.coordkit.internal.health;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A component, or its view for operators, that knows why it cannot work. Thread-safe. */
public interface HealthSource {

    /**
     * Returns what keeps this component from working now. Each text names the component, and says what to do. Asks no
     * store.
     *
     * <p>A problem must end without a call from the application, because an instance that is not ready gets no
     * requests.
     */
    List<String> problems();

    /** Whether the current {@link #problems} end by themselves when the component's store is back. */
    default boolean recoversWithStore() {
        return false;
    }

    /** Returns the problems of an object. One that is no health source has none. */
    static List<String> problemsOf(@Nullable Object part) {
        return part instanceof HealthSource source ? source.problems() : List.of();
    }
}
