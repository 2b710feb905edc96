package io.coordkit.txn.outbox;

import io.coordkit.jdbc.internal.background.CrashSuspects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes through the messages of a destination, in the order of their keys. It reads a page, claims the oldest messages
 * of each key in it, and continues after the page's last key. So a key costs at most one page, however long its backlog
 * is. Each pass starts anew, and so finds messages that were committed late.
 *
 * <p>A scan claims for one kind of {@link AttemptKind}, and pauses while that kind has no room. So all keys get their
 * turn. Used only by the sender's thread, except for {@link #isBehindBlockedKeys}.
 */
final class MessageScan {
    private static final int MIN_PAGE_SIZE = 8;
    private static final int MAX_PAGE_SIZE = 256;

    /** Younger messages are left to another pass. Otherwise, a pass through ascending keys might never end. */
    private static final long NEWEST_MILLIS = 1_000;

    private static final long WHILE_DOWN = Duration.ofMillis(100).toNanos();
    private static final long MAX_WASTE = Duration.ofMillis(20).toNanos();
    private static final long MAX_REST = Duration.ofSeconds(1).toNanos();
    private static final int REST_FACTOR = 4;

    private final AttemptKind kind;
    private final ScanPages pages;
    private final MessageClaims claims;
    private final CrashSuspects turn;
    private final OpenBatches open;
    private final Consumer<MessageKey> later;
    private final Consumer<StoredMessage> others;

    /** Where the next page begins. Null between two passes. */
    private @Nullable MessageKey from;

    /** The last key that this pass must read. */
    private MessageKey until = MessageKey.LAST;

    /** The keys that the next pass must read. Null if none were requested. */
    private @Nullable Range requested;

    /** The keys of this pass. Null if it reads all keys. */
    private @Nullable NavigableSet<MessageKey> chosen;

    private long newest;
    private int size = MAX_PAGE_SIZE;

    /** The number of keys that the last page could not claim, if this pass reads all keys. */
    private int passed;

    /** The same for all pages of this pass. */
    private int passedInAll;

    private volatile boolean isBehindBlockedKeys;

    /** The time for full pages without a message to claim, since the last rest. */
    private long wasted;

    private long restUntil = System.nanoTime();
    private long lastClaim = restUntil;

    private record Range(MessageKey first, MessageKey last) {}

    /**
     * @param later gets the keys that another pass must visit
     * @param others gets the messages that are due, but not for this scan
     */
    MessageScan(
            String destination,
            AttemptKind kind,
            SenderParts parts,
            OpenBatches open,
            Consumer<MessageKey> later,
            Consumer<StoredMessage> others) {
        this.kind = kind;
        this.pages = new ScanPages(destination, kind, parts.claims(), open);
        this.claims = parts.claims();
        this.turn = parts.suspects();
        this.others = others;
        this.open = open;
        this.later = later;
    }

    /** Begins a pass through this key and all later ones. */
    void beginAt(MessageKey first) {
        from = first;
        chosen = null;
        newest = Long.MAX_VALUE;
        passedInAll = 0;
    }

    /** Begins a pass that reads only the pages of these keys. */
    void beginFor(NavigableSet<MessageKey> keys) {
        beginAt(MessageKey.FIRST);
        chosen = keys;
        continueAt(MessageKey.FIRST);
    }

    /** Lets the next pass include this key. That pass begins by itself. */
    void request(MessageKey key) {
        requested = requested == null
                ? new Range(key, key)
                : new Range(MessageKey.min(requested.first(), key), MessageKey.max(requested.last(), key));
    }

    /** Goes back to a key whose batch has found no thread, so that the key does not lose its turn. */
    void returnTo(MessageKey key) {
        from = MessageKey.min(from, key);
        until = MessageKey.max(until, key);
    }

    private void continueAt(MessageKey first) {
        from = first.compareTo(until) <= 0 ? first : null;
        if (chosen != null) {
            from = chosen.ceiling(first);
            while (from != null && open.defers(from)) {
                from = chosen.higher(from);
            }
        }
    }

    boolean isRunning() {
        return from != null || requested != null;
    }

    /** Whether the latest pass could not claim more keys than the largest page holds. */
    boolean isBehindBlockedKeys() {
        return isBehindBlockedKeys;
    }

    boolean hasRoom() {
        return open.room(kind) > 0;
    }

    /** The nanoseconds until the next page. Neither blocked keys nor a destination that is down keep the database busy. */
    long rest(long now) {
        return Math.max(0, Math.max(restUntil - now, open.isDown() ? lastClaim + WHILE_DOWN - now : 0));
    }

    /** Releases messages that a failed {@link #next} has left claimed. */
    void giveBack() {
        pages.giveBack();
    }

