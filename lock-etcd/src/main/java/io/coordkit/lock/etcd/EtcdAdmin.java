package io.coordkit.lock.etcd;

import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.internal.LockPages;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.options.LeaseOption;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Shows and releases locks for operators. This class is for mutexes, and {@link EtcdReadWriteAdmin} is for read-write
 * locks. The name of a lock's holder has the form {@code CLIENT:LEASE.N}, where {@code LEASE.N} identifies the lock
 * request. The time when a lock was acquired is not reported, because etcd does not store it. The remaining time is that
 * of the holder's lease. It may become longer, because other locks of the same client use and renew the same lease.
 * Thread-safe.
 */
class EtcdAdmin implements AdminBackend {
    private static final int KEYS_PER_PAGE = 1_000;

    /** Each lock of a page takes two more calls. */
    private static final int MAX_INSPECTED = 200;

    final EtcdLayout layout;
    final EtcdAdminTransactions queries;
    final EtcdLockCalls calls = EtcdLockCalls.within(Duration.ofSeconds(8));
    private final EtcdTransactions etcd;
    private final Client client;

    EtcdAdmin(EtcdTransactions etcd, Client client) {
        this.etcd = etcd;
        this.client = client;
        this.layout = etcd.layout();
        this.queries = new EtcdAdminTransactions(client.getKVClient());
    }

    @Override
    public final Optional<AdminBackend> side(Access access) {
        return Optional.of(new EtcdReadWriteAdmin(etcd, client, access));
    }

    /** The prefix of the keys that {@link #list} scans. */
    ByteSequence scanned() {
        return layout.allMutexes();
    }

    /** The prefix of the keys of the candidates that this object shows for a lock. */
    String candidates(String name) {
        return layout.mutexPrefix(name);
    }

    /** The prefix of the keys of all candidates for a lock. */
    String queue(String name) {
        return layout.mutexPrefix(name);
    }

    /** Whether the key still belongs to this holder. Later requests for a mutex can have the same key. */
    boolean belongsTo(KeyValue found, LockStatus holder) {
        return found.getCreateRevision() == holder.grant();
    }

    @Override
    public CompletionStage<List<LockStatus>> holders(String name) {
        return calls.call("lock query", () -> queries.first(EtcdLayout.bytes(candidates(name))))
                .thenCompose(reply -> all(reply.getKvs().stream()
                        .map(holder -> status(name, holder, holder.getCreateRevision(), (int) reply.getCount() - 1))
                        .toList()));
    }

    @Override
    public final CompletionStage<Optional<LockStatus>> inspect(String name) {
        return holders(name).thenApply(holders -> holders.stream().findFirst());
    }

    static CompletableFuture<List<LockStatus>> all(List<CompletableFuture<LockStatus>> states) {
        return CompletableFuture.allOf(states.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> states.stream().map(CompletableFuture::join).toList());
    }

    final CompletableFuture<LockStatus> status(String name, KeyValue holder, long grant, int waiters) {
        boolean revoked = EtcdTransactions.revocation(holder).isPresent();
        String owner = revoked ? "released by force" : EtcdMinimumNote.clientOf(holder);
        return calls.call(
                        "lease query", () -> client.getLeaseClient().timeToLive(holder.getLease(), LeaseOption.DEFAULT))
                .thenApply(lease -> new LockStatus(
                        name,
                        owner + ":" + EtcdLayout.candidateOf(holder.getKey()),
                        grant,
                        Optional.empty(),
                        Optional.of(Duration.ofSeconds(Math.max(0, lease.getTTL()))),
                        waiters,
                        revoked));
    }

    @Override
    public final CompletionStage<List<String>> list(String prefix, int limit) {
        return list(scanned(), prefix, limit, new LinkedHashSet<>());
    }

    private CompletableFuture<List<String>> list(ByteSequence from, String prefix, int limit, Set<String> names) {
        return calls.call("list of locks", () -> queries.page(from, EtcdLayout.endOf(scanned()), KEYS_PER_PAGE))
                .thenCompose(reply -> {
                    List<KeyValue> page = reply.getKvs();
                    for (KeyValue each : page) {
                        String name = layout.nameOf(each.getKey());
                        if (names.size() < limit && name.startsWith(prefix) && isShown(name, each)) {
                            names.add(name);
                        }
                    }
                    if (names.size() == limit || !reply.isMore()) {
                        return CompletableFuture.completedFuture(List.copyOf(names));
                    }
                    ByteSequence next = page.get(page.size() - 1).getKey().concat(ByteSequence.from(new byte[] {0}));
                    return list(next, prefix, limit, names);
                });
    }

    /** The cursor is the name of the last lock that was read. Keys are sorted by the length of this name first. */
    @Override
    public final CompletionStage<LockPage> page(String prefix, String after, int limit) {
        ByteSequence from = after.isEmpty() ? scanned() : EtcdLayout.endOf(EtcdLayout.bytes(queue(after)));
        int most = Math.min(limit, MAX_INSPECTED);
        return calls.call("list of locks", () -> queries.page(from, EtcdLayout.endOf(scanned()), KEYS_PER_PAGE))
                .thenCompose(reply -> {
                    List<String> read = reply.getKvs().stream()
                            .map(each -> layout.nameOf(each.getKey()))
                            .distinct()
                            .toList();
                    List<String> names = read.stream()
                            .filter(name -> name.startsWith(prefix))
                            .toList();
                    return names.size() > most
                            ? LockPages.of(names.subList(0, most), names.get(most - 1), this::holders)
                            : LockPages.of(names, reply.isMore() ? read.get(read.size() - 1) : "", this::holders);
                });
    }

    final boolean isShown(String name, KeyValue candidate) {
        return candidate.getKey().startsWith(EtcdLayout.bytes(candidates(name)));
    }

    /** Reads the key of a holder; empty if the holder no longer has the lock. */
    private CompletableFuture<Optional<KeyValue>> find(LockStatus holder) {
        String candidate = holder.holder().substring(holder.holder().lastIndexOf(':') + 1);
        ByteSequence key = EtcdLayout.bytes(candidates(holder.name()) + candidate);
        return calls.call("lock query", () -> etcd.read(List.of(key)))
                .thenApply(reply -> reply.get(0).getKvs().stream()
                        .filter(found -> belongsTo(found, holder))
                        .findFirst());
    }

    @Override
    public final CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        return find(holder).thenCompose(found -> {
            if (found.isEmpty() || EtcdTransactions.revocation(found.get()).isPresent()) {
                return CompletableFuture.completedFuture(false);
            }
            return calls.callOnce("release by force", () -> queries.revoke(found.get(), reason))
                    .thenCompose(marked -> marked.isSucceeded()
                            ? CompletableFuture.completedFuture(true)
                            : revoke(holder, reason)); // the holder may have extended its lease meanwhile
        });
    }

    @Override
    public final CompletionStage<Boolean> delete(LockStatus holder) {
        return find(holder)
                .thenCompose(found -> found.map(key -> calls.callOnce(
                                        "release by force", () -> etcd.delete(key.getKey(), key.getCreateRevision()))
                                .thenApply(TxnResponse::isSucceeded))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }
}
