package io.coordkit.id.etcd;

import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the records of worker IDs in etcd. A second key for each worker ID shows that its owner is alive. This key
 * belongs to the owner's lease in etcd, so it is deleted when the owner stops renewing. Thread-safe.
 */
final class EtcdWorkers implements WorkerRecords {
    private static final String RECORDS = "ck/ids/w/";
    private static final String OWNERS = "ck/ids/l/";
    private static final char END_OF_TAG = '\0';
    private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
    private static final EtcdIdCalls FIRST_CALL = new EtcdIdCalls(MAX_PAUSE, Duration.ofSeconds(20));
    private static final WorkerGuarantees GUARANTEES = guaranteed();

    private final Map<String, Long> leases = new ConcurrentHashMap<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Client client;
    private final KeyPrefix prefix;
    private final Runnable onClose;
    private final Instant openedAt;
    private final long openedTicks;
    private final LongSupplier ticker;

    private EtcdWorkers(
            Client client, KeyPrefix prefix, Runnable onClose, InstantSource wallClock, LongSupplier ticker) {
        this.client = client;
        this.prefix = prefix;
        this.onClose = onClose;
        this.ticker = ticker;
        this.openedAt = wallClock.instant();
        this.openedTicks = ticker.getAsLong();
    }

    /** Creates an instance after etcd has answered a first call. */
    static EtcdWorkers over(
            Client client, KeyPrefix prefix, Runnable onClose, InstantSource wallClock, LongSupplier ticker) {
        EtcdWorkers records = new EtcdWorkers(client, prefix, onClose, wallClock, ticker);
        var _ = FIRST_CALL.await("first read", () -> client.getKVClient().get(records.key(RECORDS, "", "")));
        return records;
    }

    private static WorkerGuarantees guaranteed() {
        String kept = "as long as etcd keeps its data";
        return new WorkerGuarantees(
                "etcd",
                Map.of(
                        WorkerGuarantee.EXCLUSIVE, kept,
                        WorkerGuarantee.ZOMBIE_SAFE, kept,
                        WorkerGuarantee.RESTART_SAFE, kept));
    }

    @Override
    public WorkerGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Records readAll(String tag, Duration window) {
        GetOption all = GetOption.builder().isPrefix(true).build();
        return records(calls(window)
                .await(
                        "read",
                        () -> client.getKVClient()
                                .txn()
                                .Then(Op.get(key(RECORDS, tag, ""), all), Op.get(key(OWNERS, tag, ""), all))
                                .commit()));
    }

    @Override
    public Records read(String tag, int worker, Duration window) {
        String number = Integer.toString(worker);
        return records(calls(window)
                .await(
                        "read",
                        () -> client.getKVClient()
                                .txn()
                                .Then(
                                        Op.get(key(RECORDS, tag, number), GetOption.DEFAULT),
                                        Op.get(key(OWNERS, tag, number), GetOption.DEFAULT))
                                .commit()));
    }

    /** A renewal needs up to three calls, and several of them must fit into a window. */
    private static EtcdIdCalls calls(Duration window) {
        Duration tenth = window.dividedBy(10);
        return new EtcdIdCalls(tenth.compareTo(MAX_PAUSE) < 0 ? tenth : MAX_PAUSE, CALL_LIMIT);
    }

    private Records records(TxnResponse reply) {
        Set<Integer> taken = new HashSet<>();
        reply.getGetResponses().get(1).getKvs().forEach(owner -> taken.add(number(owner)));
        List<Entry> entries = reply.getGetResponses().get(0).getKvs().stream()
                .map(record -> entry(record, taken))
                .toList();
        Instant now = openedAt.plusNanos(ticker.getAsLong() - openedTicks).truncatedTo(ChronoUnit.MILLIS);
        return new Records(now, entries);
    }

    private static Entry entry(KeyValue stored, Set<Integer> taken) {
        String text = stored.getValue().toString(StandardCharsets.UTF_8);
        int blank = text.indexOf(' ');
        Instant until = Instant.ofEpochMilli(Long.parseLong(text.substring(blank + 1)));
        int worker = number(stored);
        return new Entry(worker, new WorkerRecord(text.substring(0, blank), until), taken.contains(worker), until);
    }

