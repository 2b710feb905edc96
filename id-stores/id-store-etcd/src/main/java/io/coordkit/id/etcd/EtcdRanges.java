package io.coordkit.id.etcd;

import io.coordkit.BackendUnreachableException;
import io.coordkit.CoordException.Kind;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdTags;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.CounterSource;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.logging.LogText;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Allocates ranges of IDs. For each tag, one key in etcd holds the last allocated ID. The client reads this key, then
 * writes the new last ID in a transaction. The transaction changes nothing if the key has changed since it was read. So
 * a late or duplicate transaction is safe. At worst, a range stays unused. Thread-safe.
 */
final class EtcdRanges implements RangeAllocator, CounterSource {
    private static final EtcdIdCalls CALLS = new EtcdIdCalls(Duration.ofSeconds(1), Duration.ofSeconds(10));
    private static final EtcdIdCalls PROBE = new EtcdIdCalls(Duration.ofSeconds(1), Duration.ofSeconds(5));
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    private static final Backoff BACKOFF = Backoff.forContention(Duration.ofMillis(20), Duration.ofMillis(20));

    private final KV kv;
    private final String root;
    private final int step;
    private final Runnable onClose;
    private final AtomicBoolean closed = new AtomicBoolean();

    private EtcdRanges(Client client, KeyPrefix prefix, int step, Runnable onClose) {
        this.root = prefix.path("ck/ids/r/");
        this.kv = client.getKVClient();
        this.step = step;
        this.onClose = onClose;
    }

    static EtcdRanges over(Client client, KeyPrefix prefix, int step, Runnable onClose) {
        SegmentSetting.STEP.check(step);
        return VersionConflict.explaining(() -> new EtcdRanges(client, prefix, step, onClose));
    }

    /** Reads a key, to test the connection and the account. */
    void probe() {
        var _ = PROBE.await("first read", () -> kv.get(key("")));
    }

    /** The value and the revision of a key. Both are 0 if the key does not exist. */
    private record State(long last, long revision) {}

    @Override
    public Set<RangeGuarantee> guarantees() {
        return EnumSet.allOf(RangeGuarantee.class);
    }

    @Override
    public IdRange allocate(String tag, long wanted) {
        IdTags.require(tag);
        if (wanted < 0) {
            throw new IllegalArgumentException("wanted must not be negative, was " + wanted);
        }
        long began = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            if (closed.get()) {
                throw new IdUnavailableException(Kind.REFUSED, tag, "the allocator is closed", null);
            }
            State found = read(tag);
            long room = Long.MAX_VALUE - 1 - found.last;
            if (step > room) {
                throw IdUnavailableException.lasting(tag, "its ids are used up: the last one was " + found.last);
            }
            long size = wanted > room ? step : Math.max(step, wanted);
            if (set(tag, found, found.last + size)) {
                return new IdRange(found.last + 1, found.last + size + 1);
            }
            if (System.nanoTime() - began > MAX_WAIT.toNanos()) {
                throw new IdUnavailableException(
                        tag,
                        "no range could be allocated in " + attempt + " attempts within " + LogText.duration(MAX_WAIT)
                                + ", because each time another client allocated one first. Set a greater step, which"
                                + " causes fewer conflicts",
                        null);
            }
            BACKOFF.pause(attempt);
        }
    }

    @Override
    public boolean giveBack(String tag, IdRange tail) {
        IdTags.require(tag);
        if (closed.get()) {
            return false;
        }
        State found = read(tag);
        return found.last == tail.to() - 1 && set(tag, found, tail.from() - 1);
    }

    @Override
    public List<RangeCounter> counters(String tag) {
        List<KeyValue> found = CALLS.await("read", () -> kv.get(key(tag))).getKvs();
        long last = state(tag, found).last;
        return found.isEmpty()
                ? List.of()
                : List.of(new RangeCounter("etcd", last + 1, Long.MAX_VALUE - 1 - last, step));
    }

    private State read(String tag) {
        return state(tag, answer(tag, "read", () -> kv.get(key(tag))).getKvs());
    }

    private State state(String tag, List<KeyValue> found) {
        if (found.isEmpty()) {
            return new State(0, 0);
        }
        String value = found.get(0).getValue().toString(StandardCharsets.UTF_8);
        try {
            return new State(Long.parseLong(value), found.get(0).getModRevision());
        } catch (NumberFormatException e) {
            throw new IdUnavailableException(
                    Kind.NOT_CONFIGURED,
                    tag,
                    "the etcd key " + root + tag + " holds '" + value + "'. Set it to the last id that was issued",
                    e);
        }
    }

    private boolean set(String tag, State found, long last) {
        return answer(
                        tag,
                        "write",
                        () -> kv.txn()
                                .If(new Cmp(key(tag), Cmp.Op.EQUAL, CmpTarget.modRevision(found.revision)))
                                .Then(Op.put(key(tag), bytes(Long.toString(last)), PutOption.DEFAULT))
                                .commit())
                .isSucceeded();
    }

    private static <T> T answer(String tag, String what, Supplier<CompletableFuture<T>> call) {
        try {
            return CALLS.await(what, call);
        } catch (BackendUnreachableException e) {
            throw new IdUnavailableException(tag, String.valueOf(e.getMessage()), e.getCause());
        }
    }

    private ByteSequence key(String tag) {
        return bytes(root + tag);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.run();
        }
    }
}
