package io.coordkit.lock.etcd;

import static io.coordkit.lock.etcd.EtcdTransactions.REVOKED;
import static io.coordkit.lock.etcd.EtcdTransactions.changedAt;
import static io.coordkit.lock.etcd.EtcdTransactions.putUnder;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.GetOption.SortOrder;
import io.etcd.jetcd.options.GetOption.SortTarget;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** The calls to etcd that inspect locks, mostly for the tools of operators. Thread-safe. */
final class EtcdAdminTransactions {
    private final KV kv;

    EtcdAdminTransactions(KV kv) {
        this.kv = kv;
    }

    /** Reads the oldest candidate, which holds the mutex, and counts all candidates. */
    CompletableFuture<GetResponse> first(ByteSequence candidates) {
        return kv.get(candidates, oldestFirst().withLimit(1).build());
    }

    /** Reads all candidates of a read-write lock in the order of their requests, and then its grant. */
    CompletableFuture<TxnResponse> queueAndGrant(ByteSequence candidates, ByteSequence grant) {
        return kv.txn()
                .Then(Op.get(candidates, oldestFirst().build()), Op.get(grant, GetOption.DEFAULT))
                .commit();
    }

    private static GetOption.Builder oldestFirst() {
        return GetOption.builder()
                .isPrefix(true)
                .withSortField(SortTarget.CREATE)
                .withSortOrder(SortOrder.ASCEND);
    }

    /** Reads at most {@code limit} keys of a range in ascending order, without their values. */
    CompletableFuture<GetResponse> page(ByteSequence from, ByteSequence to, int limit) {
        return kv.get(
                from,
                GetOption.builder()
                        .withRange(to)
                        .withKeysOnly(true)
                        .withLimit(limit)
                        .build());
    }

    /**
     * Marks the key of a lock's holder with the reason for a forced release. Renewals by this holder are then rejected.
     * The key still belongs to the same lease. Does nothing if the key has changed since it was read.
     */
    CompletableFuture<TxnResponse> revoke(KeyValue holder, String reason) {
        ByteSequence mark = ByteSequence.from(REVOKED + reason, StandardCharsets.UTF_8);
        return kv.txn()
                .If(changedAt(holder.getKey(), holder.getModRevision()))
                .Then(putUnder(holder.getLease(), holder.getKey(), mark))
                .commit();
    }
}
