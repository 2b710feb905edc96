package io.coordkit.jdbc.internal.timeout;

import java.time.Duration;

/**
 * How long one of Coordkit's statements may take. Shortly before this time is over, the statement is ended on the
 * server. When it is over, the connection stops waiting for the answer. In both cases the result is unknown.
 *
 * @param isFirm whether the time also applies if the data source sets a longer one. A shorter one always applies
 */
public record StatementTimeouts(Duration answer, boolean isFirm) {
    /** For work without a deadline of its own. */
    public static final StatementTimeouts MINUTE = unlessSet(Duration.ofMinutes(1));

    /** Follows the message about a statement of the application that has reached its limit. */
    public static final String ADVICE =
            "The limit is the pool's socketTimeout, or else one minute or the statement's longer query"
                    + " timeout. Look for locked rows, or raise the limit";

    /** A limit that applies only if the data source sets none. */
    public static StatementTimeouts unlessSet(Duration answer) {
        return new StatementTimeouts(answer, false);
    }

    /** A limit that the data source can only shorten. */
    public static StatementTimeouts atMost(Duration answer) {
        return new StatementTimeouts(answer, true);
    }

    /** Returns the limit in milliseconds, given that of the data source, which is 0 if there is none. */
    public int millis(int ofSource) {
        int own = Math.toIntExact(answer.toMillis());
        return ofSource == 0 || (isFirm && own < ofSource) ? own : ofSource;
    }
}
