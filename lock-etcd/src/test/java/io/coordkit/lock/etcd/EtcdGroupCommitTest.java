package io.coordkit.lock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.kv.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes that are sent together, because two earlier transactions have no answer yet. */
class EtcdGroupCommitTest {
    private final HeldCalls network = new HeldCalls();
    private final EtcdServer server = EtcdServer.start();
    private final Client jetcd = Client.builder()
            .endpoints("http://" + server.address())
            .interceptor(network)
            .build();
    private final EtcdGroupCommit queues =
            new EtcdGroupCommit(new EtcdTransactions(jetcd.getKVClient(), EtcdLayout.DEFAULT, "client"));
    private long lease;
    private long candidates;

    @BeforeEach
    void leaveTwoTransactionsUnanswered() throws Exception {
        lease = jetcd.getLeaseClient().grant(600).get(1, TimeUnit.MINUTES).getID();
        network.hold();
        var unusedFirst = queues.enter(next("first"), lease);
        var unusedSecond = queues.enter(next("second"), lease);
        awaitUnanswered(2);
        network.pass();
    }

    private void awaitUnanswered(int calls) throws InterruptedException {
        while (network.count() < calls) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    @AfterEach
    void close() throws Exception {
        network.deliver();
        jetcd.close();
        server.close();
    }

    private EtcdKeys next(String mutex) {
        return EtcdLayout.DEFAULT.mutex(mutex, lease, ++candidates);
    }

    private static long revision(CompletableFuture<TxnResponse> entered) throws Exception {
        TxnResponse reply = entered.get(1, TimeUnit.MINUTES);
        return reply.getGetResponses().get(0).getKvs().get(0).getCreateRevision();
    }

    @Test
    void candidatesForOneMutex_enterOneAfterTheOther() throws Exception {
        List<CompletableFuture<TxnResponse>> entered = new ArrayList<>();
        for (int i = 0; i < 50; i++) { // the first ones may take so long that they are sent alone
            entered.add(queues.enter(next("sku"), lease));
        }
        List<Long> revisions = new ArrayList<>();
        for (CompletableFuture<TxnResponse> each : entered) {
            revisions.add(revision(each));
        }
        assertThat(revisions).doesNotHaveDuplicates();
    }

    @Test
    void refusedChange_doesNotAffectOthers() throws Exception {
        EtcdKeys other = next("refused");
        EtcdKeys refused = new EtcdKeys(other.candidates(), ByteSequence.EMPTY, other.tombstone());
        CompletableFuture<Void> left = queues.leave(next("left"), 0, lease, Optional.empty());
        CompletableFuture<Void> notLeft = queues.leave(refused, 0, lease, Optional.empty());
        CompletableFuture<TxnResponse> entered = queues.enter(next("entered"), lease);
        assertThat(revision(entered)).isPositive();
        assertThat(left.get(1, TimeUnit.MINUTES)).isNull();
        assertThatThrownBy(() -> notLeft.get(1, TimeUnit.MINUTES)).hasMessageContaining("key is not provided");
    }

    @Test
    void refusedBaton_doesNotPreventTheRelease() throws Exception {
        EtcdKeys keys = next("sku");
        long first = revision(queues.enter(keys, lease));
        String candidate = EtcdLayout.candidateOf(keys.own());
        EtcdBaton tooLarge = new EtcdBaton("q".repeat(850_000) + "/", List.of(new EtcdBaton.Successor(candidate, 1)));
        queues.leave(keys, first, lease, Optional.of(tooLarge)).get(1, TimeUnit.MINUTES);
        assertThat(revision(queues.enter(keys, lease))).isGreaterThan(first);
    }

    /** A client can retry a release whose answer was lost, and so can the network. */
    @Test
    void repeatedRelease_doesNotAffectLaterCandidateWithSameKey() throws Exception {
        EtcdKeys keys = next("sku");
        long first = revision(queues.enter(keys, lease));
        queues.leave(keys, first, lease, Optional.empty()).get(1, TimeUnit.MINUTES);
        long second = revision(queues.enter(keys, lease));
        queues.leave(keys, first, lease, Optional.empty()).get(1, TimeUnit.MINUTES);
        assertThat(revision(queues.enter(keys, lease))).isEqualTo(second).isGreaterThan(first);
    }

    /** etcd rejects a transaction that deletes a key and creates it. */
    @Test
    void unansweredRepetitionOfRelease_doesNotPreventLaterCandidateWithSameKey() throws Exception {
        EtcdKeys keys = next("sku");
        long first = revision(queues.enter(keys, lease));
        queues.leave(keys, first, lease, Optional.empty()).get(1, TimeUnit.MINUTES);
        network.hold();
        var _ = queues.leave(keys, first, lease, Optional.empty());
        awaitUnanswered(3);
        network.pass();
        assertThat(revision(queues.enter(keys, lease))).isGreaterThan(first);
    }
}