    private static int number(KeyValue stored) {
        String key = stored.getKey().toString(StandardCharsets.UTF_8);
        return Integer.parseInt(key.substring(key.indexOf(END_OF_TAG) + 1));
    }

    @Override
    public boolean replace(
            String tag,
            int worker,
            @Nullable WorkerRecord expected,
            WorkerRecord next,
            Instant readAt,
            Duration window) {
        String number = Integer.toString(worker);
        ByteSequence recordKey = key(RECORDS, tag, number);
        ByteSequence ownerKey = key(OWNERS, tag, number);
        Cmp unchanged = expected == null
                ? new Cmp(recordKey, Cmp.Op.EQUAL, CmpTarget.createRevision(0))
                : new Cmp(recordKey, Cmp.Op.EQUAL, CmpTarget.value(value(expected)));
        Op write = Op.put(recordKey, value(next), PutOption.DEFAULT);
        Op owner;
        if (next.owner().equals(WorkerRecord.NOBODY)) {
            owner = Op.delete(ownerKey, DeleteOption.DEFAULT);
        } else {
            PutOption underLease =
                    PutOption.builder().withLeaseId(lease(next.owner(), window)).build();
            owner = Op.put(ownerKey, ByteSequence.from(next.owner(), StandardCharsets.UTF_8), underLease);
        }
        boolean written;
        try {
            TxnResponse reply = calls(window)
                    .await(
                            "write",
                            () -> client.getKVClient()
                                    .txn()
                                    .If(unchanged)
                                    .Then(write, owner)
                                    .Else(Op.get(recordKey, GetOption.DEFAULT))
                                    .commit());
            written = reply.isSucceeded() || contains(reply, value(next));
        } catch (EtcdFailures.LeaseGone gone) { // this process was paused for longer than the lease
            leases.remove(next.owner());
            return false;
        }
        if (next.owner().equals(WorkerRecord.NOBODY) && expected != null) {
            revokeLease(expected.owner());
        } else if (!written && (expected == null || !expected.owner().equals(next.owner()))) {
            revokeLease(next.owner());
        }
        return written;
    }

    /** Whether the record has this value already, because the same call was sent twice. */
    private static boolean contains(TxnResponse reply, ByteSequence value) {
        return reply.getGetResponses().get(0).getKvs().stream()
                .anyMatch(found -> found.getValue().equals(value));
    }

    /**
     * Returns the lease of an owner, extended to one window from now. Creates a new lease if the old one has expired.
     */
    private long lease(String owner, Duration window) {
        Long known = leases.get(owner);
        if (known != null) {
            try {
                // If the lease does not exist, etcd answers with 0 remaining seconds.
                if (calls(window)
                                .await(
                                        "keep-alive",
                                        () -> client.getLeaseClient().keepAliveOnce(known))
                                .getTTL()
                        > 0) {
                    return known;
                }
            } catch (EtcdFailures.LeaseGone gone) {
                leases.remove(owner);
            }
        }
        long seconds = window.plusSeconds(1).minusNanos(1).toSeconds();
        long granted = calls(window)
                .await("lease request", () -> client.getLeaseClient().grant(seconds))
                .getID();
        leases.put(owner, granted);
        return granted;
    }

    /**
     * Revokes the owner's lease in etcd, which no key uses any more. If this call fails, the lease expires by itself.
     */
    private void revokeLease(String owner) {
        Long lease = leases.remove(owner);
        if (lease != null) {
            var _ = EtcdCalls.send(() -> client.getLeaseClient().revoke(lease));
        }
    }

    private ByteSequence key(String kind, String tag, String number) {
        return ByteSequence.from(prefix.path(kind) + tag + END_OF_TAG + number, StandardCharsets.UTF_8);
    }

    private static ByteSequence value(WorkerRecord record) {
        return ByteSequence.from(record.owner() + " " + record.reservedUntil().toEpochMilli(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.run();
        }
    }
}
