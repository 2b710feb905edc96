package io.coordkit.id.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TestCertificates;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Worker stores accept the URIs, certificates, accounts and prefixes that locks accept. */
@Tag("platform")
class ZooKeeperWorkerSecurityTest {
    private static final Duration WINDOW = Duration.ofMinutes(5);
    private static TestCertificates certificates;
    private static ZooKeeperServer server;
    private static CuratorFramework curator;
    private static String secure;

    @BeforeAll
    static void start() {
        certificates = Servers.shared().certificates();
        int port = FreePort.find();
        secure = "127.0.0.1:" + port;
        server = ZooKeeperServer.start(
                "secureClientPort=" + port,
                "secureClientPortAddress=127.0.0.1",
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                "ssl.keyStore.location=" + certificates.serverKeyStore(),
                "ssl.keyStore.password=" + TestCertificates.PASSWORD,
                "ssl.trustStore.location=" + certificates.trustStore(),
                "ssl.trustStore.password=" + TestCertificates.PASSWORD,
                "ssl.clientAuth=need");
        curator = CuratorFrameworkFactory.newClient(server.address(), new RetryOneTime(100));
        curator.start();
    }

    @AfterAll
    static void stop() {
        curator.close();
        server.close();
    }

    @Test
    void certificatesAccountAndChroot_workTogether() {
        String uri = "zks://ids:p%40ss@" + secure + "/tls";
        String ca = certificates.ca().toString();
        Map<String, String> settings = Map.of(
                "worker-ca",
                ca,
                "worker-keystore",
                certificates.clientKeyStore().toString(),
                "worker-keystore-password",
                TestCertificates.PASSWORD);
        try (WorkerLeaseSource source = open(uri, settings)) {
            source.acquire("order", 1, WINDOW).renew();
        }
        assertThatThrownBy(() -> open(uri, Map.of("worker-ca", ca)))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("client's certificate");
        open("zk://" + server.address() + "/tls", Map.of("worker-user", "ids", "worker-password", "p@ss"))
                .close();
        assertThatThrownBy(() -> ZooKeeperIds.workers("zk://ids:letmein@" + server.address() + "/tls"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("password is wrong")
                .hasMessageNotContaining("letmein");
        try (WorkerLeaseSource anonymous = open("zk://" + server.address() + "/tls", Map.of())) {
            assertThatThrownBy(() -> anonymous.acquire("order", 1, WINDOW)).hasMessageContaining("another user");
        }
    }

    @Test
    void keyPrefix_liesBelowChrootOrNamespace() throws Exception {
        Map<String, String> prefix = Map.of("worker-key-prefix", "apps/shop");
        Settings own = new Settings("", prefix).withClients(Map.of("zookeeper", curator.usingNamespace("space")));
        try (WorkerLeaseSource first = open("zk://" + server.address() + "/space", prefix);
                WorkerLeaseSource second = IdStores.alone().workers("app:zookeeper", own)) {
            first.acquire("order", 2, WINDOW);
            second.acquire("order", 2, WINDOW);
        }
        assertThat(curator.getChildren().forPath("/space")).containsExactly("apps");
        assertThat(curator.getChildren().forPath("/space/apps/shop/coordkit/ids-v1/order/w"))
                .hasSize(2);
    }

    @Test
    void uriOfAnEarlierVersion_namesTheSameNodes() throws Exception {
        String servers = server.address() + ", " + server.address() + ",";
        try (WorkerLeaseSource source = ZooKeeperIds.workers("zookeeper://" + servers + "/a%20b/c d/")) {
            source.acquire("order", 1, WINDOW);
        }
        assertThat(curator.getChildren().forPath("/a%20b/c d/coordkit/ids-v1")).containsExactly("order");
    }

    @Test
    void newPassword_reachesTheRecords_withoutARestart(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "old");
        String address = "@" + server.address() + "/rotation";
        try (WorkerLeaseSource running = open("zk://ids" + address, Map.of("worker-password-file", file.toString()))) {
            WorkerLease lease = running.acquire("order", 2, WINDOW);
            Files.writeString(file, "new");
            long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            while (!leasesAnotherNumber("zk://ids:new" + address, lease.worker())) {
                TooLate.check(deadline, "the new password is admitted");
                TimeUnit.MILLISECONDS.sleep(500);
            }
            lease.renew();
        }
    }

    private static boolean leasesAnotherNumber(String uri, int taken) {
        try (WorkerLeaseSource restarted = ZooKeeperIds.workers(uri)) {
            return restarted.acquire("order", 2, WINDOW).worker() != taken;
        } catch (ConfigurationException | IdUnavailableException notYet) {
            return false;
        }
    }

    private static WorkerLeaseSource open(String uri, Map<String, String> settings) {
        return IdStores.alone().workers(uri, new Settings("", settings));
    }
}
