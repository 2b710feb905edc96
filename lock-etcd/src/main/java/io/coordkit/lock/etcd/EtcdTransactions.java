package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.lock.etcd.QueueProtocol.Predecessor;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.GetOption.SortOrder;
import io.etcd.jetcd.options.GetOption.SortTarget;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The calls that lock requests make to etcd. Each call is one transaction that can be retried safely. A candidate is
 * the entry of a lock request in the lock's queue. Thread-safe.
 */
final class EtcdTransactions {
    static final String REVOKED = "!";
    /** By default, etcd allows 128 operations in a transaction. Nested ones count too. */
    private static final int DEFAULT_MOST_STEPS = 120;

    private final AtomicInteger mostSteps = new AtomicInteger(DEFAULT_MOST_STEPS);
    private final KV kv;
    private final EtcdLayout layout;
    private final ByteSequence client;

    /** @param client the client's name, which is stored as the value of its keys to inform operators */
    EtcdTransactions(KV kv, EtcdLayout layout, String client) {
        this.layout = layout;
        this.kv = kv;
        this.client = ByteSequence.from(client, StandardCharsets.UTF_8);
    }

    EtcdLayout layout() {
        return layout;
    }

    /**
     * Deletes the given keys of candidates that leave their queues, then creates those of candidates that enter
     * different queues. For each new candidate, then reads the newest two keys in the queue, which are its own key and
     * the one ahead of it. If the candidate's key or tombstone already exists, only reads the key.
     *
     * @param lease the lease of all these candidates
     * @return an answer for each new candidate. Its header has no revision, but that of the first read has
     */
    CompletableFuture<List<TxnResponse>> change(List<CreatedKey> leaving, List<EtcdKeys> entering, long lease) {
        List<Op> steps = new ArrayList<>();
        Set<Long> receivers = new HashSet<>(); // etcd rejects a transaction that writes an inbox twice
        for (CreatedKey key : leaving) {
            steps.add(deletion(key, key.baton().filter(baton -> receivers.add(EtcdLayout.leaseOf(baton.key())))));
        }
        entering.forEach(keys -> steps.add(Op.txn(
                new Cmp[] {createdAt(keys.own(), 0), createdAt(keys.tombstone(), 0)},
                new Op[] {
                    putUnder(lease, keys.own(), client),
                    Op.get(keys.candidates(), newestTwo().build())
                },
                new Op[] {Op.get(keys.own(), GetOption.DEFAULT)})));
        return kv.txn().Then(steps.toArray(Op[]::new)).commit().thenApply(reply -> {
            List<TxnResponse> answers = reply.getTxnResponses(); // some deletions have an answer too
            return answers.subList(answers.size() - entering.size(), answers.size());
        });
    }

    /**
     * The key of a candidate.
     *
     * @param revision the revision at which the key was created, or 0 if it is unknown. If it is known, a later
     *     candidate with the same key is not deleted
     * @param baton what the candidate passes to the next one
     */
    record CreatedKey(ByteSequence key, long revision, Optional<EtcdBaton> baton) {}

    private Op deletion(CreatedKey leaving, Optional<EtcdBaton> baton) {
        Op delete = Op.delete(leaving.key(), DeleteOption.DEFAULT);
        Op[] steps = baton.map(next -> new Op[] {delete, passing(next)}).orElse(new Op[] {delete});
        return leaving.revision() == 0
                ? delete
                : Op.txn(new Cmp[] {createdAt(leaving.key(), leaving.revision())}, steps, new Op[] {});
    }

    /** The waiter's lease exists if its key does. */
    private Op passing(EtcdBaton baton) {
        long lease = EtcdLayout.leaseOf(baton.key());
        return Op.txn(
                new Cmp[] {createdAt(baton.key(), baton.revision())},
                new Op[] {putUnder(lease, layout.inbox(lease), baton.encode())},
                new Op[] {});
    }

    /** Reads the oldest keys of a queue that were created after the given revision. */
    CompletableFuture<GetResponse> successors(ByteSequence candidates, long revision) {
        return kv.get(candidates, oldestAfter(revision));
    }

    /**
     * Reads the candidate's key and then the one ahead of it.
     *
     * @param revision the revision at which the candidate's key was created. Newer keys are ignored
     */
    CompletableFuture<GetResponse> newest(EtcdKeys keys, long revision) {
        return kv.get(
                keys.candidates(), newestTwo().withMaxCreateRevision(revision).build());
    }

