package io.coordkit.testkit.lock;

import io.coordkit.lock.spi.LockBackend;

/**
 * A lock store that only one test uses. The test may stop, restart and suspend it.
 */
public interface OwnStore extends AutoCloseable {

    /** Opens a new backend on this store, as another process would. */
    LockBackend open();

    /** The address of this store, as error messages must contain it, for example {@code 127.0.0.1:40123}. */
    String address();

    /** Kills the store, as {@code kill -9} does. */
    void stop();

    /**
     * Restarts the store at the same address, and returns when it accepts requests. The store must still have its data,
     * unless the backend promises {@link io.coordkit.lock.LockGuarantee#FENCED_AFTER_DATA_LOSS}.
     */
    void start();

    /** Suspends the store, as SIGSTOP does. Its connections stay open, but it does not answer. */
    void pause();

    /** Resumes the store after {@link #pause}. */
    void resume();

    /** Ends the store for good, whether it runs or not. */
    @Override
    void close();
}
