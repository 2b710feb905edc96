package io.coordkit.txn.outbox;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Lets the senders of one outbox deliver one suspect at a time. Healthy messages die together with one that kills its
 * process. A suspect is claimed only in its turn, so the others count no further {@link Deaths}.
 *
 * <p>A turn is limited, because a suspect may hang. It doubles with each further death, so that a slow message is at
 * last alone too. Thread-safe.
 */
final class SuspectTurn {
    static final Duration FIRST_TURN = Duration.ofSeconds(5);

    private @Nullable Stored holder;
    private long began;

    synchronized boolean isFree(long now) {
        return holder == null || now - began >= (FIRST_TURN.toNanos() << (holder.deaths() - Deaths.SUSPECT));
    }

    synchronized boolean tryBegin(Stored suspect, long now) {
        if (!isFree(now)) {
            return false;
        }
        holder = suspect;
        began = now;
        return true;
    }

    /** Does nothing unless it is the turn of this message. */
    synchronized void end(Stored suspect) {
        if (holder != null && holder.number() == suspect.number()) {
            holder = null;
        }
    }
}