    /**
     * Succeeds if the candidate's key still exists, and the key ahead of it is unchanged. Otherwise reads the same as
     * {@link #newest}.
     *
     * @param withSuccessors whether a second result then has the {@link #successors}
     */
    CompletableFuture<TxnResponse> newestUnlessUnchanged(
            EtcdKeys keys, long revision, Predecessor before, boolean withSuccessors) {
        Op newest = Op.get(
                keys.candidates(), newestTwo().withMaxCreateRevision(revision).build());
        return kv.txn()
                .If(createdAt(keys.own(), revision), changedAt(before.key(), before.changedAt()))
                .Else(
                        withSuccessors
                                ? new Op[] {newest, Op.get(keys.candidates(), oldestAfter(revision))}
                                : new Op[] {newest})
                .commit();
    }

    /**
     * Moves a key to another lease, if it was created and last changed at the given revisions. Then reads the key.
     *
     * @param note what follows the client's name in the key's value
     */
    CompletableFuture<TxnResponse> move(ByteSequence key, long createdAt, long changedAt, long lease, String note) {
        return kv.txn()
                .If(createdAt(key, createdAt), changedAt(key, changedAt))
                .Then(putUnder(lease, key, client.concat(EtcdLayout.bytes(note))), Op.get(key, GetOption.DEFAULT))
                .Else(Op.get(key, GetOption.DEFAULT))
                .commit();
    }

    /** Writes a tombstone, a second key that prevents the candidate's key from being created again. */
    CompletableFuture<TxnResponse> writeTombstone(EtcdKeys keys, long lease) {
        return kv.txn()
                .Then(putUnder(lease, keys.tombstone(), ByteSequence.EMPTY))
                .commit();
    }

    /** Deletes the candidate's key and writes its tombstone. */
    CompletableFuture<TxnResponse> leaveWithTombstone(EtcdKeys keys, long lease) {
        return kv.txn()
                .Then(
                        Op.delete(keys.own(), DeleteOption.DEFAULT),
                        putUnder(lease, keys.tombstone(), ByteSequence.EMPTY))
                .commit();
    }

    // ---- read-write locks -------------------------------------------------------------------------------------------

    /**
     * Creates the candidate's key for a read-write lock, and reads the same as {@link #readShared}. If the key or its
     * tombstone already exists, only reads the key.
     */
    CompletableFuture<TxnResponse> enterShared(EtcdKeys.Shared keys, long lease) {
        return kv.txn()
                .If(createdAt(keys.own(), 0), createdAt(keys.tombstone(), 0))
                .Then(
                        putUnder(lease, keys.own(), client),
                        Op.put(keys.entered(), keys.own(), PutOption.DEFAULT),
                        Op.get(keys.own(), GetOption.DEFAULT),
                        Op.get(keys.inTheWay(), newestTwo().build()),
                        Op.get(keys.grant(), GetOption.DEFAULT))
                .Else(Op.get(keys.own(), GetOption.DEFAULT))
                .commit();
    }

    /**
     * Reads the candidate's key, the newest two keys that can block this candidate, and the last grant. Ignores keys
     * that were created after the given revision.
     */
    CompletableFuture<TxnResponse> readShared(EtcdKeys.Shared keys, long revision) {
        return kv.txn()
                .Then(
                        Op.get(keys.own(), GetOption.DEFAULT),
                        Op.get(
                                keys.inTheWay(),
                                newestTwo().withMaxCreateRevision(revision).build()),
                        Op.get(keys.grant(), GetOption.DEFAULT))
                .commit();
    }

    /**
     * Writes a new grant, if the candidate's key still exists and no other candidate has written a grant meanwhile.
     * Then reads the current grant, even if nothing was written.
     *
     * @param lastGrant the revision of the last grant; 0 if there was none
     */
    CompletableFuture<TxnResponse> takeGrant(EtcdKeys.Shared keys, long revision, long lastGrant) {
        return kv.txn()
                .If(createdAt(keys.own(), revision), changedAt(keys.grant(), lastGrant))
                .Then(Op.put(keys.grant(), keys.own(), PutOption.DEFAULT), Op.get(keys.grant(), GetOption.DEFAULT))
                .Else(Op.get(keys.grant(), GetOption.DEFAULT))
                .commit();
    }

    /**
     * Deletes the candidate's key. Then reads one of the remaining candidates, if there are any, and the key that names
     * the last candidate that joined.
     *
     * @param withTombstone whether to prevent the key from being created again
     */
    CompletableFuture<TxnResponse> leaveShared(EtcdKeys.Shared keys, long lease, boolean withTombstone) {
        List<Op> steps = new ArrayList<>();
        steps.add(Op.delete(keys.own(), DeleteOption.DEFAULT));
        if (withTombstone) {
            steps.add(putUnder(lease, keys.tombstone(), ByteSequence.EMPTY));
        }
        steps.add(Op.get(keys.all(), anyKey()));
        steps.add(Op.get(keys.entered(), GetOption.DEFAULT));
        return kv.txn().Then(steps.toArray(Op[]::new)).commit();
    }

