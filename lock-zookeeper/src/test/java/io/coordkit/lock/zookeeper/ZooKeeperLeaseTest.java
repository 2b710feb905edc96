package io.coordkit.lock.zookeeper;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of a lease that are late, lost or repeated, or that meet a waiter or an operator. */
@Tag("platform")
class ZooKeeperLeaseTest {
    private static final Duration TTL = ofSeconds(60);

    private final String name = "lease-" + UUID.randomUUID();
    private CuratorFramework curator;
    private TcpProxy proxy;
    private LockBackend backend;
    private LockBackend other;
    private AdminBackend admin;
    private Candidacy holder;
    private long grant;

    @BeforeEach
    void acquire() throws Exception {
        curator = Nodes.curator(Servers.shared().zooKeeper().address(), TTL);
        proxy = TcpProxy.to(Servers.shared().zooKeeper().port());
        backend = ZooKeeperLockContractTest.open(proxy.address());
        other = ZooKeeperLockBackend.over(curator, TTL, () -> {});
        admin = other.admin().orElseThrow();
        holder = backend.stand(name, TTL, () -> {});
        grant = ((Answer.Granted) answer(holder.request())).grant();
    }

    @AfterEach
    void close() {
        proxy.mend();
        backend.close();
        other.close();
        proxy.close();
        Nodes.deleteHolder(curator, name);
        curator.close();
    }

    @Test
    void inspection_showsTheSameHolder_afterEachChange() throws Exception {
        LockStatus before = status();
        for (Duration time : new Duration[] {ofHours(2), ofHours(1)}) {
            answer(holder.keepFor(time));
            assertThat(status())
                    .usingRecursiveComparison()
                    .ignoringFields("left")
                    .isEqualTo(before);
            assertThat(status().left().orElseThrow()).isBetween(time.minusMinutes(5), time);
        }
        assertThat(answer(admin.delete(before))).isTrue();
        assertThat(answer(holder.keepFor(ofHours(1)))).isInstanceOf(Renewal.Gone.class);
        assertThat(Nodes.queue(curator, name)).isEmpty();
    }

    @Test
    void leaseThatIsOver_isNotRevived_althoughItsNodeExists() throws Exception {
        answer(holder.keepFor(ofMillis(1)));
        long end = System.nanoTime() + ofMillis(5).toNanos();
        Patiently.await("the lease is over", () -> System.nanoTime() - end > 0);
        assertThat(answer(holder.keepFor(ofHours(1)))).isInstanceOf(Renewal.Gone.class);
        assertThat(answer(admin.inspect(name))).isEmpty();
    }

    @Test
    void revokedLease_isNotExtended_andKeepsItsMark() throws Exception {
        answer(holder.keepFor(ofHours(1)));
        answer(admin.revoke(status(), "maintenance"));
        assertThat(answer(holder.keepFor(ofHours(2))))
                .isEqualTo(new Renewal.Gone("it was released by force: maintenance"));
        assertThat(status().revoked()).isTrue();
    }

    @Test
    void repeatedRequest_keepsGrantAndLease() throws Exception {
        answer(holder.keepFor(ofHours(1)));
        assertThat(answer(holder.request())).isEqualTo(new Answer.Granted(grant, TTL));
        assertThat(status().left().orElseThrow()).isGreaterThan(TTL);
    }

    /** The first call gets its answers only when the second one has begun, as it does after a timeout. */
    @Test
    void lateCall_doesNotUndoTheNextOne() throws Exception {
        answer(holder.keepFor(ofHours(1)));
        proxy.cut();
        var _ = holder.keepFor(ofSeconds(30));
        CompletionStage<Renewal> next = holder.keepFor(ofHours(2));
        proxy.mend();
        assertThat(answer(next)).isInstanceOf(Renewal.Extended.class);
        answer(holder.request()); // after all calls of the first one
        assertThat(status().left().orElseThrow()).isGreaterThan(ofHours(1));
    }

    @Test
    void waiter_followsEachNewEnd() throws Exception {
        answer(holder.keepFor(ofSeconds(30)));
        Semaphore woken = new Semaphore(0);
        Candidacy waiter = other.stand(name, TTL, woken::release);
        assertThat(((Answer.Pending) answer(waiter.request())).retryAfter()).isLessThan(ofSeconds(31));
        answer(holder.keepFor(ofHours(1)));
        assertThat(woken.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
        assertThat(answer(waiter.request())).isEqualTo(new Answer.Pending(TTL));
        answer(holder.keepFor(ofMillis(1)));
        assertThat(woken.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
        await("the waiter has the lock", () -> answer(waiter.request()) instanceof Answer.Granted);
        assertThat(answer(holder.keepFor(ofHours(1)))).isInstanceOf(Renewal.Gone.class);
        answer(waiter.abandon());
    }

    @Test
    void releaseThatFails_isRepeated() throws Exception {
        answer(holder.keepFor(ofHours(1)));
        permit(Perms.ALL & ~Perms.DELETE);
        assertThat(holder.abandon()).failsWithin(TTL);
        permit(Perms.ALL);
        Patiently.await("the lock is free", () -> Nodes.queue(curator, name).isEmpty());
    }

    @Test
    void waiterThatMayNotDeleteAnOverdueLease_reportsTheRefusal() throws Exception {
        answer(holder.keepFor(ofMillis(1)));
        permit(Perms.ALL & ~Perms.DELETE);
        Candidacy waiter = other.stand(name, TTL, () -> {});
        await(
                "the refusal",
                () -> answer(waiter.request().handle((answer, failure) -> "" + failure))
                        .contains("NoAuth"));
        permit(Perms.ALL);
        answer(waiter.abandon());
    }

    private void permit(int permissions) throws Exception {
        curator.setACL()
                .withACL(Collections.singletonList(new ACL(permissions, Ids.ANYONE_ID_UNSAFE)))
                .forPath(ZooKeeperPaths.queue(name));
    }

    @Test
    void lease_isExtendedAndReleased_inTheNextSession() throws Exception {
        answer(holder.abandon());
        Candidacy mine = other.stand(name, TTL, () -> {});
        long own = ((Answer.Granted) answer(mine.request())).grant();
        answer(mine.keepFor(ofHours(1)));
        curator.getZookeeperClient().getZooKeeper().close();
        curator.getZookeeperClient().reset();
        await("it is extended", () -> answer(mine.keepFor(ofHours(2))) instanceof Renewal.Extended);
        assertThat(status().grant()).isEqualTo(own);
        answer(mine.abandon());
        assertThat(Nodes.queue(curator, name)).isEmpty();
    }

    private LockStatus status() throws Exception {
        return answer(admin.inspect(name)).orElseThrow();
    }

    private static void await(String what, Callable<Boolean> condition) throws InterruptedException {
        Patiently.await(what, () -> {
            try {
                return condition.call();
            } catch (ExecutionException notYet) {
                return false;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static <T> T answer(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
