package io.coordkit.internal;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.config.Settings;
import org.jspecify.annotations.Nullable;

/**
 * A start that only checks the settings, for {@code coordctl doctor}. It runs {@link Coordkit#open} itself, so the two
 * cannot disagree. Stores are opened as for a {@link ReadOnlyOpening}, and their tables may be missing.
 *
 * <p>The provider of each part must call {@link #end} after it has read its settings, and before it writes anything.
 */
public final class DryRun {
    private static final ThreadLocal<@Nullable Boolean> IS_ON = new ThreadLocal<>();

    private DryRun() {}

    /**
     * Checks the settings of one part.
     *
     * @throws io.coordkit.ConfigurationException as the start would
     */
    public static void of(CoordkitConfig part) {
        IS_ON.set(true);
        try {
            Coordkit.open(part).close();
        } catch (Passed e) {
            // The part has closed what it had opened.
        } finally {
            IS_ON.remove();
        }
    }

    /** Whether this thread is in {@link #of}. */
    public static boolean isOn() {
        return IS_ON.get() != null;
    }

    /** Does nothing in a real start. Otherwise, refuses unknown settings, and leaves the start by an exception. */
    public static void end(Settings part) {
        if (isOn()) {
            part.refuseUnread();
            throw new Passed();
        }
    }

    private static final class Passed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
