package io.coordkit.console.internal.section;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Collects the values of a row or a detail in order, and leaves out the empty ones. Not thread-safe. */
public final class RowCells {
    private final Map<String, Object> values = new LinkedHashMap<>();

    public RowCells put(String name, Object value) {
        if (!value.equals("")) {
            values.put(name, value);
        }
        return this;
    }

    public RowCells putIfPresent(String name, Optional<?> value) {
        return value.map(present -> put(name, present)).orElse(this);
    }

    public Map<String, Object> toMap() {
        return values;
    }
}
