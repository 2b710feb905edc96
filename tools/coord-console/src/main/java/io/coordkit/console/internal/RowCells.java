package io.coordkit.console.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Collects the values of a row or a detail in order, and leaves out the empty ones. Not thread-safe. */
final class RowCells {
    private final Map<String, Object> values = new LinkedHashMap<>();

    RowCells put(String name, Object value) {
        if (!value.equals("")) {
            values.put(name, value);
        }
        return this;
    }

    RowCells putIfPresent(String name, Optional<?> value) {
        return value.map(present -> put(name, present)).orElse(this);
    }

    Map<String, Object> toMap() {
        return values;
    }
}