    /**
     * Deletes the grant of a lock that has no candidates any more. Does nothing if another candidate has joined after
     * {@code lastEntry}.
     *
     * @param lastEntry the revision at which the last known candidate joined
     */
    CompletableFuture<TxnResponse> deleteGrant(String name, long lastEntry) {
        ByteSequence entered = layout.entered(name);
        return kv.txn()
                .If(changedAt(entered, lastEntry))
                .Then(Op.delete(layout.grant(name), DeleteOption.DEFAULT), Op.delete(entered, DeleteOption.DEFAULT))
                .commit();
    }

    // -----------------------------------------------------------------------------------------------------------------

    /** Reads the given keys, and returns one result for each. Splits the transaction if etcd finds it too large. */
    CompletableFuture<List<GetResponse>> read(List<ByteSequence> keys) {
        Op[] reads = keys.stream().map(key -> Op.get(key, GetOption.DEFAULT)).toArray(Op[]::new);
        return kv.txn()
                .Then(reads)
                .commit()
                .thenApply(TxnResponse::getGetResponses)
                .exceptionallyCompose(failure -> {
                    if (keys.size() == 1 || !learnFrom(failure, keys.size())) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    int half = keys.size() / 2;
                    return read(keys.subList(0, half))
                            .thenCombine(
                                    read(keys.subList(half, keys.size())),
                                    (first, second) -> Stream.concat(first.stream(), second.stream())
                                            .toList());
                });
    }

    CompletableFuture<GetResponse> get(ByteSequence key) {
        return kv.get(key);
    }

    /** Reads whether a key with this prefix exists. The read is linearizable, like all others. */
    CompletableFuture<Boolean> exists(String prefix) {
        return kv.get(EtcdLayout.bytes(prefix), anyKey())
                .thenApply(reply -> !reply.getKvs().isEmpty());
    }

    /** The greatest number of steps that a transaction for several locks should have. */
    int mostSteps() {
        return mostSteps.get();
    }

    /** Lowers {@link #mostSteps} and returns true if etcd has rejected a transaction as too large. */
    boolean learnFrom(Throwable failure, int steps) {
        boolean tooLarge = EtcdFailures.isTooLarge(failure);
        if (tooLarge) {
            mostSteps.accumulateAndGet(Math.max(1, steps / 2), Math::min);
        }
        return tooLarge;
    }

    /** Returns the reason for a forced release if the key is marked with one. */
    static Optional<String> revocation(KeyValue entry) {
        String value = entry.getValue().toString(StandardCharsets.UTF_8);
        return value.startsWith(REVOKED) ? Optional.of(value.substring(REVOKED.length())) : Optional.empty();
    }

    /** Deletes the key of a candidate if it was created at the given revision. */
    CompletableFuture<TxnResponse> delete(ByteSequence key, long createdAt) {
        return kv.txn()
                .If(createdAt(key, createdAt))
                .Then(Op.delete(key, DeleteOption.DEFAULT))
                .commit();
    }

    /** Deletes the key of a candidate if it was last changed at the given revision. */
    CompletableFuture<TxnResponse> deleteUnchanged(ByteSequence key, long changedAt) {
        return kv.txn()
                .If(changedAt(key, changedAt))
                .Then(Op.delete(key, DeleteOption.DEFAULT))
                .commit();
    }

    // -----------------------------------------------------------------------------------------------------------------

    static Op putUnder(long lease, ByteSequence key, ByteSequence value) {
        return Op.put(key, value, PutOption.builder().withLeaseId(lease).build());
    }

    private static Cmp createdAt(ByteSequence key, long revision) {
        return new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(revision));
    }

    static Cmp changedAt(ByteSequence key, long revision) {
        return new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
    }

    private static GetOption anyKey() {
        return GetOption.builder()
                .isPrefix(true)
                .withKeysOnly(true)
                .withLimit(1)
                .build();
    }

    private static GetOption oldestAfter(long revision) {
        return GetOption.builder()
                .isPrefix(true)
                .withKeysOnly(true)
                .withMinCreateRevision(revision + 1)
                .withSortField(SortTarget.CREATE)
                .withSortOrder(SortOrder.ASCEND)
                .withLimit(EtcdBaton.MAX_WAITERS)
                .build();
    }

    private static GetOption.Builder newestTwo() {
        return GetOption.builder()
                .isPrefix(true)
                .withKeysOnly(true)
                .withSortField(SortTarget.CREATE)
                .withSortOrder(SortOrder.DESCEND)
                .withLimit(2);
    }
}
