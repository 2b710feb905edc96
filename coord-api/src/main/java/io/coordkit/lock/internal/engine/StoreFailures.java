package io.coordkit.lock.internal.engine;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import org.jspecify.annotations.Nullable;

/**
 * The failed calls of one {@link LockRequest} since the store's last answer. The {@link LockDriver} synchronizes all
 * access.
 */
final class StoreFailures {
    private boolean everAnswered;
    private @Nullable Throwable last;
    private int count;

    /** Forgets all failures, because the store has answered. */
    void clear() {
        everAnswered = true;
        last = null;
        count = 0;
    }

    /** Notes that the store has answered another request, so that a missing first answer is no outage. */
    void storeAnswers() {
        everAnswered = true;
    }

    void add(Throwable failure) {
        last = Causes.unwrap(failure);
        count++;
    }

    /** Returns whether a retried call would fail again, because a setting is the reason. */
    boolean isPermanent() {
        return last instanceof ConfigurationException;
    }

    int count() {
        return count;
    }

    /** Returns the latest failure, or null if the store has answered since then. */
    @Nullable
    Throwable last() {
        return last;
    }

    /** Returns the error message for a caller whose wait has ended, or null if the store answers. */
    @Nullable
    String describe() {
        if (last instanceof ConfigurationException refusal) {
            return refusal.getMessage();
        }
        if (last != null) {
            String calls = count == 1
                    ? "a call to the lock store failed: "
                    : count + " calls to the lock store failed, last: ";
            return calls + LogText.brief(last);
        }
        return everAnswered ? null : "the lock store did not answer in time";
    }
}
