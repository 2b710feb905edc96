package io.coordkit.lock.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the grants of read-write locks whose last entry has expired, for example after a crash. These keys have no
 * lease, so each new client looks for them once. It does what that entry would have done when it left; see
 * {@link ReadWriteProtocol}. After a failure, the rest is left to the next client.
 */
final class EtcdOrphanGrants {
    private static final int PAGE = 200;

    private final EtcdLockCalls calls;
    private final EtcdTransactions etcd;
    private final EtcdAdminTransactions queries;

    EtcdOrphanGrants(EtcdLockCalls calls, EtcdTransactions etcd, EtcdAdminTransactions queries) {
        this.calls = calls;
        this.etcd = etcd;
        this.queries = queries;
    }

    CompletableFuture<GetResponse> firstPage() {
        return page(etcd.layout().allGrants());
    }

    private CompletableFuture<GetResponse> page(ByteSequence from) {
        return queries.page(from, EtcdLayout.endOf(etcd.layout().allGrants()), PAGE);
    }

    /** Goes through this page and the later ones. It makes one call at a time, to leave room for lock requests. */
    CompletableFuture<?> deleteFrom(GetResponse page) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (KeyValue key : page.getKvs()) {
            done = done.thenCompose(earlier -> deleteIfOrphan(key));
        }
        if (!page.isMore()) {
            return done;
        }
        ByteSequence last = page.getKvs().get(page.getKvs().size() - 1).getKey();
        return done.thenCompose(all -> calls.call("clean-up", () -> page(last.concat(EtcdLayout.bytes("\0")))))
                .thenCompose(this::deleteFrom);
    }

    private CompletableFuture<?> deleteIfOrphan(KeyValue key) {
        EtcdLayout layout = etcd.layout();
        String name = layout.nameOf(key.getKey());
        if (!key.getKey().equals(layout.entered(name))) {
            return CompletableFuture.completedFuture(null);
        }
        return calls.call("clean-up", () -> etcd.exists(layout.sharedPrefix(name)))
                .thenCompose(hasEntries -> hasEntries
                        ? CompletableFuture.completedFuture(null)
                        : calls.call("clean-up", () -> etcd.deleteGrant(name, key.getModRevision())));
    }
}
