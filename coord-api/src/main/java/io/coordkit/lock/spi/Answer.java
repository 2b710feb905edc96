package io.coordkit.lock.spi;

import java.time.Duration;

/**
 * A lock store's answer to a request for a lock. It is {@link Answer.Granted} if this client now has the lock, and
 * {@link Answer.Pending} if the client must wait. {@link Candidacy#request()} sends the request; a {@code Candidacy}
 * represents one lock request in the store.
 */
public sealed interface Answer {

    /**
     * This client has the lock now.
     *
     * @param grant a number greater than all earlier grants of this name, and less than 2<sup>53</sup>. It becomes the
     *     upper part of the fencing token. The lowest ten bits of the token count how often callers in one client have
     *     handed the lock over to each other. For readers, see {@link ReadWriteBackend}
     * @param validFor how long the store keeps the lock, counted from the call of {@code request}
     */
    record Granted(long grant, Duration validFor) implements Answer {
        public Granted {
            if (grant <= 0 || grant >= 1L << 53) {
                throw new IllegalArgumentException("grant must be between 1 and 2^53 - 1, was " + grant);
            }
        }
    }

    /**
     * Another client has the lock. When the lock may be free, the backend runs the {@code wake} action of this request,
     * and the client calls {@link Candidacy#request()} again.
     *
     * @param retryAfter the maximum time to wait for that action. After this time, the client repeats the call anyway,
     *     because a notification from the store can be lost
     */
    record Pending(Duration retryAfter) implements Answer {}
}
