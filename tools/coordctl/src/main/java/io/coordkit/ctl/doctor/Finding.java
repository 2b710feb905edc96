package io.coordkit.ctl.doctor;

import java.util.List;
import java.util.Locale;

/**
 * The result of one check. It contains no secrets.
 *
 * @param parts the components of the application to which it applies, such as {@code locks} and {@code ids.order}
 * @param remedy empty if the level is {@code OK}
 * @param isUnanswered whether the problem is that the store does not answer
 */
public record Finding(
        Level level, String store, List<String> parts, String check, String text, String remedy, boolean isUnanswered) {
    /** How serious a finding is. */
    public enum Level {
        /** The application does not start, or cannot keep its promises. */
        PROBLEM,
        /** It works, but a crash or a failover can do harm. */
        WARNING,
        /** The store did not tell. */
        UNCHECKED,
        OK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Finding of(List<String> others) {
        return new Finding(level, store, others, check, text, remedy, isUnanswered);
    }
}
