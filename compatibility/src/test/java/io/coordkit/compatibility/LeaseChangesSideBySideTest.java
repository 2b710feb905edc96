package io.coordkit.compatibility;

import static io.coordkit.compatibility.LockCommands.Command.ACQUIRE;
import static io.coordkit.compatibility.LockCommands.Command.FORCE_RELEASE;
import static io.coordkit.compatibility.LockCommands.Command.FORCE_RELEASE_IMMEDIATELY;
import static io.coordkit.compatibility.LockCommands.Command.INSPECT;
import static io.coordkit.compatibility.LockCommands.Command.IS_HELD;
import static io.coordkit.compatibility.LockCommands.Command.LEASE;
import static io.coordkit.compatibility.LockCommands.Command.LEASE_WITH_MINIMUM;
import static io.coordkit.compatibility.LockCommands.Command.TRY_ACQUIRE;
import static io.coordkit.compatibility.LockCommands.LONG_LEASE;
import static io.coordkit.compatibility.LockCommands.MAX_WAIT;
import static io.coordkit.compatibility.LockCommands.MINIMUM;
import static io.coordkit.compatibility.LockCommands.NONE;
import static io.coordkit.compatibility.LockCommands.REASON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.compatibility.LockCommands.Command;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.Mutex;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.ReleasedJars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This process and one of the last release extend, shorten, inspect and end each other's locks and leases. */
@Execution(ExecutionMode.CONCURRENT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("compatibility")
class LeaseChangesSideBySideTest {
    private static final Duration SHORT_LEASE = Duration.ofSeconds(3);
    /** Well before the end of a long lease. */
    private static final Duration SOON = Duration.ofSeconds(20);

    private final Map<LockStore, Store> stores = new ConcurrentHashMap<>();
    private Path directory;
    private ChildJvm released;

    private record Store(String uri, LockClient locks) {}

    @BeforeAll
    void startReleased(@TempDir Path answers) {
        directory = answers;
        released = ChildJvm.startOn(
                ReleasedJars.classPath(), LockCommands.class, answers.resolve("output"), answers.toString());
    }

    @AfterAll
    void close() {
        released.close();
        stores.values().forEach(store -> store.locks().close());
    }

    /** A new lock, as both processes see it. */
    private final class Shared {
        final String name = UUID.randomUUID().toString();
        final String uri;
        final LockClient locks;
        final Mutex mutex;

        Shared(LockStore kind) {
            Store store = stores.computeIfAbsent(kind, this::open);
            this.uri = store.uri();
            this.locks = store.locks();
            this.mutex = locks.mutex(name);
        }

        /** Lets both processes connect, so that no lease runs meanwhile. */
        private Store open(LockStore kind) {
            String address = kind.uri();
            LockClient client = LockCommands.open(address);
            assertThat(answer(send(address, name + "-first", ACQUIRE))).containsOnlyDigits();
            return new Store(address, client);
        }

        Path tell(Command command) {
            return send(uri, name, command);
        }

        String ask(Command command) {
            return answer(tell(command));
        }

        long token(Command command) {
            return Long.parseLong(ask(command));
        }

        /** A lease whose end was set several times. */
        Hold extendedLease() throws InterruptedException {
            Hold hold = mutex.withLease(SOON).acquire(MAX_WAIT);
            hold.extend(LONG_LEASE);
            return hold;
        }
    }

    private synchronized Path send(String uri, String name, Command command) {
        String number = UUID.randomUUID().toString();
        released.tell(String.join(" ", number, uri, name, command.name()));
        return directory.resolve(number);
    }

    private static String answer(Path file) {
        Patiently.await("an answer of the released process", MAX_WAIT.multipliedBy(2), () -> Files.exists(file));
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    @ParameterizedTest
    @EnumSource
    void extendedLease_keepsAReleasedWaiterOut_untilItsNewEnd(LockStore store) throws Exception {
        Shared lock = new Shared(store);
        try (Hold hold = lock.mutex.withLease(SHORT_LEASE).acquire(MAX_WAIT)) {
            Path waiter = lock.tell(ACQUIRE);
            hold.extend(SHORT_LEASE.multipliedBy(2));
            long token = Long.parseLong(answer(waiter));
            assertThat(hold.isHeld()).isFalse();
            assertThat(token).isGreaterThan(hold.token());
        }
        assertThat(lock.mutex.tryAcquire()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void minimumTime_isKeptInBothDirections_andNoLonger(LockStore store) throws Exception {
        Shared ours = new Shared(store);
        Hold hold = ours.extendedLease();
        long began = System.nanoTime();
        hold.extend(MINIMUM, LONG_LEASE);
        hold.closeAndWait(MAX_WAIT);
        assertThat(ours.token(ACQUIRE)).isGreaterThan(hold.token());
        assertThat(since(began)).isBetween(MINIMUM, SOON);

        Shared theirs = new Shared(store);
        began = System.nanoTime();
        long token = theirs.token(LEASE_WITH_MINIMUM);
        try (Hold next = theirs.mutex.acquire(SOON)) {
            assertThat(since(began)).isGreaterThanOrEqualTo(MINIMUM);
            assertThat(next.token()).isGreaterThan(token);
        }
    }

    @ParameterizedTest
    @EnumSource
    void currentAdmin_takesLocksAndLeasesFromAReleasedHolder(LockStore store) throws Exception {
        Shared plain = new Shared(store);
        long token = plain.token(ACQUIRE);
        assertThat(plain.locks
                        .admin()
                        .forceRelease(plain.name, REASON)
                        .orElseThrow()
                        .leastToken())
                .isEqualTo(token);
        try (Hold next = plain.mutex.acquire(SOON)) {
            assertThat(plain.ask(IS_HELD)).isEqualTo("false");
            assertThat(next.token()).isGreaterThan(token);
        }

        Shared leased = new Shared(store);
        token = leased.token(LEASE);
        assertThat(leased.locks.admin().list(leased.name, 10)).containsExactly(leased.name);
        assertThat(leased.locks.admin().forceReleaseImmediately(leased.name, REASON))
                .isPresent();
        try (Hold next = leased.mutex.acquire(SOON)) {
            assertThat(next.token()).isGreaterThan(token);
        }
    }

    @ParameterizedTest
    @EnumSource
    void releasedAdmin_takesLocksAndLeasesFromACurrentHolder(LockStore store) throws Exception {
        Shared plain = new Shared(store);
        try (Hold hold = plain.mutex.acquire(MAX_WAIT)) {
            assertThat(plain.token(FORCE_RELEASE)).isEqualTo(hold.token());
            assertThat(plain.token(ACQUIRE)).isGreaterThan(hold.token());
            assertThatThrownBy(hold::check)
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining(REASON);
        }

        Shared leased = new Shared(store);
        try (Hold hold = leased.extendedLease()) {
            assertThat(leased.ask(INSPECT)).containsOnlyDigits();
            assertThat(leased.ask(TRY_ACQUIRE)).isEqualTo(NONE);
            assertThat(leased.ask(FORCE_RELEASE_IMMEDIATELY)).containsOnlyDigits();
            assertThat(leased.token(TRY_ACQUIRE)).isGreaterThan(hold.token());
            assertThatThrownBy(() -> hold.extend(LONG_LEASE)).isInstanceOf(LockLostException.class);
        }
        assertThat(leased.mutex.tryAcquire()).isEmpty();

        Shared revoked = new Shared(store);
        try (Hold hold = revoked.extendedLease()) {
            String taken = revoked.ask(FORCE_RELEASE);
            assertThat(revoked.ask(TRY_ACQUIRE)).isEqualTo(NONE);
            assertThat(taken).containsOnlyDigits();
            assertThatThrownBy(() -> hold.extend(LONG_LEASE)).isInstanceOf(LockLostException.class);
        }
    }
}
