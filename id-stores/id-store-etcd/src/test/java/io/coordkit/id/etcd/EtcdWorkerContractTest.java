package io.coordkit.id.etcd;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.id.WorkerLeaseContract;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("platform")
class EtcdWorkerContractTest extends WorkerLeaseContract {
    private static Client client;

    @BeforeAll
    static void connect() {
        client = EtcdConnection.open(
                EtcdAddress.parse("etcd://" + Servers.shared().etcd().address()), Settings.NONE, "", opened -> opened);
    }

    @AfterAll
    static void disconnect() {
        client.close();
    }

    @Override
    protected WorkerLeaseSource open() {
        return WorkerLeases.on(
                EtcdWorkers.over(client, KeyPrefix.NONE, () -> {}, InstantSource.system(), System::nanoTime));
    }

    @Override
    protected WorkerLeaseSource openWith(String wrongPassword) {
        try (EtcdServer strict = StrictEtcd.start()) {
            Patiently.open(() -> EtcdIds.workers(StrictEtcd.uri(strict, StrictEtcd.PASSWORD), Optional.empty()))
                    .close();
            return EtcdIds.workers(StrictEtcd.uri(strict, wrongPassword), Optional.empty());
        }
    }

    @Override
    protected void forget(String tag, int worker) throws Exception {
        client.getKVClient()
                .delete(ByteSequence.from("ck/ids/w/" + tag + "\0" + worker, StandardCharsets.UTF_8))
                .get(10, TimeUnit.SECONDS);
    }

    /** etcd's leases last for whole seconds, and for at least two. */
    @Override
    protected Duration window() {
        return Duration.ofSeconds(2);
    }
}
