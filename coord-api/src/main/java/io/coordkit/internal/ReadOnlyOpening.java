package io.coordkit.internal;

import io.coordkit.config.Settings;
import java.util.Map;

/**
 * Marks the settings with which an operator's tool opens a store. Opening and reading then create nothing, and need no
 * right to write. The checks of the store's safety are skipped too. So what was opened must never be used to acquire
 * locks, worker numbers or ranges of ids.
 */
public final class ReadOnlyOpening {
    /** No setting of users has such a key, and no misspelt key is similar to it. */
    private static final String KEY = "(opened by an operator's tool)";

    private ReadOnlyOpening() {}

    /** Returns the same settings with the mark. {@link Settings#below} drops it. */
    public static Settings mark(Settings settings) {
        return settings.withDefaults(Map.of(KEY, "true"));
    }

    /** Whether the settings have the mark, or are read for a {@link DryRun}. */
    public static boolean isOn(Settings settings) {
        return DryRun.isOn() || settings.text(KEY).isPresent();
    }
}
