package io.coordkit.id;

/**
 * A distributed ID generator, which issues positive 64-bit IDs. The documentation of each implementation says under
 * which conditions its IDs are unique.
 *
 * <p>Thread-safe.
 */
public interface IdGenerator extends AutoCloseable {

    /** The name of this sequence of IDs, for example {@code order}. */
    String tag();

    /**
     * Returns the next ID.
     *
     * @throws IdUnavailableException if the generator still cannot issue a unique ID after a limited wait
     */
    long next();

    /**
     * Fills the whole array with new IDs in ascending order.
     *
     * @throws IdUnavailableException as {@link #next()}. IDs that were already written to the array are not issued
     *     again
     */
    default void fill(long[] ids) {
        for (int i = 0; i < ids.length; i++) {
            ids[i] = next();
        }
    }

    /**
     * Waits until the first ID can be issued. Only generators that {@link IdGeneratorProvider#begin} has opened need
     * this call.
     *
     * @throws IdUnavailableException if the wait takes too long; the generator is then closed
     */
    default void awaitReady() {}

    /** Closes the generator and everything that it opened itself. Idempotent. A closed generator issues no IDs. */
    @Override
    void close();
}
