package io.coordkit.id.redis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** IDs on servers that require TLS, a client certificate, and a user whose password changes. */
class RedisIdsSecurityTest {
    private static final String RIGHTS = "~ck:* +@read +@write +@scripting +@connection +info +time +cluster";

    private final TestCertificates certificates = Servers.shared().certificates();

    @Test
    void oneServer(@TempDir Path folder) throws IOException {
        try (RedisServer server = RedisServer.startTls(certificates)) {
            idsContinue(server.tlsUri(), server, List.of(server), folder);
        }
    }

    @Test
    @Tag("topology")
    void sentinels(@TempDir Path folder) throws IOException {
        try (RedisSentinels redis = RedisSentinels.startTls(certificates)) {
            List<RedisServer> servers = new ArrayList<>(redis.replicas());
            servers.add(redis.primary());
            idsContinue(redis.uri(), redis.primary(), servers, folder);
        }
    }

    @Test
    @Tag("topology")
    void cluster(@TempDir Path folder) throws IOException {
        try (RedisCluster redis = RedisCluster.startTls(certificates)) {
            idsContinue(redis.uri(), redis.masterOf(RedisIdStores.WORKERS), redis.servers(), folder);
        }
    }

    @Test
    void userWithoutPassword_isRefused() {
        String uri = Servers.shared().redis().uri();
        assertThatThrownBy(() -> new RedisIdStores(uri, Map.of("user", "ids")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("user is set, but no password. Set password or password-file");
    }

    private void idsContinue(String uri, RedisServer primary, List<RedisServer> servers, Path folder)
            throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "first\n");
        setPassword(servers, "first");
        Map<String, String> settings = Map.of(
                "user", "ids",
                "password-file", file.toString(),
                "ca", certificates.ca().toString(),
                "keystore", certificates.clientKeyStore().toString(),
                "keystore-password", TestCertificates.PASSWORD);
        try (RedisIdStores stores = new RedisIdStores(uri, settings)) {
            stores.awaitUseOf(primary);

            Files.writeString(file, "second\n");
            setPassword(servers, "second");
            stores.awaitUseOf(primary);

            setPassword(servers, "third");
            Patiently.await("the old password is refused", Duration.ofMinutes(1), stores::fails);
            Files.writeString(file, "third\n");
            stores.awaitUseOf(primary);
        }
    }

    /** Also ends the user's connections. */
    private static void setPassword(List<RedisServer> servers, String password) {
        for (RedisServer server : servers) {
            server.command(("ACL SETUSER ids on resetpass >" + password + " " + RIGHTS).split(" ", -1));
            server.command("CLIENT", "KILL", "USER", "ids");
        }
    }
}