    /** Reads the next page, and returns what it could claim. After a failure, the same page is read again. */
    List<MessageBatch> next() {
        giveBack();
        long began = System.nanoTime();
        if (from == null && requested != null) {
            beginAt(requested.first());
            until = requested.last();
            requested = null;
        }
        int room = from == null ? 0 : open.room(kind);
        if (from == null || room <= 0 || rest(began) > 0) {
            return List.of();
        }
        // Few sizes keep the number of prepared statements small.
        int limit = Integer.highestOneBit(Math.max(MIN_PAGE_SIZE, Math.min(size, 2 * room + 4 * passed)));
        ScanPages.Page read = pages.read(from, limit, room, newest);
        List<StoredMessage> page = read.messages();
        boolean isFull = page.size() == limit;
        Map<MessageKey, List<StoredMessage>> byKey = page.stream()
                .collect(Collectors.groupingBy(StoredMessage::key, LinkedHashMap::new, Collectors.toList()));
        List<List<StoredMessage>> due = new ArrayList<>();
        MessageKey last = from;
        int visited = 0;
        int taken = 0;
        for (List<StoredMessage> ofKey : byKey.values()) {
            if (taken == room) {
                break;
            }
            StoredMessage first = ofKey.get(0);
            newest = Math.min(newest, first.readMillis() + NEWEST_MILLIS);
            List<StoredMessage> oldest = read.offered().contains(first.number())
                    ? List.of()
                    : due(ofKey, Math.min(room - taken, open.perKey()));
            if (!oldest.isEmpty()) {
                due.add(oldest);
                taken += oldest.size();
            } else if (read.batches().containsKey(first.key())) {
                lastClaim = began;
                taken++;
            }
            last = first.key();
            visited++;
        }
        List<MessageBatch> batches = new ArrayList<>(read.batches().values());
        batches.addAll(due.isEmpty() ? List.of() : claimAll(due));
        pages.used();
        for (MessageBatch batch : batches) {
            MessageKey key = batch.key();
            boolean isCut =
                    batch.messages.size() < byKey.getOrDefault(key, page).size();
            batch.hasFollowers = !key.isKeyless() && (isCut || (isFull && key.equals(last)));
        }
        passed = chosen == null ? visited - due.size() - read.batches().size() : 0;
        if (isFull) {
            // Blocked keys with long backlogs are passed with small pages, and those with short ones with large pages.
            size = Math.min(MAX_PAGE_SIZE, Math.max(limit / 2, 2 * taken + 4 * passed));
        }
        if (isFull && taken == 0 && chosen == null) {
            waste(began);
        }
        if (isFull || visited < byKey.size()) {
            continueAt(last.next());
        } else {
            from = null;
        }
        passedInAll += passed;
        isBehindBlockedKeys = passedInAll > MAX_PAGE_SIZE || (isBehindBlockedKeys && from != null);
        return batches;
    }

    private void waste(long began) {
        long now = System.nanoTime();
        wasted += now - began;
        if (wasted >= MAX_WASTE) {
            restUntil = now + Math.min(MAX_REST, REST_FACTOR * wasted);
            wasted = 0;
        }
    }

    private List<StoredMessage> due(List<StoredMessage> ofKey, int most) {
        StoredMessage oldest = ofKey.get(0);
        if (open.defers(oldest.key())) {
            return List.of();
        }
        // A time after the query's own means a rollback of the database's clock.
        if (oldest.createdMillis() > newest && oldest.createdMillis() <= oldest.readMillis()) {
            later.accept(oldest.key());
            return List.of();
        }
        if (!oldest.isDue()) {
            return List.of();
        }
        if (oldest.attempt() != kind || oldest.deaths() >= CrashSuspects.MAX_DEATHS) {
            others.accept(oldest);
            return List.of();
        }
        // After a death, each message is acknowledged before the next one of its key can cause another death.
        return oldest.deaths() > 0
                ? List.of(oldest)
                : ofKey.stream()
                        .limit(most)
                        .takeWhile(message -> message.isDue() && message.deaths() == 0)
                        .toList();
    }

    private List<MessageBatch> claimAll(List<List<StoredMessage>> due) {
        if (kind == AttemptKind.SUSPECT) {
            return claimSuspect(due.get(0).get(0));
        }
        List<MessageBatch> batches = new ArrayList<>();
        due.stream()
                .collect(Collectors.groupingBy(ofKey -> ofKey.get(0).deaths()))
                .forEach((deaths, alike) -> batches.addAll(claim(deaths, alike)));
        return batches;
    }

    private List<MessageBatch> claimSuspect(StoredMessage suspect) {
        List<MessageBatch> batches = List.of();
        try {
            if (turn.admit(suspect.id(), suspect.deaths())) {
                batches = claim(suspect.deaths(), List.of(List.of(suspect)));
            } else {
                request(suspect.key());
            }
            return batches;
        } finally {
            if (batches.isEmpty()) {
                turn.leave(suspect.id());
            }
        }
    }

    private List<MessageBatch> claim(int deaths, List<List<StoredMessage>> due) {
        long claim = DeliveryCrashes.newClaim(deaths);
        lastClaim = System.nanoTime();
        Set<Long> won = claims.claim(
                claim,
                due.stream().flatMap(List::stream).map(StoredMessage::number).toList());
        List<MessageBatch> batches = new ArrayList<>();
        for (List<StoredMessage> ofKey : due) {
            List<StoredMessage> own = ofKey.stream()
                    .takeWhile(message -> won.remove(message.number()))
                    .toList();
            if (!own.isEmpty()) {
                batches.add(new MessageBatch(claim, lastClaim, own));
            }
            if (ofKey.stream().anyMatch(message -> won.contains(message.number()))) {
                later.accept(ofKey.get(0).key());
            }
        }
        // What is left follows a message that another sender has won.
        claims.release(claim, List.copyOf(won));
        return batches;
    }
}
