package io.coordkit.samples.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.service.Lifetime;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.TestServer;
import io.coordkit.testkit.server.ZooKeeperServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.GetOption;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Registers small gRPC servers in etcd and ZooKeeper, and calls them over a channel that finds them there. */
@CoordkitServers(own = true)
@Tag("extended")
class DiscoveryTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final int SOME = 6;

    private static EtcdServer etcd;
    private static ZooKeeperServer zooKeeper;
    private static Shop one;
    private static Shop two;

    private final Lifetime lifetime = new Lifetime();

    @BeforeAll
    static void start(EtcdServer ownEtcd, ZooKeeperServer ownZooKeeper) throws Exception {
        etcd = ownEtcd;
        zooKeeper = ownZooKeeper;
        one = new Shop();
        two = new Shop();
    }

    @AfterAll
    static void stop() {
        one.close();
        two.close();
    }

    @AfterEach
    void closeClients() {
        lifetime.close();
    }

    private static TestServer server(StoreUri.Kind kind) {
        return kind == StoreUri.Kind.ETCD ? etcd : zooKeeper;
    }

    private static StoreUri uri(StoreUri.Kind kind, String service) {
        return StoreUri.parse(kind + "://" + server(kind).address() + "/" + service);
    }

    /** Calls the service several times, and returns the number of calls that the first and the second shop got. */
    private static List<Integer> calls(ManagedChannel channel) {
        int before = one.calls();
        int beforeTwo = two.calls();
        IntStream.range(0, SOME).forEach(call -> {
            var _ = HealthGrpc.newBlockingStub(channel)
                    .withWaitForReady()
                    .withDeadlineAfter(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)
                    .check(HealthCheckRequest.getDefaultInstance());
        });
        return List.of(one.calls() - before, two.calls() - beforeTwo);
    }

    private static void awaitCalls(String what, ManagedChannel channel, int toOne, int toTwo) {
        Patiently.await(what, MAX_WAIT, () -> calls(channel).equals(List.of(toOne, toTwo)));
    }

    private ManagedChannel channel(StoreUri uri) {
        DiscoveredService service = lifetime.owns(DiscoveredService.at(uri));
        ManagedChannel channel = Grpc.newChannelBuilder(
                        service.target(), InsecureChannelCredentials.create(), service.resolvers())
                .build();
        lifetime.owns(channel::shutdownNow);
        return channel;
    }

    private Registration register(StoreUri uri, Shop shop) {
        return lifetime.owns(Registration.of(uri, "till", shop.address()));
    }

    @ParameterizedTest
    @EnumSource
    void calls_goToAllRegisteredAndHealthyServers_evenWhileTheStoreIsAway(StoreUri.Kind kind) {
        StoreUri shop = uri(kind, "shop");
        ManagedChannel channel = channel(shop);
        Registration first = register(shop, one);
        Registration second = register(shop, two);
        awaitCalls("calls to both", channel, SOME / 2, SOME / 2);

        two.setHealthy(false);
        awaitCalls("calls only to the healthy one", channel, SOME, 0);
        two.setHealthy(true);
        awaitCalls("calls to both again", channel, SOME / 2, SOME / 2);

        server(kind).kill9();
        channel.enterIdle(); // the next call resolves the service again
        awaitCalls("calls to the last known addresses", channel, SOME / 2, SOME / 2);

        server(kind).restartEmpty();
        awaitCalls("both have registered again", channel(shop), SOME / 2, SOME / 2);

        second.close();
        awaitCalls("calls only to the registered one", channel, SOME, 0);
        first.close();
        assertThat(calls(channel)).as("the last known address stays").containsExactly(SOME, 0);
    }

    @Test
    void etcd_hasTheFormatOfGoPrograms() throws Exception {
        StoreUri store = StoreUri.parse("etcd://" + etcd.address());
        Client client = lifetime.owns(
                Client.builder().endpoints("http://" + etcd.address()).build());
        register(store, one);
        Patiently.await("a registration", MAX_WAIT, () -> !entries(client).isEmpty());
        assertThat(entries(client)).singleElement().satisfies(entry -> {
            assertThat(entry.getKey()).isEqualTo(bytes("till/" + one.address()));
            assertThat(entry.getValue())
                    .isEqualTo(bytes("{\"Op\":0,\"Addr\":\"" + one.address() + "\",\"Metadata\":null}"));
            assertThat(entry.getLease()).isNotZero();
        });

        client.getKVClient().put(bytes("till/other"), bytes("no address")).get();
        client.getKVClient()
                .put(
                        bytes("till/" + two.address()),
                        bytes("{\"Op\":0,\"Addr\":\"" + two.address() + "\",\"Metadata\":{\"zone\":\"b\"}}"))
                .get();
        awaitCalls("calls to both", channel(StoreUri.parse(store.of("till"))), SOME / 2, SOME / 2);
    }

    private static List<KeyValue> entries(Client client) {
        return client.getKVClient()
                .get(bytes("till/"), GetOption.builder().isPrefix(true).build())
                .join()
                .getKvs();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Test
    void malformedUri_isRefused() {
        for (String wrong :
                List.of("etcd://host", "etcd://ann:secret@host:1/a", "consul://host:1/a", "etcd://h:1/a/b")) {
            assertThatThrownBy(() -> StoreUri.parse(wrong))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("etcd://HOST:PORT/SERVICE")
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(() -> StoreUri.parse("etcd://host:1,other:70000")).hasMessageContaining("other:70000");
        assertThatThrownBy(() -> StoreUri.parseService("etcd://host:2379"))
                .hasMessageContaining("name of a service")
                .hasMessageContaining("etcd://host:2379/inventory");
    }
}
