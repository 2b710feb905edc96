package io.coordkit.txn.outbox;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the pages of one {@link MessageScan}. Senders that read the same page would all try to claim its first messages,
 * and only one would win. So where the database can, new messages without keys are claimed by the statement that reads
 * the page. It passes those that another sender is claiming. The page still has all other messages, for the scan to
 * claim or to pass on. Used only by the sender's thread.
 */
final class ScanPages {
    /** Less than the time after which a sender gives up a statement, and releases its claim. */
    private static final long LATEST_ARRIVAL_MILLIS = 2_000;

    private final String destination;
    private final MessageClaims claims;
    private final OpenBatches open;
    private final boolean mayTake;

    /** Messages without keys sort last. Pages before them are read by the cheaper statement that claims nothing. */
    private boolean expectsKeyless = true;

    /** The claim of the last page, until its batches have reached the sender. */
    private @Nullable Claim unused;

    /** The database's time in the last answer that had one, and when that answer was requested. Zero at first. */
    private long readMillis;

    private long readNanos;

    private record Claim(long number, MessageKey from) {}

    /**
     * @param offered the numbers of the messages that the statement could take. The scan must not claim them
     * @param batches what the statement has claimed
     */
    record Page(List<StoredMessage> messages, Set<Long> offered, Map<MessageKey, MessageBatch> batches) {}

    ScanPages(String destination, AttemptKind kind, MessageClaims claims, OpenBatches open) {
        this.destination = destination;
        this.claims = claims;
        this.open = open;
        this.mayTake = kind == AttemptKind.FIRST;
    }

    /**
     * Reads a page. Call {@link #used} when its batches are sure to be delivered, and {@link #giveBack} otherwise.
     *
     * @param room the most messages to claim
     * @param newest messages that were created later are not claimed
     */
    Page read(MessageKey from, int limit, int room, long newest) {
        long began = System.nanoTime();
        Page page = mayTake && expectsKeyless && claims.canTake()
                ? take(from, limit, room, newest)
                : new Page(claims.page(destination, from, limit), Set.of(), Map.of());
        List<StoredMessage> messages = page.messages();
        if (!messages.isEmpty()) {
            expectsKeyless = messages.get(messages.size() - 1).key().isKeyless();
            readMillis = messages.get(0).readMillis();
            readNanos = began;
        }
        return page;
    }

    private Page take(MessageKey from, int limit, int room, long newest) {
        long claim = DeliveryCrashes.newClaim(0);
        long sent = System.nanoTime();
        if (readMillis == 0) {
            readMillis = claims.now();
            readNanos = sent;
        }
        List<MessageClaims.Read> rows = claims.take(claim, destination, from, limit, room, newest, () -> {
            unused = new Claim(claim, from);
            return readMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readNanos) + LATEST_ARRIVAL_MILLIS;
        });
        Set<Long> offered = new HashSet<>();
        Set<Long> surplus = new HashSet<>();
        Map<MessageKey, MessageBatch> batches = new LinkedHashMap<>();
        for (MessageClaims.Read row : rows) {
            StoredMessage message = row.message();
            if (row.isOffered()) {
                offered.add(message.number());
            }
            if (row.isTaken() && open.defers(message.key())) {
                surplus.add(message.number()); // an earlier call for this message still runs
            } else if (row.isTaken()) {
                batches.put(message.key(), new MessageBatch(claim, sent, List.of(message)));
            }
        }
        claims.release(claim, List.copyOf(surplus));
        return new Page(rows.stream().map(MessageClaims.Read::message).toList(), offered, batches);
    }

    void used() {
        unused = null;
    }

    /**
     * Releases what the last page may have claimed, unless it was {@link #used}. After a lost answer, these messages would
     * otherwise wait for their lease, which would count as a death of this process.
     */
    void giveBack() {
        if (unused != null) {
            claims.releaseTaken(unused.number(), destination, unused.from());
            unused = null;
        }
    }
}
