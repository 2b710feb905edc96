package io.coordkit.lock.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Applications that share a ZooKeeper through key prefixes and accounts, and passwords that change. */
@Tag("platform")
class ZooKeeperAccountsTest {
    private static final Duration MAX_WAIT = ofSeconds(60);
    private static ZooKeeperServer server;
    private static CuratorFramework operator;

    @BeforeAll
    static void start() throws Exception {
        server = ZooKeeperServer.start(
                "DigestAuthenticationProvider.superDigest=" + DigestAuthenticationProvider.generateDigest("root:root"));
        operator = Nodes.curator(server.address(), MAX_WAIT);
        operator.getZookeeperClient().getZooKeeper().addAuthInfo("digest", "root:root".getBytes(UTF_8));
    }

    @AfterAll
    static void stop() {
        operator.close();
        server.close();
    }

    @Test
    void keyPrefix_liesBelowChrootOrNamespace_andSeparatesLocks() throws Exception {
        Settings own = new Settings("", Map.of("key-prefix", "apps/shop"))
                .withClients(Map.of("zookeeper", operator.usingNamespace("space")));
        try (LockClient shop = open(server.address() + "/space", Map.of("key-prefix", "apps/shop"));
                LockClient sameShop = Locks.open("app:zookeeper", own, CoordObserver.NONE);
                LockClient plain = open(server.address() + "/space", Map.of())) {
            shop.mutex("a").acquire(MAX_WAIT);
            shop.readWrite("b").write().acquire(MAX_WAIT);
            assertThat(Nodes.children(operator, "/space/apps/shop/coordkit"))
                    .containsExactlyInAnyOrder("lock-v1", "rw-v1");
            assertThat(sameShop.mutex("a").tryAcquire()).isEmpty();
            assertThat(sameShop.admin().list("", 10)).containsExactly("a");
            assertThat(sameShop.admin().writers().inspect("b")).isPresent();
            assertThat(plain.admin().list("", 10)).isEmpty();
            plain.mutex("a").acquire(MAX_WAIT).close();
        }
    }

    @Test
    void account_needsRightsOnlyBelowItsPrefix() throws Exception {
        operator.create().withACL(only("root:root")).forPath("/strict");
        operator.create().withACL(only("root:root")).forPath("/strict/coordkit");
        operator.create().withACL(only("root:root")).forPath("/strict/coordkit/lock-v1");
        operator.create().withACL(only("shop:secret")).forPath("/strict/shop");
        Map<String, String> settings = Map.of("key-prefix", "strict/shop", "user", "shop", "password", "secret");
        try (LockClient locks = open(server.address(), settings)) {
            locks.mutex("a").withLease(MAX_WAIT).acquire(MAX_WAIT).close();
        }
        try (LockClient locks = open("shop:secret@" + server.address() + "/strict", Map.of("key-prefix", "shop"))) {
            locks.mutex("a").acquire(MAX_WAIT).close();
        }
        assertThatThrownBy(() -> open(server.address(), Map.of("password", "secret")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Add the user")
                .hasMessageNotContaining("secret");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void newPassword_isAdmittedToTheNodes_andOldProcessesContinue(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "old\n");
        try (LossyProxy proxy = LossyProxy.to(server.address());
                LockClient rotating = open("shop@" + proxy.address() + "/first", Map.of("password-file", "" + file));
                LockClient late = open("shop:old@" + server.address() + "/first", Map.of())) {
            Hold held = rotating.mutex("held").acquire(MAX_WAIT);
            assertThatThrownBy(() -> open("shop:new@" + server.address() + "/first", Map.of()))
                    .isInstanceOf(ConfigurationException.class);
            Files.writeString(file, "new\n");
            String queue = "/first" + ZooKeeperPaths.queue("held");
            String node = queue + "/" + Nodes.children(operator, queue).get(0);
            ACL admitted = only("shop:new").get(0);
            Patiently.await("the new password is admitted", () -> rights(node).contains(admitted));
            assertThat(rights("/first")).contains(admitted);
            proxy.resetConnections();
            rotating.mutex("later").acquire(MAX_WAIT);
            try (LockClient restarted = open("shop:new@" + server.address() + "/first", Map.of())) {
                for (LockClient other : List.of(late, restarted)) {
                    assertThat(other.mutex("held").tryAcquire()).isEmpty();
                    assertThat(other.mutex("later").tryAcquire()).isEmpty();
                }
                held.check();
                held.close();
                restarted.mutex("held").acquire(MAX_WAIT).close();
            }
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void rightsThatChangeBeforeTheFile_stopLocksOnlyUntilThen(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "old");
        String top = "/second" + ZooKeeperPaths.TOP;
        try (LockClient locks = open("shop@" + server.address() + "/second", Map.of("password-file", "" + file))) {
            locks.mutex("held").acquire(MAX_WAIT);
            operator.setACL().withACL(only("shop:new")).forPath(top);
            assertThatThrownBy(() -> locks.admin().list("", 1)).hasMessageContaining("NoAuth");
            Files.writeString(file, "new");
            locks.mutex("later").acquire(MAX_WAIT).close();
            assertThat(rights(top)).isEqualTo(only("shop:new"));
        }
    }

    private static List<ACL> only(String login) throws Exception {
        // ZooKeeper asks whether the list contains null, which List.of rejects.
        return new ArrayList<>(
                List.of(new ACL(Perms.ALL, new Id("digest", DigestAuthenticationProvider.generateDigest(login)))));
    }

    private static List<ACL> rights(String path) {
        try {
            return operator.getACL().forPath(path);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static LockClient open(String address, Map<String, String> settings) {
        return Locks.open("zk://" + address, new Settings("", settings), CoordObserver.NONE);
    }
}
