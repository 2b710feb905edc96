package io.coordkit.txn.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The batches that one sender has claimed. Stores their results, renews their leases, and decides how many messages the
 * sender may claim. That number grows while the destination is fast. If it is slow, the sender claims only what its
 * threads can start at once, and leaves the rest to other processes. A destination that acknowledges later needs no
 * thread while it waits, so it always gets the greatest number. Some of its keys may get no answer, as with an offline
 * partition. Each of these keeps only one message, and they get a second room of that size. Used only by the sender's
 * thread.
 */
final class OpenBatches {
    private static final int MAX_MESSAGES = 2048;
    private static final long FAST = Duration.ofMillis(250).toNanos();

    /** A batch has only one message in flight. Small batches leave room for many keys. */
    private static final int PER_ASYNC_KEY = 16;

    /** A key moves to the second room after this time without an answer. */
    private static final Duration OVERDUE = Duration.ofSeconds(3);

    /** After this many failures in a row, the destination counts as down. Those just after a success do not count. */
    private static final int OUTAGE = 64;

    private final SenderParts parts;
    private final MessageClaims claims;
    private final DestinationCalls calls;
    private final Map<MessageKey, MessageBatch> open = new HashMap<>();

    /** Aborted batches whose call ignores its interrupt. Their keys wait, or one key could use up all threads. */
    private final Map<MessageKey, MessageBatch> stuck = new HashMap<>();

    /** What was split off from batches that wait for an answer, by claim. */
    private final Map<Long, List<MessageBatch>> splitOff = new HashMap<>();

    private final Map<AttemptKind, Load> loads = new EnumMap<>(AttemptKind.class);
    private final int threads;
    private final int leastWindow;

    /** Whether a call has outlasted its turn. */
    private boolean hasSlowCall;

    private int window;
    private int failuresInARow;
    private long lastSuccess = System.nanoTime() - MessageBatch.TURN;

    /** The open batches of one kind, and their messages. */
    private static final class Load {
        int batches;
        int messages;
        int overdue;
    }

    OpenBatches(SenderParts parts, DestinationCalls calls) {
        this.parts = parts;
        this.claims = parts.claims();
        this.calls = calls;
        this.threads = calls.concurrency.usual();
        this.leastWindow = calls.freesThreads() ? MAX_MESSAGES : threads;
        this.window = Math.min(MAX_MESSAGES, 2 * leastWindow);
    }

    /** The number of messages that the sender may claim now for such attempts. */
    int room(AttemptKind kind) {
        if (!parts.isRunning()) {
            return 0;
        }
        if (kind == AttemptKind.SUSPECT) {
            return calls.waiting(kind) == 0 && parts.suspects().isFree() ? 1 : 0;
        }
        if (kind == AttemptKind.REPEAT && calls.concurrency.most() <= 2 && !calls.freesThreads()) {
            return 1 - calls.unfinished(kind); // so few threads have no reserve for first attempts
        }
        // Stuck calls count too, and batches that were given back but are still in the queue for a thread.
        int ended = Math.max(0, calls.unfinished(kind) - load(kind).batches);
        int room = window - load(kind).messages - ended + Math.min(load(kind).overdue, MAX_MESSAGES);
        if (hasSlowCall && calls.concurrency.most() > threads) {
            room = Math.max(room, threads - calls.waiting(kind)); // the pool grows only while batches wait
        }
        return Math.min(room, isDown() ? OUTAGE : MAX_MESSAGES);
    }

    private Load load(AttemptKind kind) {
        return loads.computeIfAbsent(kind, any -> new Load());
    }

    /** The greatest size of a batch, which leaves room for the other threads. */
    int perKey() {
        if (isDown()) {
            return 1;
        }
        return calls.freesThreads() ? PER_ASYNC_KEY : window / threads;
    }

    boolean isDown() {
        return failuresInARow >= OUTAGE;
    }

