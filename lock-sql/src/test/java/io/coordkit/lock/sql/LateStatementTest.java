package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.TTL;
import static io.coordkit.lock.sql.Requests.answer;
import static io.coordkit.lock.sql.Requests.granted;
import static io.coordkit.lock.sql.Requests.waiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.lock.sql.LateStatements.Late;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Statements for a lease that reach the database late, or twice. */
@CoordkitServers
@ParameterizedClass(name = "database {index}")
@MethodSource("databases")
@Tag("extended")
class LateStatementTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final String name = UUID.randomUUID().toString();
    private final TestDatabase database;
    private final LateStatements statements;
    private final LockBackend backend;

    static List<TestDatabase> databases() {
        return TestDatabase.ofEachKind("late_statements");
    }

    LateStatementTest(TestDatabase database) {
        this.database = database;
        this.statements = new LateStatements(database);
        this.backend = statements.open();
    }

    @AfterEach
    void close() {
        backend.close();
    }

    private long end() {
        return database.number("expires_at", name);
    }

    private Duration length() {
        return Duration.ofMillis(end() - database.number("last_grant", name) / 1000);
    }

    private static void keep(Candidacy job, Duration time) throws Exception {
        assertThat(answer(job.keepFor(time))).isEqualTo(new Renewal.Extended(time));
    }

    @Test
    void earlierCalls_neitherShortenNorExtendTheLease() throws Exception {
        Candidacy job = granted(backend, name);
        List<Late> earlier = List.of(
                statements.hang(job::request),
                statements.hang(() -> job.keepFor(Duration.ofSeconds(1))),
                statements.hang(() -> job.keepFor(DAY)));
        for (int call = 0; call < 15; call++) { // until the number has two digits
            keep(job, HOUR);
        }
        long end = end();
        for (Late each : earlier) {
            each.arrive();
            assertThat(end()).isEqualTo(end);
        }
    }

    @Test
    void duplicate_keepsTheEndOfTheFirstCopy() throws Exception {
        Candidacy job = granted(backend, name);
        Late call = statements.hang(() -> job.keepFor(HOUR));
        call.arrive();
        database.execute("UPDATE coordkit_lock SET expires_at = expires_at - 1000"); // as if a second had passed
        long end = end();
        call.arrive();
        assertThat(end()).isEqualTo(end);
    }

    @Test
    void callsAfterTheRelease_takeTheLockForOneTtlAtMost() throws Exception {
        Candidacy job = granted(backend, name);
        Late lease = statements.hang(() -> job.keepFor(DAY));
        Late request = statements.hang(job::request);
        answer(job.abandon());
        lease.arrive();
        assertThat(end()).isZero();
        request.arrive();
        lease.arrive();
        assertThat(length()).isLessThanOrEqualTo(TTL);
    }

    /** The holder's token is older than that of the client in between, so the holder must learn of its loss. */
    @Test
    void lateRequest_doesNotHideThatAnotherClientHadTheLock() throws Exception {
        AdminBackend admin = backend.admin().orElseThrow();
        Candidacy holder = granted(backend, name);
        Late request = statements.hang(holder::request);
        assertThat(answer(admin.delete(answer(admin.inspect(name)).orElseThrow())))
                .isTrue();
        Candidacy between = backend.stand(name, TTL, () -> {});
        assertThat(answer(between.requestOnce())).isInstanceOf(Answer.Granted.class);
        answer(between.abandon());
        request.arrive();
        assertThat(answer(backend.renew(List.of(holder)).get(0))).isInstanceOf(Renewal.Gone.class);
    }

    @Test
    void afterAFailedCallThatTookEffect_allCallsWork() throws Exception {
        Candidacy job = granted(backend, name);
        long grant = database.number("last_grant", name);
        statements.hang(() -> job.keepFor(DAY)).arrive();
        assertThat(answer(job.request())).isEqualTo(new Answer.Granted(grant, TTL));
        statements.loseNextAnswer();
        keep(job, HOUR);
        assertThat(length()).isBetween(HOUR, HOUR.plus(MAX_WAIT));
        statements.hang(() -> job.keepFor(DAY)).arrive();
        answer(job.abandon());
        assertThat(end()).isZero();
    }

    @Test
    void leaseThatHasExpired_staysFree() throws Exception {
        Candidacy job = granted(backend, name);
        keep(job, Duration.ofMillis(1));
        Patiently.await("the lease ends", MAX_WAIT, () -> !database.used().contains(name));
        assertThat(answer(job.keepFor(HOUR))).isInstanceOf(Renewal.Gone.class);
        assertThat(database.used()).doesNotContain(name);
    }

    /** The limit is shorter than the time between two polls on PostgreSQL. */
    @Test
    void leaseThatIsShortened_wakesItsWaiterInTime() throws Exception {
        Candidacy job = granted(backend, name);
        Semaphore woken = new Semaphore(0);
        try (LockBackend other = database.open()) {
            Candidacy waiter = waiting(other, name, woken::release);
            Candidacy probe = granted(backend, name + "-probe");
            Semaphore probed = new Semaphore(0);
            waiting(other, name + "-probe", probed::release);
            answer(probe.abandon());
            Patiently.await("the client watches its locks", MAX_WAIT, probed::tryAcquire);
            keep(job, Duration.ofMillis(100));
            Patiently.await(
                    "the waiter has the lock",
                    Duration.ofSeconds(4),
                    () -> woken.tryAcquire()
                            && waiter.request().toCompletableFuture().join() instanceof Answer.Granted);
        }
    }

    @Test
    void revokedLease_cannotBeExtended_butCanBeReleased() throws Exception {
        AdminBackend admin = backend.admin().orElseThrow();
        Candidacy job = granted(backend, name);
        keep(job, HOUR);
        Late extension = statements.hang(() -> job.keepFor(DAY));
        LockStatus status = answer(admin.inspect(name)).orElseThrow();
        String reason = "\u20ac".repeat(200);
        long end = end();
        assertThat(answer(admin.revoke(status, reason))).isTrue();
        assertThat(answer(admin.revoke(status, reason))).as("again").isTrue();
        extension.arrive();

        assertThat(answer(job.keepFor(DAY))).isEqualTo(new Renewal.Gone("it was released by force: " + reason));
        assertThat(answer(job.requestOnce())).isInstanceOf(Answer.Pending.class);
        assertThat(end()).isEqualTo(end);
        assertThat(answer(admin.inspect(name)).orElseThrow())
                .returns(true, LockStatus::revoked)
                .returns(status.holder(), LockStatus::holder);
        assertThat(answer(admin.list("revoked", 10))).isEmpty();
        answer(job.abandon());
        assertThat(end()).isZero();
    }

    @Test
    void forcedRelease_hasNoEffectOnTheNextHolder() throws Exception {
        AdminBackend admin = backend.admin().orElseThrow();
        granted(backend, name);
        LockStatus status = answer(admin.inspect(name)).orElseThrow();
        List<Late> earlier = List.of(
                statements.hang(() -> admin.revoke(status, "hangs")), statements.hang(() -> admin.delete(status)));
        statements.loseNextAnswer();
        assertThatThrownBy(() -> answer(admin.delete(status))).hasMessageContaining("did not confirm");

        Candidacy next = granted(backend, name);
        for (Late each : earlier) {
            each.arrive();
        }
        assertThat(answer(admin.revoke(status, "hangs"))).isFalse();
        assertThat(answer(admin.delete(status))).isFalse();
        assertThat(answer(backend.renew(List.of(next)).get(0))).isInstanceOf(Renewal.Extended.class);
    }
}
