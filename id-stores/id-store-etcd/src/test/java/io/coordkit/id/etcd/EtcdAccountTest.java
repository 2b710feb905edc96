package io.coordkit.id.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TestCertificates;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.options.GetOption;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks and IDs on one etcd that requires a client certificate. Each account may use only the keys of its prefix. */
@Tag("platform")
class EtcdAccountTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Duration WINDOW = Duration.ofSeconds(30);
    private static final TestCertificates CERTIFICATES = Servers.shared().certificates();

    private static EtcdServer server;
    private static String uri;
    private static Client root;

    @BeforeAll
    static void start() {
        server = EtcdServer.start(
                "--cert-file", CERTIFICATES.serverCertificate().toString(),
                "--key-file", CERTIFICATES.serverKey().toString(),
                "--trusted-ca-file", CERTIFICATES.ca().toString(),
                "--client-cert-auth=true", "--bcrypt-cost=4");
        uri = "etcds://" + server.address();
        try (Client anybody = connect(Map.of())) {
            Auth auth = anybody.getAuthClient();
            for (String user : List.of("root", "client", "shop", "rotating", "demoted")) {
                auth.userAdd(bytes(user), bytes("first")).join();
                auth.roleAdd(bytes(user)).join();
                auth.roleGrantPermission(
                                bytes(user), bytes(user + "/ck/"), bytes(user + "/ck0"), Permission.Type.READWRITE)
                        .join();
                auth.userGrantRole(bytes(user), bytes(user)).join();
            }
            auth.authEnable().join();
        }
        root = connect(Map.of("user", "root", "password", "first"));
    }

    @AfterAll
    static void stop() {
        root.close();
        server.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static Client connect(Map<String, String> account) {
        return EtcdConnection.open(EtcdAddress.parse(uri), settings("", account), "", client -> client);
    }

    private static Settings settings(String keyStart, Map<String, String> more) {
        Map<String, String> values = new HashMap<>();
        values.put(keyStart + "ca", CERTIFICATES.ca().toString());
        values.put(keyStart + "keystore", CERTIFICATES.clientKeyStore().toString());
        values.put(keyStart + "keystore-password", TestCertificates.PASSWORD);
        more.forEach((key, value) -> values.put(keyStart + key, value));
        return new Settings("", values);
    }

    /** Everything that an application can have on etcd. */
    private record Application(LockClient locks, RangeAllocator ranges, WorkerLeaseSource workers)
            implements AutoCloseable {

        static Application open(String address, Settings plain, Settings worker) {
            return new Application(
                    Locks.open(address, plain, CoordObserver.NONE),
                    IdStores.alone().ranges(address, plain),
                    IdStores.alone().workers(address, worker));
        }

        static Application open(Map<String, String> account) {
            return open(uri, settings("", account), settings("worker-", account));
        }

        void work() throws Exception {
            assertThat(ranges.allocate("order").from()).isPositive();
            WorkerLease worker = workers.acquire("order", 64, WINDOW);
            worker.release(worker.renew().from());
            try (Hold job = locks.mutex("job").withLease(Duration.ofMinutes(1)).acquire(MAX_WAIT)) {
                assertThat(locks.admin().list("", 10)).containsExactly(job.name());
            }
            Hold writer = locks.readWrite("catalog").write().acquire(MAX_WAIT);
            CompletableFuture<Hold> reader = locks.readWrite("catalog").read().acquireAsync(MAX_WAIT);
            assertThat(locks.admin().writers().forceReleaseImmediately("catalog", "a test"))
                    .isPresent();
            writer.close();
            reader.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).close();
        }

        @Override
        public void close() {
            locks.close();
            ranges.close();
            workers.close();
        }
    }

    @Test
    void nameInTheCertificate_isTheAccount() throws Exception {
        try (Application application = Application.open(Map.of("key-prefix", "client"))) {
            application.work();
        }
    }

    @Test
    void prefix_alsoAppliesToTheApplicationsClient() throws Exception {
        try (Client own = connect(Map.of("user", "shop", "password", "first"))) {
            Settings plain = new Settings("", Map.of("key-prefix", "shop")).withClients(Map.of("etcd", own));
            Settings worker = new Settings("", Map.of("worker-key-prefix", "shop")).withClients(Map.of("etcd", own));
            try (Application application = Application.open("app:etcd", plain, worker)) {
                application.work();
            }
        }
        assertThat(root.getKVClient().get(bytes("shop/ck/ids/r/order")).join().getKvs())
                .hasSize(1);
    }

    @Test
    void rightsOnTheKeysUnderCk_sufficeForHandOversInAQueue() throws Exception {
        Map<String, String> values = Map.of("user", "shop", "password", "first", "key-prefix", "shop", "fair", "true");
        try (LockClient locks = Locks.open(uri, settings("", values), CoordObserver.NONE)) {
            Hold first = locks.mutex("queue").acquire(MAX_WAIT);
            List<CompletableFuture<Void>> waiters = IntStream.range(0, 5)
                    .mapToObj(waiter ->
                            locks.mutex("queue").acquireAsync(MAX_WAIT).thenAccept(Hold::close))
                    .toList();
            Patiently.await("five waiters", MAX_WAIT, () -> countKeys("shop/ck/l/5/queue/") == 6);
            first.close();
            waiters.forEach(CompletableFuture::join);
            assertThat(countKeys("shop/ck/w/")).as("batons").isOne();
        }
    }

    private static long countKeys(String prefix) {
        return root.getKVClient()
                .get(bytes(prefix), GetOption.builder().isPrefix(true).build())
                .join()
                .getCount();
    }

    @Test
    void prefixOfAnotherAccount_isRefusedAtTheStart() {
        Map<String, String> account = Map.of("user", "shop", "password", "first", "key-prefix", "client");
        assertThatThrownBy(() -> Locks.open(uri, settings("", account), CoordObserver.NONE))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContainingAll("permission denied", "readwrite", "key-prefix");
        assertThatThrownBy(() -> IdStores.alone().ranges(uri, settings("", account)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("permission denied", "readwrite", "key-prefix");
        assertThatThrownBy(() -> IdStores.alone().workers(uri, settings("worker-", account)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("permission denied", "readwrite", "key-prefix");
    }

    @Test
    void rightsThatAreWithdrawnLater_areNamedWithTheRemedy() throws Exception {
        Map<String, String> account = Map.of("user", "demoted", "password", "first", "key-prefix", "demoted");
        try (Application application = Application.open(account)) {
            root.getAuthClient()
                    .roleGrantPermission(
                            bytes("demoted"), bytes("demoted/ck/"), bytes("demoted/ck0"), Permission.Type.READ)
                    .join();
            List<ThrowingCallable> writes = List.of(
                    () -> application.locks().readWrite("job").write().tryAcquire(),
                    () -> application.ranges().allocate("order"),
                    () -> application.workers().acquire("order", 64, WINDOW));
            writes.forEach(
                    write -> assertThatThrownBy(write).hasMessageContainingAll("permission denied", "readwrite"));
        }
    }

    @Test
    void plainUriForATlsPort_namesTheRightScheme() {
        String hint = "expects TLS. If so, make the URI begin with etcds:// instead of etcd://";
        assertEachUseFails("etcd://" + server.address(), hint);
        assertEachUseFails("etcd://shop:first@" + server.address(), hint);
    }

    @Test
    void tlsUriForAPlainPort_namesTheRightScheme() {
        assertEachUseFails(
                "etcds://" + Servers.shared().etcd().address(),
                "does not use TLS. If so, make the URI begin with etcd:// instead of etcds://");
    }

    private static void assertEachUseFails(String address, String hint) {
        List<ThrowingCallable> uses = List.of(
                () -> Locks.open(address, Settings.NONE, CoordObserver.NONE),
                () -> IdStores.alone().workers(address, Settings.NONE),
                () -> {
                    try (RangeAllocator ranges = IdStores.alone().ranges(address, Settings.NONE)) {
                        ranges.allocate("order");
                    }
                });
        uses.forEach(use -> assertThatThrownBy(use).hasMessageEndingWith(hint));
    }

    /** A new password ends the user's tokens, so each client must log in again. */
    @Test
    void passwordFile_isReadForEachLogin(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "first\n");
        Map<String, String> account =
                Map.of("user", "rotating", "password-file", file.toString(), "key-prefix", "rotating");
        try (Application application = Application.open(account)) {
            application.work();
            Files.writeString(file, "second\n");
            changePassword("second");
            application.work();

            changePassword("third");
            assertThatThrownBy(() -> application.ranges().allocate("order"))
                    .isInstanceOf(IdUnavailableException.class)
                    .hasMessageContaining("invalid user ID or password");
            assertThatThrownBy(() -> application.workers().acquire("order", 64, WINDOW))
                    .hasMessageContaining("invalid user ID or password");
            assertThatThrownBy(() -> application.locks().admin().inspect("job"))
                    .hasStackTraceContaining("invalid user ID or password");
            Files.writeString(file, "third\n");
            application.work();
        }
    }

    private static void changePassword(String password) {
        try (Client admin = connect(Map.of("user", "root", "password", "first"))) {
            admin.getAuthClient()
                    .userChangePassword(bytes("rotating"), bytes(password))
                    .join();
        }
    }
}
