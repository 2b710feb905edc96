package io.coordkit.lock.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.GetOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A holder that knows its two successors. Each has a lease of its own. Their watches on the keys ahead do not reach
 * etcd, so only a baton can wake them.
 */
class EtcdBatonTest {
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final EtcdLayout LAYOUT = EtcdLayout.DEFAULT;

    private final UnreliableWatches network = new UnreliableWatches();
    private final AtomicLong now = new AtomicLong();
    private final String name = UUID.randomUUID() + " \n/ü";
    private final String queue = LAYOUT.mutexPrefix(name);
    private final List<Queued> all = new ArrayList<>();
    private final Client jetcd = Client.builder()
            .endpoints("http://" + Servers.shared().etcd().address())
            .interceptor(network)
            .build();
    private final KV keys = jetcd.getKVClient();
    private final LockBackend backend = EtcdLockBackend.over(jetcd, () -> {}, now::get);

    private Queued holder;
    private Queued first;
    private Queued second;

    /** @param watch its watch on the key ahead; empty for the first in the queue */
    private record Queued(Candidacy request, Semaphore woken, KeyValue key, List<UnreliableWatches.Stream> watch) {
        Answer ask() {
            return request.request().toCompletableFuture().join();
        }

        void leave() {
            request.abandon().toCompletableFuture().join();
        }

        void awaitWakeUp() throws InterruptedException {
            assertThat(woken.tryAcquire(30, TimeUnit.SECONDS)).as("woken").isTrue();
        }

        ByteSequence inbox() {
            return LAYOUT.inbox(key.getLease());
        }
    }

    @BeforeEach
    void lineUp() throws Exception {
        Queued earliest = enter();
        Queued earlier = enter();
        holder = enter();
        first = enter();
        second = enter();
        earliest.leave();
        earlier.leave();
        assertThat(holder.ask()).isInstanceOf(Answer.Granted.class);
    }

    private Queued enter() throws Exception {
        Semaphore woken = new Semaphore(0);
        Candidacy request = backend.stand(name, TTL.plusSeconds(all.size()), woken::release);
        request.request().toCompletableFuture().join();
        if (all.size() > 1) {
            network.next().create(); // of the inbox
        }
        GetOption newestFirst = GetOption.builder()
                .isPrefix(true)
                .withSortField(GetOption.SortTarget.CREATE)
                .withSortOrder(GetOption.SortOrder.DESCEND)
                .build();
        KeyValue key =
                keys.get(EtcdLayout.bytes(queue), newestFirst).join().getKvs().get(0);
        Queued queued = new Queued(request, woken, key, all.isEmpty() ? List.of() : List.of(network.next()));
        all.add(queued);
        return queued;
    }

    @AfterEach
    void close() {
        all.forEach(Queued::leave);
        backend.close();
        jetcd.close();
    }

    private void assertNoBaton() {
        for (Queued each : all) {
            assertThat(keys.get(each.inbox()).join().getKvs()).isEmpty();
        }
    }

    private static void assertGrantedWithoutRead(Queued waiter) throws InterruptedException {
        waiter.awaitWakeUp();
        CompletableFuture<Answer> answer = waiter.request().request().toCompletableFuture();
        assertThat(answer).isCompleted();
        Answer.Granted granted = (Answer.Granted) answer.join();
        assertThat(granted.grant()).isEqualTo(waiter.key().getCreateRevision());
    }

    @Test
    void release_grantsOnlyTheNextWaiter_withoutARead() throws Exception {
        holder.leave();
        assertGrantedWithoutRead(first);
        assertThat(second.ask()).isInstanceOf(Answer.Pending.class);
        assertThat(second.woken().availablePermits()).isZero();

        first.leave();
        assertGrantedWithoutRead(second);
    }

    @Test
    void waiterThatLeaves_neitherPassesNorGetsABaton() {
        first.leave();
        assertThat(second.ask()).isInstanceOf(Answer.Pending.class);
        holder.leave();

        assertNoBaton();
        assertThat(second.ask()).isInstanceOf(Answer.Granted.class);
    }