    /** Returns whether the key must wait for a batch. If so, the key counts as freed at the end of that batch. */
    boolean defers(MessageKey key) {
        MessageBatch batch = open.get(key);
        if (batch != null) {
            batch.hasFollowers = !key.isKeyless();
        }
        return batch != null || stuck.containsKey(key);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void add(MessageBatch batch) {
        open.put(batch.key(), batch);
        load(batch.attempt()).batches++;
        load(batch.attempt()).messages += batch.messages.size();
    }

    /** Applies an action to all batches whose result is not stored yet. */
    void forEach(Consumer<MessageBatch> action) {
        open.values().forEach(action);
    }

    /** Ends calls that take too long, gives back batches that find no thread, and renews the leases of the others. */
    void supervise(long now) {
        stuck.values().forEach(batch -> calls.reportStuck(batch, now));
        hasSlowCall = !stuck.isEmpty();
        loads.values().forEach(load -> load.overdue = 0);
        long renewal = parts.lease().toNanos() / 3;
        for (MessageBatch batch : open.values()) {
            if (now - batch.claimed >= Math.min(MessageBatch.TURN, renewal)) {
                batch.stop();
                hasSlowCall |= batch.isCalling();
                if (calls.freesThreads()) {
                    makeRoom(batch, now);
                }
            }
            calls.limit(batch, now);
        }
        open.values().stream()
                .filter(batch -> !batch.hasEnded() && now - batch.leaseBegan() >= renewal)
                .collect(Collectors.groupingBy(batch -> batch.claim))
                .forEach((claim, batches) -> renew(claim, batches, now));
    }

    private void makeRoom(MessageBatch batch, long now) {
        Load load = load(batch.attempt());
        batch.splitOff().ifPresent(rest -> {
            splitOff.computeIfAbsent(batch.claim, any -> new ArrayList<>()).add(rest);
            load.messages -= rest.messages.size();
        });
        if (batch.hasCalledFor(now, OVERDUE)) {
            load.overdue++;
        }
    }

    /** If a part of the claim is lost, the rest is still renewed. These batches are stopped, and begin no further call. */
    private void renew(long claim, List<MessageBatch> batches, long now) {
        claims.renew(
                claim,
                StoredMessage.numbers(batches.stream()
                        .flatMap(batch -> batch.messages.stream())
                        .toList()));
        batches.forEach(batch -> batch.renewed(now));
    }

    /**
     * Stores the results of the batches that have ended. If the database fails, the next call stores them.
     *
     * @param freed gets the batches whose keys may have further messages to deliver
     */
    void settle(Consumer<MessageBatch> freed) {
        splitOff.forEach(this::store);
        splitOff.clear();
        stuck.values().removeIf(batch -> !batch.isCalling());
        Map<Long, List<MessageBatch>> byClaim = open.values().stream()
                .filter(MessageBatch::hasEnded)
                .collect(Collectors.groupingBy(batch -> batch.claim));
        byClaim.forEach((claim, batches) -> {
            store(claim, batches);
            for (MessageBatch batch : batches) {
                remove(batch);
                if (batch.error().isEmpty()
                        && (batch.hasFollowers || !batch.untried().isEmpty())) {
                    freed.accept(batch);
                }
            }
        });
    }

    private record Fault(String error, int failures) {}

    /** The delivered messages are deleted last. Until then, their claim keeps other senders away from the key. */
    private void store(long claim, List<MessageBatch> batches) {
        List<StoredMessage> delivered = new ArrayList<>();
        List<StoredMessage> untried = new ArrayList<>();
        Map<Fault, List<Long>> failed = new HashMap<>();
        for (MessageBatch batch : batches) {
            delivered.addAll(batch.delivered());
            untried.addAll(batch.untried());
            batch.error().ifPresent(error -> {
                StoredMessage message = batch.messages.get(batch.delivered().size());
                failed.computeIfAbsent(new Fault(error, message.failures() + 1), any -> new ArrayList<>())
                        .add(message.number());
            });
        }
        failed.forEach((fault, numbers) ->
                claims.fail(claim, numbers, fault.error(), parts.retry().after(fault.failures())));
        claims.release(claim, StoredMessage.numbers(untried));
        claims.acknowledge(claim, StoredMessage.numbers(delivered));
    }

    private void remove(MessageBatch batch) {
        int size = batch.messages.size();
        open.remove(batch.key());
        load(batch.attempt()).batches--;
        load(batch.attempt()).messages -= size;
        if (batch.attempt() == AttemptKind.SUSPECT) {
            parts.suspects().leave(batch.messages.get(0).id());
        }
        if (batch.isCalling()) {
            stuck.put(batch.key(), batch);
        }
        int change = System.nanoTime() - batch.claimed < FAST ? size : -size;
        window = Math.max(leastWindow, Math.min(MAX_MESSAGES, window + change));
        if (!batch.delivered().isEmpty()) {
            failuresInARow = 0;
            lastSuccess = System.nanoTime();
        } else if (batch.error().isPresent() && !isDown() && System.nanoTime() - lastSuccess >= MessageBatch.TURN) {
            failuresInARow++;
        }
    }
}
