package io.coordkit.console.internal.section;

import io.coordkit.Coordkit;
import java.util.List;

/** The parts of a running application, such as lock clients and coordinators: those of a kit, or Spring's beans. */
public interface LiveParts {
    /** Returns the parts of this type; empty if none is configured. */
    <T> List<T> all(Class<T> type);

    /** Returns the parts of the kit that are open at the time of each call. */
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
