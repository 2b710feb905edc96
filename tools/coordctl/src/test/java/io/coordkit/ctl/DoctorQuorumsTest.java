package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.ZooKeeperServer;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.auth.Permission;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd and ZooKeeper. */
@CoordkitServers
@Tag("extended")
class DoctorQuorumsTest {
    @Test
    void etcd_isNotWrittenTo_andItsRightsAreChecked(@CoordkitServers(own = true) EtcdServer etcd) throws Exception {
        try (Client client =
                Client.builder().endpoints("http://" + etcd.address()).build()) {
            DoctorRun.of(Map.of("coordkit.locks.uri", "etcd://" + etcd.address(), "coordkit.locks.ttl", "PT1S"))
                    .exits(ExitCode.DONE)
                    .hasNo("unchecked")
                    .has("ok", "rights")
                    .has("ok", "compaction", "--auto-compaction-retention")
                    .has("warning", "members")
                    .has("warning", "ttl");
            assertThat(client.getKVClient().get(bytes("any")).get().getHeader().getRevision())
                    .isEqualTo(1);

            Auth auth = client.getAuthClient();
            for (String name : List.of("root", "shop")) {
                auth.userAdd(bytes(name), bytes("s3cretWord")).get();
                auth.roleAdd(bytes(name)).get();
                auth.userGrantRole(bytes(name), bytes(name)).get();
            }
            auth.roleGrantPermission(bytes("shop"), bytes("ck/"), bytes("ck0"), Permission.Type.READ)
                    .get();
            auth.roleGrantPermission(bytes("shop"), bytes("shop/"), bytes("shop0"), Permission.Type.READWRITE)
                    .get();
            auth.authEnable().get();
        }
        String uri = "etcd://shop:s3cretWord@" + etcd.address();

        DoctorRun.ofLocks(uri)
                .exits(ExitCode.FAILED)
                .has("problem", "rights", "readwrite on the prefix ck/")
                .hides("s3cretWord");
        DoctorRun.of(Map.of("coordkit.locks.uri", uri, "coordkit.key-prefix", "shop"))
                .exits(ExitCode.DONE)
                .has("ok", "rights");
        DoctorRun.ofLocks(uri.replace("s3cretWord", "wr0ngSecret"))
                .exits(ExitCode.FAILED)
                .has("problem", "connection", "Correct the user")
                .hides("wr0ngSecret");
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    /** The second member rejects every call as a learner of etcd 3.6 does. */
    @Test
    void etcdLearner_doesNotFailTheChecksOfTheCluster(EtcdServer etcd) throws Exception {
        Server learner = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
                        return ServerMethodDefinition.create(KVGrpc.getRangeMethod(), (call, headers) -> {
                            call.close(
                                    Status.FAILED_PRECONDITION.withDescription(
                                            "etcdserver: rpc not supported for learner"),
                                    new Metadata());
                            return new ServerCall.Listener<>() {};
                        });
                    }
                })
                .build()
                .start();
        try {
            DoctorRun.ofLocks("etcd://127.0.0.1:" + learner.getPort() + "," + etcd.address())
                    .has("ok", "rights")
                    .has("ok", "alarms")
                    .has("warning", "members");
        } finally {
            learner.shutdownNow();
        }
    }

    @Test
    void etcdWithTinyTransactions_isAProblem() {
        try (EtcdServer etcd = EtcdServer.start("--max-txn-ops=4")) {
            DoctorRun.ofLocks("etcd://" + etcd.address())
                    .exits(ExitCode.FAILED)
                    .has("problem", "rights", "--max-txn-ops");
        }
    }

    @Test
    @Tag("topology")
    void etcdCluster_namesTheMemberThatIsDown() {
        List<EtcdServer> members = EtcdServer.startCluster(3);
        try {
            String uri = "etcd://" + members.stream().map(EtcdServer::address).collect(Collectors.joining(","));
            DoctorRun.ofLocks(uri).exits(ExitCode.DONE).has("ok", "members");

            EtcdServer follower = members.stream()
                    .filter(member -> !member.isLeader())
                    .findFirst()
                    .orElseThrow();
            follower.kill9();
            DoctorRun.ofLocks(uri)
                    .exits(ExitCode.UNREACHABLE)
                    .has("problem", "connection", "Member " + follower.address());
        } finally {
            members.forEach(EtcdServer::close);
        }
    }

    @Test
    void zooKeeper_isNotWrittenTo_andItsRightsAndSessionsAreChecked(ZooKeeperServer server) throws Exception {
        String chroot = "/doctor-" + UUID.randomUUID();
        String uri = "zk://shop:s3cretWord@" + server.address() + chroot;

        DoctorRun.ofLocks(uri)
                .exits(ExitCode.DONE)
                .has("ok", "rights", chroot + "/coordkit")
                .has("ok", "session timeout")
                .has("warning", "server", "ensemble")
                .hides("s3cretWord");
        ZooKeeper session = new ZooKeeper(server.address(), 60_000, event -> {});
        try {
            assertThat(session.getChildren("/", false)).noneMatch(name -> name.startsWith("doctor-"));
        } finally {
            session.close();
        }

        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(Map.of("coordkit.locks.uri", uri)))) {
            kit.locks().mutex("a").acquire(Duration.ofMinutes(1)).close();
        }
        DoctorRun.ofLocks(uri).exits(ExitCode.DONE).has("ok", "rights");
        DoctorRun.of(Map.of(
                        "coordkit.locks.uri", uri.replace("s3cretWord", "wr0ngSecret"), "coordkit.locks.ttl", "P1D"))
                .exits(ExitCode.FAILED)
                .has("problem", "rights")
                .has("problem", "session timeout", "maxSessionTimeout");
    }

    @Test
    @Tag("topology")
    void zooKeeperEnsemble_needsAShortSyncLimit() {
        List<ZooKeeperServer> servers = ZooKeeperServer.startEnsemble(3, "tickTime=2000", "syncLimit=5");
        try {
            String uri = "zk://" + ZooKeeperServer.addresses(servers);
            DoctorRun.of(Map.of("coordkit.locks.uri", uri, "coordkit.locks.ttl", "PT31S"), "--strict")
                    .exits(ExitCode.DONE);
            DoctorRun.ofLocks(uri).exits(ExitCode.DONE).has("warning", "server", "needs 10000 ms");
        } finally {
            servers.forEach(ZooKeeperServer::close);
        }
    }
}
