package io.coordkit.txn.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The batches that one sender has claimed. Stores their results, renews their leases, and decides how many messages the
 * sender may claim. That number grows while the destination is fast. If it is slow, the sender claims only what its
 * threads can start at once, and leaves the rest to other processes. Used only by the sender's thread.
 */
final class OpenBatches {
    private static final int MOST_MESSAGES = 2048;
    private static final long FAST = Duration.ofMillis(250).toNanos();

    /** After this many failures in a row, the destination counts as down. */
    private static final int OUTAGE = 64;

    private final SenderParts parts;
    private final Claims claims;
    private final Calls calls;
    private final Map<Key, Batch> open = new HashMap<>();

    /** Aborted batches whose call ignores its interrupt. Their keys wait, or one key could use up all threads. */
    private final Map<Key, Batch> stuck = new HashMap<>();

    private int messages;
    private int window;
    private int failuresInARow;

    OpenBatches(SenderParts parts, Calls calls) {
        this.parts = parts;
        this.claims = parts.claims();
        this.calls = calls;
        this.window = 2 * parts.concurrency();
    }

    /** The number of messages that the sender may claim now. */
    int room() {
        if (stuck.size() >= parts.concurrency() || !parts.isRunning()) {
            return 0;
        }
        return Math.min(window - messages - stuck.size(), isDown() ? OUTAGE : MOST_MESSAGES);
    }

    /** The greatest size of a batch, which leaves room for the other threads. */
    int perKey() {
        return isDown() ? 1 : window / parts.concurrency();
    }

    boolean isDown() {
        return failuresInARow >= OUTAGE;
    }

    /** Returns whether the key must wait for a batch. If so, the key counts as freed at the end of that batch. */
    boolean defers(Key key) {
        Batch batch = open.get(key);
        if (batch != null) {
            batch.hasFollowers = !key.isKeyless();
        }
        return batch != null || stuck.containsKey(key);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void add(Batch batch) {
        open.put(batch.key(), batch);
        messages += batch.messages.size();
    }

    /** Applies an action to all batches whose result is not stored yet. */
    void forEach(Consumer<Batch> action) {
        open.values().forEach(action);
    }

    /** Ends calls that take too long, gives back batches that find no thread, and renews the leases of the others. */
    void supervise(long now) {
        stuck.values().forEach(batch -> calls.reportStuck(batch, now));
        long renewal = parts.lease().toNanos() / 3;
        for (Batch batch : open.values()) {
            if (now - batch.claimed >= Math.min(Batch.TURN, renewal)) {
                batch.stop();
            }
            calls.limit(batch, now);
        }
        for (Batch batch : open.values()) {
            if (!batch.hasEnded()
                    && now - batch.leaseBegan() >= renewal
                    && claims.renew(batch.claim, Stored.numbers(batch.messages))) {
                batch.renewed(now);
            }
        }
    }

    /**
     * Stores the results of the batches that have ended. If the database fails, the next call stores them.
     *
     * @param freed gets the keys that may have further messages to deliver
     */
    void settle(Consumer<Key> freed) {
        stuck.values().removeIf(batch -> !batch.isCalling());
        Map<Long, List<Batch>> byClaim =
                open.values().stream().filter(Batch::hasEnded).collect(Collectors.groupingBy(batch -> batch.claim));
        byClaim.forEach((claim, batches) -> {
            store(claim, batches);
            for (Batch batch : batches) {
                remove(batch);
                if (batch.error().isEmpty()
                        && (batch.hasFollowers || !batch.untried().isEmpty())) {
                    freed.accept(batch.key());
                }
            }
        });
    }

    private record Fault(String error, int failures) {}

    /** The delivered messages are deleted last. Until then, their claim keeps other senders away from the key. */
    private void store(long claim, List<Batch> batches) {
        List<Stored> delivered = new ArrayList<>();
        List<Stored> untried = new ArrayList<>();
        Map<Fault, List<Long>> failed = new HashMap<>();
        for (Batch batch : batches) {
            delivered.addAll(batch.delivered());
            untried.addAll(batch.untried());
            batch.error().ifPresent(error -> {
                Stored message = batch.messages.get(batch.delivered().size());
                failed.computeIfAbsent(new Fault(error, message.failures() + 1), any -> new ArrayList<>())
                        .add(message.number());
            });
        }
        failed.forEach((fault, numbers) ->
                claims.fail(claim, numbers, fault.error(), parts.retry().after(fault.failures())));
        claims.release(claim, Stored.numbers(untried));
        claims.acknowledge(claim, Stored.numbers(delivered));
    }

    private void remove(Batch batch) {
        int size = batch.messages.size();
        open.remove(batch.key());
        messages -= size;
        if (batch.isCalling()) {
            stuck.put(batch.key(), batch);
        }
        int change = System.nanoTime() - batch.claimed < FAST ? size : -size;
        window = Math.max(parts.concurrency(), Math.min(MOST_MESSAGES, window + change));
        if (!batch.delivered().isEmpty()) {
            failuresInARow = 0;
        } else if (batch.error().isPresent() && !isDown()) {
            failuresInARow++;
        }
    }
}
