package io.coordkit.txn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.HaProxy;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.testkit.server.TestCertificates;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The channel's clock stands still unless a test moves it, so connections age only on purpose. */
@Tag("extended")
class BalancedChannelTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration MAX_AGE = Duration.ofSeconds(15);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final String SLOW = "slow";

    private final AtomicLong clock = new AtomicLong();
    private final AtomicInteger orders = new AtomicInteger();
    private final CompletableFuture<BranchReply> slowTry = new CompletableFuture<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    private Path folder;

    /** An instance of a participant. It answers at once, except for the first try of {@link #SLOW}. */
    private final class Instance {
        final Set<String> gids = ConcurrentHashMap.newKeySet();
        final Set<String> authorities = ConcurrentHashMap.newKeySet();
        final AtomicInteger accepted = new AtomicInteger();
        final AtomicInteger ended = new AtomicInteger();
        final AtomicInteger failed = new AtomicInteger();
        final Server server;
        volatile boolean closing;
        volatile @Nullable StatusException failure;

        Instance() throws IOException {
            this(InsecureServerCredentials.create());
        }

        Instance(ServerCredentials credentials) throws IOException {
            BranchEndpoint stock = call -> gids.add(call.gid()) && call.gid().equals(SLOW)
                    ? slowTry
                    : CompletableFuture.completedStage(new BranchReply.Done());
            server = Grpc.newServerBuilderForPort(0, credentials)
                    .addService(GrpcParticipants.service(Map.of("stock", stock), Access.open()))
                    .intercept(new ServerInterceptor() {
                        @Override
                        public <Q, A> ServerCall.Listener<Q> interceptCall(
                                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                            authorities.add(String.valueOf(call.getAuthority()));
                            if (closing) {
                                call.close(Status.UNAVAILABLE, new Metadata());
                                return new ServerCall.Listener<>() {};
                            }
                            StatusException answer = failure;
                            if (answer != null) {
                                failed.incrementAndGet();
                                call.close(answer.getStatus(), new Metadata());
                                return new ServerCall.Listener<>() {};
                            }
                            return next.startCall(call, headers);
                        }
                    })
                    .addTransportFilter(new ServerTransportFilter() {
                        @Override
                        public Attributes transportReady(Attributes attributes) {
                            accepted.incrementAndGet();
                            return attributes;
                        }

                        @Override
                        public void transportTerminated(Attributes attributes) {
                            ended.incrementAndGet();
                        }
                    })
                    .build()
                    .start();
            opened.push(server::shutdownNow);
        }

        int port() {
            return server.getPort();
        }

        boolean wasCalled() {
            return !gids.isEmpty();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        opened.push(resource);
        return resource;
    }

    private HaProxy haProxy(Instance... instances) throws IOException {
        return closedLater(HaProxy.start(
                folder,
                HaProxy.Mode.TCP,
                Stream.of(instances).map(Instance::port).toList()));
    }

    private LoopbackName name(int... ports) {
        return closedLater(new LoopbackName(ports));
    }

    private BalancedChannel channel(LoopbackName name, Duration probeTimeout) {
        BalancedChannel channel = new BalancedChannel(name.channel().directExecutor(), clock::get, probeTimeout);
        opened.push(channel::shutdownNow);
        return channel;
    }

    private BranchEndpoint endpoint(LoopbackName name) {
        return endpoint(channel(name, MAX_WAIT), MAX_WAIT);
    }

    private static BranchEndpoint endpoint(BalancedChannel channel, Duration callTimeout) {
        return GrpcParticipants.endpoint(channel, Access.open(), callTimeout);
    }

    private BranchEndpoint endpoint(String uri, Map<String, String> settings) {
        return closedLater(new GrpcEndpointProvider().open(URI.create(uri), new Settings("", settings), MAX_WAIT));
    }

    private void pass(Duration time) {
        clock.addAndGet(time.toNanos());
    }

    private static CompletableFuture<BranchReply> call(BranchEndpoint endpoint, String gid, Operation operation) {
        TxnOrigin origin = new TxnOrigin("shop", "shop/1", 1, Instant.now().plus(Duration.ofMinutes(30)));
        return endpoint.call(new BranchCall(gid, "1", "stock", operation, 1, origin, Payload.of(new byte[0]), ""))
                .toCompletableFuture();
    }

    private void order(BranchEndpoint endpoint) {
        String gid = "order-" + orders.incrementAndGet();
        call(endpoint, gid, Operation.TRY).join();
        call(endpoint, gid, Operation.CONFIRM).join();
    }

    private void orderUntil(BranchEndpoint endpoint, String what, BooleanSupplier condition) {
        Patiently.await(what, MAX_WAIT, () -> {
            order(endpoint);
            return condition.getAsBoolean();
        });
    }

    private void orderUntilCalled(BranchEndpoint endpoint, Instance... instances) {
        orderUntil(
                endpoint, "a call at each instance", () -> Stream.of(instances).allMatch(Instance::wasCalled));
    }

    /** Leaves the other instance drained. */
    private BranchEndpoint connectOnlyTo(Instance instance, Instance other, HaProxy proxy) {
        proxy.drain(other.port());
        BranchEndpoint endpoint = endpoint(name(proxy.port()));
        orderUntil(endpoint, "all connections", () -> instance.accepted.get() == ConnectionBalancer.CONNECTIONS);
        return endpoint;
    }

    private static void assertTimesOut(CompletableFuture<BranchReply> call) {
        assertThatThrownBy(call::join).hasMessageContaining("DEADLINE_EXCEEDED");
    }

    private static long instancesOf(String gid, Instance... instances) {
        return Stream.of(instances).filter(each -> each.gids.contains(gid)).count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpcs://localhost:%d?balance=true", "grpcs:dns:///localhost:%d?balance=true"})
    void calls_reachAllInstancesBehindOneAddress_underTheHostName(String uri) throws IOException {
        TestCertificates files = closedLater(TestCertificates.create());
        ServerCredentials tls = TlsServerCredentials.create(
                files.serverCertificate().toFile(), files.serverKey().toFile());
        Instance[] instances = {new Instance(tls), new Instance(tls), new Instance(tls)};
        int port = haProxy(instances).port();
        BranchEndpoint endpoint =
                endpoint(uri.formatted(port), Map.of("ca", files.ca().toString()));

        orderUntilCalled(endpoint, instances);

        assertThat(instances).allSatisfy(each -> assertThat(each.authorities).containsExactly("localhost:" + port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?balance=false"})
    void calls_useOneConnection_withoutTheSetting(String query) throws IOException {
        Instance instance = new Instance();
        BranchEndpoint endpoint = endpoint("grpc://127.0.0.1:" + instance.port() + query, Map.of());

        IntStream.range(0, 20).forEach(each -> order(endpoint));

        assertThat(instance.accepted).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"?balance", "?balance=hidden", "?balance=true&secret=hidden", "?secret=hidden&balance=true"})
    void anotherQuery_isRejectedWithTheRightForm(String query) {
        assertThatThrownBy(() -> endpoint("grpc://127.0.0.1:7002" + query, Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("?balance=true")
                .hasMessageNotContaining("hidden");
    }

    @Test
    void aNewAddress_getsCalls_andARemovedOneGetsNoMore() throws IOException {
        Instance first = new Instance();
        Instance second = new Instance();
        Instance added = new Instance();
        LoopbackName name = name(first.port(), second.port());
        BranchEndpoint endpoint = endpoint(name);
        orderUntilCalled(endpoint, first, second);

        name.resolveTo(second.port(), added.port());
        pass(SECOND);
        orderUntilCalled(endpoint, added);

        first.gids.clear();
        IntStream.range(0, 2 * ConnectionBalancer.CONNECTIONS).forEach(each -> order(endpoint));
        assertThat(first.gids).isEmpty();
    }

    @Test
    void aNewInstanceBehindOneAddress_getsCalls_whenTheConnectionsAreOld() throws IOException {
        Instance first = new Instance();
        Instance added = new Instance();
        HaProxy proxy = haProxy(first, added);
        BranchEndpoint endpoint = connectOnlyTo(first, added, proxy);

        proxy.ready(added.port());
        pass(MAX_AGE);

        orderUntilCalled(endpoint, added);
    }

    @Test
    void oldConnections_stayOnlyForRunningCallsAndOpenBranches() throws IOException {
        Instance first = new Instance();
        Instance second = new Instance();
        HaProxy proxy = haProxy(first, second);
        BranchEndpoint endpoint = connectOnlyTo(first, second, proxy);
        call(endpoint, "prepared", Operation.TRY).join();
        call(endpoint, "abandoned", Operation.TRY).join();
        CompletableFuture<BranchReply> running = call(endpoint, SLOW, Operation.CONFIRM); // pins nothing
        Patiently.await("the running call", MAX_WAIT, () -> first.gids.contains(SLOW));

        proxy.ready(second.port());
        proxy.drain(first.port());
        pass(MAX_AGE);
        orderUntilCalled(endpoint, second);
        pass(SECOND);
        orderUntil(endpoint, "unused connections close", () -> first.ended.get() >= ConnectionBalancer.CONNECTIONS - 3);

        slowTry.complete(new BranchReply.Done());
        assertThat(running.join()).isEqualTo(new BranchReply.Done());
        call(endpoint, "prepared", Operation.PRE_COMMIT).join();
        call(endpoint, "prepared", Operation.CONFIRM).join();
        assertThat(second.gids).doesNotContain("prepared");

        pass(Duration.ofHours(1));
        orderUntil(endpoint, "all old connections close", () -> first.ended.get() == ConnectionBalancer.CONNECTIONS);
    }

    @Test
    void aBranch_staysWithItsInstance_afterASlowTryHasTimedOut() throws IOException {
        Instance[] instances = {new Instance(), new Instance(), new Instance()};
        BalancedChannel channel = channel(name(haProxy(instances).port()), MAX_WAIT);
        BranchEndpoint endpoint = endpoint(channel, MAX_WAIT);
        orderUntilCalled(endpoint, instances);
        pass(Duration.ofSeconds(5));

        assertTimesOut(call(endpoint(channel, SECOND), SLOW, Operation.TRY));
        slowTry.complete(new BranchReply.Done());

        for (int retry = 0; retry < ConnectionBalancer.CONNECTIONS; retry++) {
            assertThat(call(endpoint, SLOW, Operation.TRY)).succeedsWithin(MAX_WAIT);
        }
        call(endpoint, SLOW, Operation.CANCEL).join();
        assertThat(instancesOf(SLOW, instances)).isOne();
    }

    static Stream<StatusException> failures() {
        return Stream.of(Status.UNKNOWN.asException(), RefusalStatuses.busy(), RefusalStatuses.closing());
    }

    private static boolean succeeds(BranchEndpoint endpoint, String gid, Operation operation) {
        return call(endpoint, gid, operation)
                .handle((reply, failure) -> failure == null)
                .join();
    }

    /** Other orders take turns in between, so that round robin alone would often return to the broken instance. */
    @ParameterizedTest
    @MethodSource("failures")
    void aFailedTry_isRetriedAtAnotherAddress(StatusException failure) throws IOException {
        Instance broken = new Instance();
        Instance other = new Instance();
        BranchEndpoint endpoint = endpoint(name(broken.port(), other.port()));
        orderUntilCalled(endpoint, broken, other);
        broken.failure = failure;
        List<String> failed = new ArrayList<>();
        Patiently.await("failed tries", MAX_WAIT, () -> {
            String gid = "order-" + orders.incrementAndGet();
            if (!succeeds(endpoint, gid, Operation.TRY)) {
                failed.add(gid);
            }
            return failed.size() == ConnectionBalancer.CONNECTIONS;
        });

        assertThat(failed).allMatch(gid -> succeeds(endpoint, gid, Operation.TRY));
        assertThat(failed).allMatch(gid -> succeeds(endpoint, gid, Operation.CONFIRM));
    }

    @ParameterizedTest
    @EnumSource(names = {"TRY", "CONFIRM"})
    void aFailedCall_leavesItsInstance_behindOneAddress(Operation operation) throws IOException {
        Instance broken = new Instance();
        Instance other = new Instance();
        BranchEndpoint endpoint = endpoint(name(haProxy(broken, other).port()));
        orderUntilCalled(endpoint, broken, other);
        broken.failure = operation == Operation.TRY ? Status.UNKNOWN.asException() : null;
        Patiently.await("a branch at the first instance", MAX_WAIT, () -> {
            String gid = "order-" + orders.incrementAndGet();
            return !succeeds(endpoint, gid, Operation.TRY) || broken.gids.contains(gid);
        });
        broken.failure = Status.UNKNOWN.asException();

        assertThat(IntStream.rangeClosed(0, ConnectionBalancer.CONNECTIONS + 1))
                .anyMatch(retry -> succeeds(endpoint, "order-" + orders.get(), operation));
    }

    /** On MariaDB, only the instance that has prepared an XA branch can commit it. */
    @Test
    void aFailedConfirm_isRetriedOnceAtItsInstance() throws IOException {
        Instance[] instances = {new Instance(), new Instance()};
        BranchEndpoint endpoint = endpoint(name(instances[0].port(), instances[1].port()));
        orderUntilCalled(endpoint, instances);
        for (int order = 0; order < ConnectionBalancer.CONNECTIONS; order++) {
            String gid = "prepared-" + order;
            assertThat(succeeds(endpoint, gid, Operation.TRY)).isTrue();
            Instance preparing = instances[instances[0].gids.contains(gid) ? 0 : 1];
            preparing.failure = Status.UNKNOWN.asException();
            assertThat(succeeds(endpoint, gid, Operation.CONFIRM)).isFalse();
            preparing.failure = null;

            assertThat(succeeds(endpoint, gid, Operation.CONFIRM)).isTrue();
            assertThat(instancesOf(gid, instances)).isOne();
        }
    }

    /** The first attempt may still prepare the branch, which only that instance can then commit. */
    @Test
    void aFailedTry_staysWithItsInstance_afterAnEarlierAttemptHasTimedOut() throws IOException {
        Instance[] instances = {new Instance(), new Instance()};
        BalancedChannel channel = channel(name(instances[0].port(), instances[1].port()), MAX_WAIT);
        BranchEndpoint endpoint = endpoint(channel, MAX_WAIT);
        orderUntilCalled(endpoint, instances);
        assertTimesOut(call(endpoint(channel, SECOND), SLOW, Operation.TRY));
        Patiently.await("the first attempt", MAX_WAIT, () -> instancesOf(SLOW, instances) == 1);
        Instance preparing = instances[instances[0].gids.contains(SLOW) ? 0 : 1];
        preparing.failure = RefusalStatuses.busy();

        IntStream.range(0, 3).forEach(retry -> succeeds(endpoint, SLOW, Operation.TRY));

        assertThat(preparing.failed).hasValue(3);
    }

    /** An application's own server may keep listening, and answer only that its participants are closed. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBranch_movesOn_whenItsInstanceHasClosed(boolean stillListens) throws Exception {
        Instance gone = new Instance();
        Instance other = new Instance();
        LoopbackName name = name(gone.port());
        BranchEndpoint endpoint = endpoint(name);
        call(endpoint, "prepared", Operation.TRY).join();
        name.resolveTo(gone.port(), other.port());
        pass(SECOND);
        orderUntilCalled(endpoint, other);

        gone.closing = true;
        if (!stillListens) {
            gone.server.shutdownNow().awaitTermination();
        }

        Patiently.await(
                "the confirm",
                MAX_WAIT,
                () -> call(endpoint, "prepared", Operation.CONFIRM)
                        .handle((reply, failure) -> failure == null)
                        .join());
        assertThat(other.gids).contains("prepared");
    }

    @Test
    void aClosingInstanceBehindOneAddress_losesItsConnections() throws IOException {
        Instance closing = new Instance();
        Instance other = new Instance();
        HaProxy proxy = haProxy(closing, other);
        BranchEndpoint endpoint = connectOnlyTo(closing, other, proxy);

        proxy.ready(other.port());
        proxy.drain(closing.port());
        closing.closing = true;

        Patiently.await("new connections", MAX_WAIT, () -> {
            var _ = call(endpoint, "order", Operation.CONFIRM);
            return other.accepted.get() == ConnectionBalancer.CONNECTIONS;
        });
    }

    @Test
    void aSilentInstance_losesItsCalls_andTheOtherKeepsItsConnections() throws IOException {
        Instance silent = new Instance();
        Instance other = new Instance();
        TcpProxy network = closedLater(TcpProxy.to(silent.port()));
        int viaNetwork = URI.create("grpc://" + network.address()).getPort();
        BalancedChannel channel = channel(name(viaNetwork, other.port()), Duration.ofSeconds(5));
        BranchEndpoint endpoint = endpoint(channel, MAX_WAIT);
        int perAddress = ConnectionBalancer.CONNECTIONS / 2;
        orderUntil(
                endpoint,
                "all connections",
                () -> List.of(silent, other).stream()
                        .allMatch(each -> each.wasCalled() && each.accepted.get() == perAddress));
        Patiently.await("a branch at the first instance", MAX_WAIT, () -> {
            call(endpoint, "pinned-" + orders.incrementAndGet(), Operation.TRY).join();
            return silent.gids.contains("pinned-" + orders.get());
        });
        String pinned = "pinned-" + orders.get();

        network.cut();
        pass(Duration.ofSeconds(5));
        Duration silenceOfAnUnbalancedChannel = Duration.ofMillis(4_100);
        assertTimesOut(call(endpoint(channel, silenceOfAnUnbalancedChannel), pinned, Operation.CONFIRM));

        Patiently.await("the confirm at the other instance", MAX_WAIT, () -> {
            var _ = call(endpoint, pinned, Operation.CONFIRM);
            return other.gids.contains(pinned);
        });
        IntStream.range(0, 2 * ConnectionBalancer.CONNECTIONS).forEach(each -> order(endpoint));
        assertThat(other.accepted).hasValue(perAddress);
    }
}
