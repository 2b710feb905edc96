package io.coordkit.lock;

import java.time.Duration;

/**
 * A permit of a distributed semaphore ({@link CountingSemaphore}). Like a {@link Hold}, it is renewed by the watchdog
 * and can be lost. It has no fencing token: several permits are held at the same time, and a resource cannot tell which
 * holder is the older one.
 *
 * <p>Thread-safe. Any thread may use and close it.
 */
public final class Permit implements AutoCloseable {
    private final String name;
    private final Hold slot;

    Permit(String name, Hold slot) {
        this.name = name;
        this.slot = slot;
    }

    /** Returns the name of the semaphore. */
    public String name() {
        return name;
    }

    /**
     * Returns how long the permit is certainly still held, even if no renewal succeeds from now on. Zero if it is lost
     * or closed.
     */
    public Duration remaining() {
        return slot.remaining();
    }

    /** Returns whether the permit is held, without a call to the store. */
    public boolean isHeld() {
        return slot.isHeld();
    }

    /**
     * Checks that the permit is still held, without a call to the store.
     *
     * @throws LockLostException if it was lost; the message names the semaphore and the number of the permit
     * @throws IllegalStateException if this permit is closed
     */
    public void check() {
        slot.check();
    }

    /**
     * Runs {@code action} once when the permit is lost, on the client's callback executor. If it is already lost, the
     * action runs at once. It never runs if the permit was closed before the loss.
     */
    public void onLost(Runnable action) {
        slot.onLost(action);
    }

    /**
     * Releases the permit. This method does not wait for the store's answer, never throws an exception, and is
     * idempotent.
     */
    @Override
    public void close() {
        slot.close();
    }

    /** Releases the permit, and waits until the store has acknowledged this; see {@link Hold#closeAndWait}. */
    public void closeAndWait(Duration wait) throws InterruptedException {
        slot.closeAndWait(wait);
    }

    @Override
    public String toString() {
        return "Permit[" + slot.name() + (isHeld() ? "]" : ", not held]");
    }
}
