package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.internal.FenceMark;
import io.coordkit.lock.internal.engine.FenceRejection;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A fencing token check that protects data in etcd against writes by a process that has lost its lock and does not know
 * it yet. Each hold of a lock has a fencing token, and later holders have greater tokens. The fence remembers the
 * greatest token that was used for a key, and rejects holds with smaller ones. The lock can come from any backend,
 * including another etcd.
 *
 * <p>The fence of a key is stored in a second key, {@code ck/fence/} followed by the name of the first.
 *
 * <p>The era is a number in your configuration. Raise it when the lock store is replaced, restored from a backup or
 * rebuilt. Tokens may then start lower, and the higher era makes fences accept them. If locks and data are in the same
 * etcd, a restore from a backup also resets the fences. Raise the era even then, because holders from before the
 * restore can have greater tokens than new holders.
 *
 * <p>Before the fence rejects a hold that seems valid, it asks the lock store. If the store confirms the hold, the era
 * is wrong, and the future fails with a {@link io.coordkit.ConfigurationException}. If the store does not answer, it
 * fails with a {@link io.coordkit.lock.LockUnreachableException}. Nothing is written in either case.
 *
 * <p>The methods do not block. Immutable and thread-safe. Martin Kleppmann's article "How to do distributed locking"
 * (2016) describes fencing.
 */
public final class EtcdFence {
    private static final ByteSequence PREFIX = ByteSequence.from("ck/fence/", StandardCharsets.UTF_8);

    private final KV kv;
    private final int era;

    private EtcdFence(KV kv, int era) {
        this.kv = kv;
        this.era = era;
    }

    /**
     * Creates a fence that uses the caller's own jetcd client. The caller closes the client.
     *
     * @param era 0 or greater
     */
    public static EtcdFence using(Client client, int era) {
        return new EtcdFence(client.getKVClient(), FenceMark.checkEra(era));
    }

    /**
     * Checks the token of a hold and stores it in the key's fence. From then on, the fence rejects older holders. Call
     * this method before the first read that a write depends on.
     *
     * @param key the guarded key
     * @return false if a newer holder has already used the key. Then write nothing. If the call fails, the future has
     *     jetcd's exception, and the token may have been stored nevertheless
     */
    public CompletableFuture<Boolean> enter(ByteSequence key, Hold hold) {
        return commit(key, hold, List.of());
    }

    /**
     * Checks the token of a hold, stores it in the key's fence and makes the given writes, in one transaction.
     *
     * @param key the guarded key
     * @param writes puts and deletes of the guarded key, or of other keys that the same fence protects
     * @return false if a newer holder has already used the key. Then nothing is written. If the call fails, the future
     *     has jetcd's exception, and the writes may have been made nevertheless
     */
    public CompletableFuture<Boolean> commit(ByteSequence key, Hold hold, List<Op> writes) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("key must not be empty");
        }
        ByteSequence fence = PREFIX.concat(key);
        ByteSequence mark = ByteSequence.from(FenceMark.of(era, hold), StandardCharsets.US_ASCII);
        List<Op> all = new ArrayList<>(List.of(Op.put(fence, mark, PutOption.DEFAULT)));
        all.addAll(writes);
        // If the fence does not exist yet, the comparison is false, and the first holder can write.
        return EtcdCalls.send(() -> kv.txn()
                        .If(new Cmp(fence, Cmp.Op.GREATER, CmpTarget.value(mark)))
                        .Then(Op.get(fence, GetOption.DEFAULT))
                        .Else(all.toArray(Op[]::new))
                        .commit())
                .thenCompose(response -> {
                    if (!response.isSucceeded()) {
                        return CompletableFuture.completedFuture(true);
                    }
                    ByteSequence newer =
                            response.getGetResponses().get(0).getKvs().get(0).getValue();
                    String name = "The fence of key '"
                            + LogText.escape(LogText.excerpt(key.toString(StandardCharsets.UTF_8))) + "'";
                    return FenceRejection.byMark(name, era, hold, newer.toString(StandardCharsets.US_ASCII))
                            .requireStaleAsync()
                            .thenApply(stale -> false);
                });
    }
}
