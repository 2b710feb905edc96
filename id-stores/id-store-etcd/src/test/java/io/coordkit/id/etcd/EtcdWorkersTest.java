package io.coordkit.id.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.TcpProxy;
import io.etcd.jetcd.Client;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("platform")
class EtcdWorkersTest {
    private static final Duration WINDOW = Duration.ofSeconds(2);
    private static EtcdServer server;
    private static Client client;

    @BeforeAll
    static void startServer() {
        server = EtcdServer.start();
        client = EtcdConnection.open(
                EtcdAddress.parse("etcd://" + server.address()), Settings.NONE, "", opened -> opened);
    }

    @AfterAll
    static void stopServer() {
        client.close();
        server.close();
    }

    private static WorkerLeaseSource at(Instant wallClock) {
        return WorkerLeases.on(EtcdWorkers.over(
                client, KeyPrefix.NONE, () -> {}, Clock.fixed(wallClock, ZoneOffset.UTC), System::nanoTime));
    }

    /**
     * etcd does not report its time. The windows of a number are disjoint nevertheless, whatever the machines' clocks
     * say.
     */
    @Test
    void machinesWithDifferentClocks_shareNoTime_andAFastClockBlocksANumber() throws Exception {
        Instant now = Instant.parse("2026-11-25T12:00:00Z");
        WorkerLeaseSource right = at(now);
        WorkerLeaseSource late = at(now.minus(Duration.ofHours(1)));
        WorkerLease first = right.acquire("clocks", 1, WINDOW);
        first.release(first.window().until());

        // This clock is an hour behind. The first owner's times are in its future, so it cannot use the number.
        assertThatThrownBy(() -> late.acquire("clocks", 1, WINDOW)).hasMessageContaining("all 1");
        WorkerLease second = at(first.window().until()).acquire("clocks", 1, WINDOW);
        assertThat(second.window().from()).isAfter(first.window().until());
        assertThatThrownBy(first::renew).isInstanceOf(WorkerLeaseLostException.class);
    }

    /** Stands for a cluster of two members. One member accepts calls but does not answer them. */
    @Test
    void memberThatHangs_doesNotStopRenewals() {
        try (TcpProxy hanging = TcpProxy.to(server.port());
                WorkerLeaseSource source =
                        EtcdIds.workers("etcd://" + hanging.address() + "," + server.address(), Optional.empty())) {
            WorkerLease lease = source.acquire("hanging", 1, WINDOW);
            long before = hanging.requestedBytes();
            Patiently.await("a call to the second member", Duration.ofMinutes(1), () -> {
                return isRenewed(lease) && hanging.requestedBytes() > before;
            });

            hanging.cut();
            for (int renewal = 0; renewal < 2; renewal++) { // each one calls both members
                Patiently.await("a renewal", Duration.ofMinutes(1), () -> isRenewed(lease));
            }
        }
    }

    /** On a busy machine, a single renewal may fail. */
    private static boolean isRenewed(WorkerLease lease) {
        try {
            lease.renew();
            return true;
        } catch (IdUnavailableException e) {
            return false;
        }
    }

    @Test
    void storeClock_isNotPromised() {
        WorkerLeaseSource source = EtcdIds.workers(client);

        assertThat(source.guarantees().has(WorkerGuarantee.ZOMBIE_SAFE)).isTrue();
        assertThatThrownBy(() -> source.guarantees().require(Set.of(WorkerGuarantee.STORE_CLOCK)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("etcd", "STORE_CLOCK");
    }

    @Test
    void unreachableEtcd_isNamed_andMalformedUrisAreRefused() {
        assertThatThrownBy(() -> EtcdIds.workers("etcd://127.0.0.1:" + FreePort.find(), Optional.empty()))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("etcd");
        assertThatThrownBy(() -> EtcdIds.workers("etcd://u:secret@a b", Optional.empty()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageNotContaining("secret");
    }
}
