package io.coordkit.id.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.etcd.EtcdFence;
import io.coordkit.lock.etcd.EtcdLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks and IDs while one member rejects calls that the others would serve. */
@Tag("platform")
class EtcdOtherMemberTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String LEARNER = "etcdserver: rpc not supported for learner";
    private static final Status LEARNER_3_6 = Status.FAILED_PRECONDITION.withDescription(LEARNER);

    private final String name = UUID.randomUUID().toString();
    private final Map<String, Integer> calls = new ConcurrentHashMap<>();

    /** @param isRejected gets the name of the call, and how often it has been made, from 1 */
    private Client connect(Status rejection, BiPredicate<String, Integer> isRejected) {
        return Client.builder()
                .endpoints("http://" + Servers.shared().etcd().address())
                .retryDelay(1)
                .interceptor(new ClientInterceptor() {
                    @Override
                    public <Q, A> ClientCall<Q, A> interceptCall(
                            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                        String call = String.valueOf(method.getBareMethodName());
                        return isRejected.test(call, calls.merge(call, 1, Integer::sum))
                                ? new RejectedCall<>(rejection)
                                : next.newCall(method, options);
                    }
                })
                .build();
    }

    @Test
    void learner_stopsNeitherIdsNorLocks() throws Exception {
        for (Status learner : List.of(Status.UNAVAILABLE.withDescription(LEARNER), LEARNER_3_6)) {
            try (Client etcd = connect(learner, (call, number) -> number % 5 != 0);
                    WorkerLeaseSource workers = EtcdIds.workers(etcd);
                    RangeAllocator ranges = EtcdIds.ranges(etcd, 1);
                    LockClient locks = EtcdLocks.using(etcd)) {
                assertThat(ranges.allocate(name).from()).isPositive();
                WorkerLease worker = workers.acquire(name, 64, MAX_WAIT);
                worker.release(worker.renew().from());
                try (Hold hold = locks.mutex(name).withLease(MAX_WAIT).acquire(MAX_WAIT)) {
                    assertThat(EtcdFence.using(etcd, 0)
                                    .enter(ByteSequence.from(name, UTF_8), hold)
                                    .join())
                            .isTrue();
                }
            }
        }
    }

    @Test
    void watchThatALearnerRejects_movesOnWithoutQueries() throws Exception {
        int rejections = 12;
        LockOptions rarePolls = LockOptions.DEFAULTS.withTtl(Duration.ofMinutes(10));
        try (Client etcd = connect(LEARNER_3_6, (call, number) -> call.equals("Watch") && number <= rejections);
                LockClient waiter = EtcdLocks.using(etcd, rarePolls, CoordObserver.NONE);
                LockClient holder =
                        EtcdLocks.connect("etcd://" + Servers.shared().etcd().address())) {
            Hold held = holder.mutex(name).acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = waiter.mutex(name).acquireAsync(MAX_WAIT);
            Patiently.await("a watch is accepted", () -> calls.getOrDefault("Watch", 0) > rejections);
            assertThat(calls.get("Txn")).isLessThan(rejections);
            held.close();
            waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).close();
        }
    }

    @Test
    void onlyALearner_isNotBlamedOnTheAccount() {
        try (Client etcd = connect(LEARNER_3_6, (call, number) -> true)) {
            assertThatThrownBy(() -> EtcdIds.workers(etcd))
                    .isInstanceOf(BackendUnreachableException.class)
                    .hasMessageContaining("List the voting members");
        }
    }

    @Test
    void memberThatStops_doesNotFailAnAllocation() {
        Status stopped = Status.UNAVAILABLE.withDescription("etcdserver: server stopped");
        try (Client etcd = connect(stopped, (call, number) -> call.equals("Txn") && number == 1);
                RangeAllocator ranges = EtcdIds.ranges(etcd, 1)) {
            assertThat(ranges.allocate(name).from()).isPositive();
        }
    }

    /** Ends with the status a moment after its first message, without reaching etcd. */
    private static final class RejectedCall<Q, A> extends ClientCall<Q, A> {
        private final Status status;
        private final CompletableFuture<Q> sent = new CompletableFuture<>();

        RejectedCall(Status status) {
            this.status = status;
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            var _ = sent.thenRunAsync(() -> listener.onClose(status, new Metadata()));
        }

        @Override
        public void sendMessage(Q message) {
            sent.complete(message);
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}
    }
}
