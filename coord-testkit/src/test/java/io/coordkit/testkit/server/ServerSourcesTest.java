package io.coordkit.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ServerSourcesTest {
    private static final Map<String, String> GIVEN =
            Map.of("COORDKIT_REDIS", "redis.example:6379", "COORDKIT_REDIS_NODES", "a:1, b:2,c:3,d:4");
    private static final Optional<String> HERE = Optional.empty();
    private static final Optional<String> NO_PROGRAM = Optional.of("etcd is not on the PATH");
    private static final Optional<String> NO_DOCKER = Optional.of("no Docker answers");

    @Test
    void byDefault_aContainerComesBeforeAProcess() {
        assertThat(sources("", HERE, HERE).inContainer(ServerKind.ETCD)).isTrue();
        assertThat(sources("", HERE, NO_DOCKER).inContainer(ServerKind.ETCD)).isFalse();
    }

    @Test
    void thePropertySetsTheOrder() {
        assertThat(sources("processes,containers", HERE, HERE).inContainer(ServerKind.ETCD))
                .isFalse();
        assertThat(sources("containers, processes", HERE, NO_DOCKER).inContainer(ServerKind.ETCD))
                .isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> sources("container", HERE, HERE))
                .withMessageContaining(ServerSource.PROPERTY)
                .withMessageContaining("'container'");
    }

    @Test
    void withoutAnySource_oneLineNamesWhatIsMissing() {
        assertThatThrownBy(() -> sources("", NO_PROGRAM, NO_DOCKER).inContainer(ServerKind.ETCD))
                .hasMessageStartingWith("There is no etcd here")
                .hasMessageContaining("COORDKIT_ETCD")
                .hasMessageContaining("etcd is not on the PATH")
                .hasMessageContaining("no Docker answers")
                .hasMessageNotContaining("\n");
    }

    @Test
    void withTheEnvironmentAlone_theMessageNamesTheMissingVariable() {
        ServerSources alone = sources("environment", HERE, HERE);
        try (Servers servers = new Servers(alone)) {
            for (Map.Entry<String, Supplier<?>> asked : Map.<String, Supplier<?>>of(
                            "There is no etcd here: environment: COORDKIT_ETCD is not set",
                            servers::etcd,
                            "There is no Redis here: environment: COORDKIT_REDIS_CLUSTER is not set",
                            servers::redisCluster,
                            "There is no Redis here: environment: COORDKIT_REDIS_SENTINELS is not set",
                            servers::redisSentinels,
                            "There is no ZooKeeper here: environment: COORDKIT_ZOOKEEPER_ENSEMBLE is not set",
                            servers::zooKeeperEnsemble)
                    .entrySet()) {
                assertThatThrownBy(() -> asked.getValue().get()).hasMessage(asked.getKey());
            }
        }
        assertThatThrownBy(() -> alone.inContainer(ServerKind.REDIS)).hasMessageContaining("tests must not stop");
    }

    @Test
    void sharedServersComeFromTheEnvironment() {
        List<RedisServer> real = Servers.shared().redisNodes(2);
        String addresses = real.stream().map(RedisServer::address).collect(Collectors.joining(", "));
        Map<String, String> told = Map.of(
                "COORDKIT_REDIS_NODES", addresses, "COORDKIT_REDIS", real.get(0).address());
        List<RedisServer> nodes;
        try (Servers servers = new Servers(sources("", told, HERE, HERE))) {
            nodes = servers.redisNodes(2);
            assertThat(nodes).extracting(ServerSourcesTest::run).containsExactlyElementsOf(runs(real));
            assertThat(nodes).allMatch(node -> node.origin().contains("COORDKIT_REDIS_NODES="));
            assertThat(servers.redisNodes(2)).isSameAs(nodes);
            assertThat(run(servers.redis())).isEqualTo(run(real.get(0)));
        }
        assertThat(nodes)
                .allSatisfy(closed ->
                        assertThatThrownBy(() -> closed.command("PING")).isInstanceOf(IllegalStateException.class));
        assertThat(runs(real)).hasSize(2);
    }

    private static List<String> runs(List<RedisServer> servers) {
        return servers.stream().map(ServerSourcesTest::run).toList();
    }

    private static String run(RedisServer server) {
        return server.info("run_id");
    }

    @Test
    void ifOneOfSeveralServersIsMissing_theOthersAreClosed() {
        List<String> addresses = List.of(Servers.shared().redis().address(), "nowhere");
        List<RedisServer> opened = new ArrayList<>();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HostedServer.forEach(addresses, address -> {
                    RedisServer given = RedisServer.given(address);
                    opened.add(given);
                    return given;
                }))
                .withMessageContaining("nowhere");
        assertThat(opened)
                .singleElement()
                .satisfies(closed ->
                        assertThatThrownBy(() -> closed.command("PING")).isInstanceOf(IllegalStateException.class));
    }

    @Test
    void aForcedSourceIsNotReplacedByAnother() {
        assertThatThrownBy(() -> sources("containers", HERE, NO_DOCKER).inContainer(ServerKind.REDIS))
                .hasMessageContaining("no Docker answers");
    }

    @Test
    void theEnvironmentComesFirst_unlessThePropertySaysOtherwise() {
        assertThat(sources("", HERE, HERE).given(ServerKind.REDIS)).contains("redis.example:6379");
        assertThat(sources("processes,environment", HERE, HERE).given(ServerKind.REDIS))
                .isEmpty();
        assertThat(sources("processes,environment", NO_PROGRAM, HERE).given(ServerKind.REDIS))
                .isPresent();
        assertThat(sources("containers", HERE, HERE).given(ServerKind.REDIS)).isEmpty();
        assertThat(sources("", HERE, HERE).given(ServerKind.ETCD)).isEmpty();
    }

    @Test
    void optionsThatNameFilesOfThisMachineNeedAProcess() {
        ServerSources forced = sources("containers", HERE, HERE);
        assertThat(forced.inContainer(ServerKind.ETCD, "--cert-file", "/tmp/server.pem"))
                .isFalse();
        assertThat(forced.inContainer(ServerKind.ZOOKEEPER, "ssl.keyStore.location=/tmp/a.p12"))
                .isFalse();
        assertThat(forced.inContainer(ServerKind.REDIS, "--maxmemory", "64mb")).isTrue();
    }

    @Test
    void everyKindHasAnImageWithATag() {
        for (ServerKind kind : ServerKind.values()) {
            assertThat(kind.image()).as(kind.title()).matches("[a-z0-9./-]+:v?\\d+(\\.\\d+)*");
        }
    }

    @Test
    void anExternalServerIsReachedByAProxy_andCannotBeStopped() {
        try (RedisServer real = RedisServer.start()) {
            try (RedisServer given = RedisServer.given(real.address())) {
                assertThat(given.command("PING")).isEqualTo("PONG");
                assertThat(given.version()).isEqualTo(real.version());
                assertThat(given.origin()).contains("COORDKIT_REDIS=" + real.address());
                for (ThrowingCallable hurt : List.<ThrowingCallable>of(
                        given::kill9,
                        given::stop,
                        given::pause,
                        given::disconnect,
                        given::restart,
                        given::restartEmpty)) {
                    assertThatThrownBy(hurt).isInstanceOf(UnsupportedOperationException.class);
                }
                assertThatThrownBy(given::kill9).hasMessageContaining("tests must not stop it");
            }
            assertThat(real.command("PING")).isEqualTo("PONG");
        }
    }

    @Test
    void severalExternalServersCanBeNamed() {
        assertThat(sources("", HERE, HERE).givenGroup(ServerKind.REDIS, "NODES", 3))
                .contains(List.of("a:1", "b:2", "c:3"));
        assertThat(sources("", HERE, HERE).givenGroup(ServerKind.REDIS, "NODES", 2))
                .contains(List.of("a:1", "b:2"));
        assertThat(sources("", HERE, HERE).givenGroup(ServerKind.ETCD, "CLUSTER", 3))
                .isEmpty();
        assertThat(sources("containers", HERE, HERE).givenGroup(ServerKind.REDIS, "NODES", 3))
                .isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> sources("", HERE, HERE).givenGroup(ServerKind.REDIS, "NODES", 5))
                .withMessageContainingAll("COORDKIT_REDIS_NODES", "5", "a:1, b:2,c:3,d:4");
    }

    @Test
    void anExternalClusterIsFound_inAnyOrderOfItsServers() {
        RedisCluster real = Servers.shared().redisCluster();
        List<String> addresses = new ArrayList<>(
                real.servers().stream().map(RedisServer::address).toList());
        Collections.reverse(addresses);
        try (RedisCluster given = RedisCluster.given("COORDKIT_REDIS_CLUSTER", addresses)) {
            assertThat(given.servers()).hasSize(6);
            for (String key : List.of("a", "b", "c", "d")) {
                assertThat(id(given.masterOf(key))).isEqualTo(id(real.masterOf(key)));
            }
        }
        assertThatThrownBy(() -> RedisCluster.given("COORDKIT_REDIS_CLUSTER", addresses.subList(0, 4)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("COORDKIT_REDIS_CLUSTER")
                .hasMessageContaining("3 masters");
    }

    private static String id(RedisServer server) {
        return server.command("CLUSTER", "MYID");
    }

    @Test
    void externalSentinelsNameTheOtherServers() {
        RedisSentinels real = Servers.shared().redisSentinels();
        List<String> addresses =
                real.sentinels().stream().map(RedisServer::address).toList();
        try (RedisSentinels given = RedisSentinels.given("COORDKIT_REDIS_SENTINELS", addresses)) {
            assertThat(given.replicas()).hasSize(2);
            assertThat(given.primary().info("run_id")).isEqualTo(real.primary().info("run_id"));
        }
        List<String> strangers = List.of(Servers.shared().redis().address());
        assertThatThrownBy(() -> RedisSentinels.given("COORDKIT_REDIS_SENTINELS", strangers))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aMalformedAddressIsRefused_andItsVariableIsNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RedisServer.given("nowhere"))
                .withMessageContaining("COORDKIT_REDIS")
                .withMessageContaining("nowhere");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MariaDbServer.given("secret@"))
                .withMessageContaining("COORDKIT_MARIADB")
                .withMessageNotContaining("secret");
    }

    private static ServerSources sources(String order, Optional<String> noProcess, Optional<String> noContainer) {
        return sources(order, GIVEN, noProcess, noContainer);
    }

    private static ServerSources sources(
            String order, Map<String, String> told, Optional<String> noProcess, Optional<String> noContainer) {
        return new ServerSources(
                ServerSource.order(order),
                variable -> Optional.ofNullable(told.get(variable)),
                kind -> noProcess,
                kind -> noContainer);
    }
}
