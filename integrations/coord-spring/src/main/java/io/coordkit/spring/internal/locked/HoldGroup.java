package io.coordkit.spring.internal.locked;

import io.coordkit.lock.Hold;
import io.coordkit.lock.MultiHold;
import io.coordkit.lock.internal.AwaitedRelease;
import io.coordkit.lock.internal.engine.HoldMarks;
import io.coordkit.spring.Locked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The holds of a {@link Locked} call for a collection, as one hold that is lost with the first of them. The method itself only
 * sees the {@link MultiHold}. Thread-safe.
 */
final class HoldGroup implements Hold, AwaitedRelease, HoldMarks.Group {
    private final List<Hold> parts;
    private final MultiHold all;

    /** @param parts in the order of their names; may be empty */
    HoldGroup(List<Hold> parts) {
        this.parts = List.copyOf(parts);
        this.all = MultiHold.of(parts);
    }

    /** Returns one hold for each lock of a call, in the order of {@link LockedCall#keys}. */
    static List<Hold> partsOf(Hold hold) {
        return hold instanceof HoldGroup group ? group.parts : List.of(hold);
    }

    @Override
    public List<Hold> parts() {
        return parts;
    }

    MultiHold asMultiHold() {
        return all;
    }

    @Override
    public String name() {
        return String.join(", ", all.names());
    }

    @Override
    public long token() {
        throw new UnsupportedOperationException("Each of the locks " + all.names() + " has its own token");
    }

    @Override
    public Duration remaining() {
        return all.remaining();
    }

    @Override
    public boolean isHeld() {
        return all.isHeld();
    }

    @Override
    public void check() {
        all.check();
    }

    @Override
    public Hold reenter() {
        List<Hold> entered = new ArrayList<>();
        try {
            parts.forEach(part -> entered.add(part.reenter()));
        } catch (RuntimeException e) {
            entered.forEach(Hold::close);
            throw e;
        }
        return new HoldGroup(entered);
    }

    @Override
    public void onLost(Runnable action) {
        all.onLost(action);
    }

    @Override
    public void extend(Duration atMost) {
        throw hasNoLease();
    }

    @Override
    public void extend(Duration atLeast, Duration atMost) {
        throw hasNoLease();
    }

    private UnsupportedOperationException hasNoLease() {
        return new UnsupportedOperationException("The locks " + all.names() + " have no common lease");
    }

    @Override
    public void closeAndWait(Duration wait) throws InterruptedException {
        all.closeAndWait(wait);
    }

    @Override
    public void releaseWithin(Duration wait) {
        AwaitedRelease.releaseAll(parts, wait);
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        close();
        return CompletableFuture.allOf(
                parts.stream().map(AwaitedRelease::releaseAsync).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public boolean isStoreStalled() {
        return parts.stream().anyMatch(AwaitedRelease::isStoreStalled);
    }

    @Override
    public void close() {
        all.close();
    }
}
