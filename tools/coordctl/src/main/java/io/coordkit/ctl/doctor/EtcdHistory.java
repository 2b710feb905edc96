package io.coordkit.ctl.doctor;

import io.coordkit.etcd.internal.EtcdCalls;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.grpc.Status;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Checks that etcd deletes old revisions. Clients cannot read that setting, so this class tries to read an old revision.
 *
 * @param firstRevisions the number of writes after which a cluster should have compacted once
 * @param mostRevisions the longest history that causes no warning
 */
record EtcdHistory(long firstRevisions, long mostRevisions) {
    /** Four million revisions of locks take about a fifth of etcd's default quota. */
    static final EtcdHistory USUAL = new EtcdHistory(1_000, 4_000_000);

    private static final String RISK = ". When old revisions have filled its quota, etcd refuses all writes";
    private static final String SETTING = "--auto-compaction-retention";

    /** @param key any key that the account may read */
    void check(KV etcd, ByteSequence key, Checklist list)
            throws InterruptedException, ExecutionException, TimeoutException {
        long latest =
                list.await(EtcdCalls.send(() -> etcd.get(key))).getHeader().getRevision();
        if (latest > mostRevisions && isKept(etcd, key, latest - mostRevisions, list)) {
            list.warn(
                    "etcd keeps more than " + mostRevisions + " revisions" + RISK,
                    "Set or shorten " + SETTING + " on each member");
        } else if (!isKept(etcd, key, 1, list)) {
            list.ok("etcd has deleted old revisions");
        } else if (latest > firstRevisions) {
            list.warn(
                    "etcd has deleted none of its " + latest + " revisions" + RISK,
                    "Set " + SETTING + "=1h on each member. If it is set, repeat this check after that time");
        } else {
            list.ok("etcd has few revisions so far. It deletes old ones only with " + SETTING);
        }
    }

    private static boolean isKept(KV etcd, ByteSequence key, long revision, Checklist list)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            list.await(EtcdCalls.send(() ->
                    etcd.get(key, GetOption.builder().withRevision(revision).build())));
            return true;
        } catch (ExecutionException e) {
            if (Status.fromThrowable(e).getCode() == Status.Code.OUT_OF_RANGE) {
                return false;
            }
            throw e;
        }
    }
}
