package io.coordkit.console.internal.section;

import io.coordkit.Coordkit;
import java.util.List;

/**
 * The components of a running application, such as lock clients and coordinators: those of a Coordkit instance, or
 * Spring's beans.
 */
public interface LiveParts {
    /** Returns the components of this type; empty if none is configured. */
    <T> List<T> all(Class<T> type);

    /** Returns the components of the Coordkit instance that are open at the time of each call. */
    static LiveParts of(Coordkit kit) {
        return new LiveParts() {
            @Override
            public <T> List<T> all(Class<T> type) {
                return kit.openParts().stream()
                        .filter(type::isInstance)
                        .map(type::cast)
                        .toList();
            }
        };
    }
}
