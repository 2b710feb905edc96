package io.coordkit.id.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connection of locks and IDs when its token is no longer valid. */
@Tag("platform")
class EtcdLoginTest {
    private static final ByteSequence KEY = ByteSequence.from("ck/key", UTF_8);
    private static final EtcdServer SERVER = StrictEtcd.start();

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    /** etcd forgets all tokens when authentication is switched off. */
    private static Client withRejectedToken() {
        EtcdAddress address = EtcdAddress.parse(StrictEtcd.uri(SERVER, StrictEtcd.PASSWORD));
        Client etcd = EtcdConnection.open(address, Settings.NONE, "", client -> client);
        etcd.getAuthClient().authDisable().join();
        try (Client anybody =
                Client.builder().endpoints("http://" + SERVER.address()).build()) {
            anybody.getAuthClient().authEnable().join();
        }
        return etcd;
    }

    private static long logins() throws IOException {
        try (InputStream metrics =
                URI.create("http://" + SERVER.address() + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("grpc_server_started_total{grpc_method=\"Authenticate\""))
                    .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    @Test
    void manyCalls_shareOneLogin() throws Exception {
        try (Client etcd = withRejectedToken()) {
            long before = logins();
            long began = System.nanoTime();
            IntStream.range(0, 40)
                    .mapToObj(call -> etcd.getKVClient().get(KEY))
                    .toList()
                    .forEach(CompletableFuture::join);
            long resent = Duration.ofNanos(System.nanoTime() - began).toSeconds(); // a slow login, once a second
            assertThat(logins() - before).isBetween(1L, 1 + resent);
        }
    }

    @Test
    void watch_logsInAgainWithoutAnyCall() {
        AtomicBoolean created = new AtomicBoolean();
        WatchOption announced = WatchOption.builder().withCreateNotify(true).build();
        try (Client etcd = withRejectedToken()) {
            var _ = etcd.getWatchClient().watch(KEY, announced, Watch.listener(reply -> created.set(true)));
            Patiently.await("the watch exists", created::get);
        }
    }
}
