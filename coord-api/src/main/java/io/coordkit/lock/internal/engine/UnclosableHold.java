package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import java.time.Duration;

/**
 * The hold that a {@link JdkLock} shows to its thread. Closing does nothing. Otherwise a try-with-resources in an inner
 * method would release the lock on which the outer methods rely.
 */
record UnclosableHold(Hold hold) implements Hold {
    @Override
    public String name() {
        return hold.name();
    }

    @Override
    public long token() {
        return hold.token();
    }

    @Override
    public Duration remaining() {
        return hold.remaining();
    }

    @Override
    public boolean isHeld() {
        return hold.isHeld();
    }

    @Override
    public void check() {
        hold.check();
    }

    @Override
    public Hold reenter() {
        return hold.reenter();
    }

    @Override
    public void onLost(Runnable action) {
        hold.onLost(action);
    }

    @Override
    public void extend(Duration atMost) throws InterruptedException {
        hold.extend(atMost);
    }

    @Override
    public void extend(Duration atLeast, Duration atMost) throws InterruptedException {
        hold.extend(atLeast, atMost);
    }

    @Override
    public void closeAndWait(Duration wait) {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return hold.toString();
    }
}