    @Test
    void waiterWhoseLeaseIsGone_doesNotFailTheRelease() {
        jetcd.getLeaseClient().revoke(first.key().getLease()).join();
        holder.leave();

        assertNoBaton();
        assertThat(second.ask()).isInstanceOf(Answer.Granted.class);
    }

    @Test
    void waiterThatHasJoinedAgain_getsNoBatonForItsOldPlace() {
        keys.delete(first.key().getKey()).join();
        assertThat(first.ask()).isInstanceOf(Answer.Pending.class);
        holder.leave();

        assertNoBaton();
        assertThat(first.ask()).isInstanceOf(Answer.Pending.class);
    }

    /** The holder may also be a process that writes no batons. */
    @Test
    void holderWhoseKeyIsDeleted_passesNoBaton_andItsSuccessorReads() throws Exception {
        first.watch().get(0).create();
        keys.delete(holder.key().getKey()).join();
        first.awaitWakeUp();
        assertThat(first.ask()).isInstanceOf(Answer.Granted.class);

        holder.leave();
        assertNoBaton();
    }

    @Test
    void batonThatArrivesAfterTheDeletion_doesNotWakeItsWaiterAgain() throws Exception {
        first.watch().get(0).create();
        keys.delete(holder.key().getKey()).join();
        first.awaitWakeUp();

        keys.put(
                        first.inbox(),
                        EtcdBaton.forKeys(queue, List.of(first.key()))
                                .orElseThrow()
                                .encode())
                .join();

        assertThat(first.woken().tryAcquire(500, TimeUnit.MILLISECONDS))
                .as("woken again")
                .isFalse();
        assertThat(first.ask()).isInstanceOf(Answer.Granted.class);
    }

    /** An operator could have released the lock by force at any time since the waiter's last read. */
    @Test
    void validity_countsFromTheLastRead() throws Exception {
        now.addAndGet(Duration.ofMinutes(3).toNanos()); // a keep-alive is due, and gives the lease a whole TTL
        holder.leave();
        first.awaitWakeUp();

        assertThat(((Answer.Granted) first.ask()).validFor()).isBetween(Duration.ofMinutes(7), Duration.ofMinutes(8));
    }

    @Test
    void batonThatIsOlderThanAPoll_isNotTrusted() throws Exception {
        holder.leave();
        first.awaitWakeUp();
        keys.delete(first.key().getKey()).join();
        now.addAndGet(TTL.dividedBy(2).toNanos());

        assertThat(first.ask()).isInstanceOf(Answer.Pending.class);
    }

    @Test
    void batonOfAnEarlierKeyOrInAnUnknownFormat_isIgnored() throws Exception {
        String candidate = EtcdLayout.candidateOf(second.key().getKey());
        long revision = second.key().getCreateRevision();
        List<String> batons = List.of(
                "1 " + candidate + " " + (revision - 1) + "\n" + queue,
                "2 " + candidate + " " + revision + "\n" + queue,
                "1 " + candidate + " soon\n" + queue,
                "");
        batons.forEach(
                baton -> keys.put(second.inbox(), EtcdLayout.bytes(baton)).join());
        keys.delete(second.inbox()).join();

        assertThat(second.ask()).isInstanceOf(Answer.Pending.class);
        assertThat(second.woken().availablePermits()).isZero();
    }

    @Test
    void inboxWithoutWaiters_endsItsWatch() throws Exception {
        EtcdInbox inbox = new EtcdInbox(jetcd.getWatchClient(), LAYOUT, Duration.ofMillis(20));
        Consumer<EtcdBaton> waiter = baton -> {};
        inbox.add(first.key().getKey(), waiter);
        UnreliableWatches.Stream watch = network.next();
        watch.create();
        assertThat(watch.ended()).isNotDone();

        inbox.remove(first.key().getKey(), waiter);
        assertThat(watch.ended()).succeedsWithin(Duration.ofSeconds(30));
    }
}
