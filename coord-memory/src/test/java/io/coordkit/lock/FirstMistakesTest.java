package io.coordkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The messages for a newcomer's mistakes with locks name the cause. */
class FirstMistakesTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final String ADVICE = "This thread has already acquired 'stock'";

    private final LockClient locks = Locks.open("memory:" + UUID.randomUUID());
    private final Mutex stock = locks.mutex("stock");

    @AfterEach
    void close() {
        locks.close();
    }

    @Test
    void secondAcquireOfTheHolder_saysHowToReenter() throws InterruptedException {
        Mutex leased = stock.withLease(Duration.ZERO, MAX_WAIT);
        for (Mutex first : List.of(stock, leased)) {
            Hold hold = first.acquire(MAX_WAIT);
            assertThatThrownBy(() -> first.acquire(SHORT))
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageContainingAll("stayed busy for", ADVICE, "reenter()", "asReentrantLock()");
            hold.close();
        }
    }

    @Test
    void readerThatRequestsTheWriteLock_isToldToCloseItsHold() throws InterruptedException {
        Hold hold = locks.readWrite("stock").read().acquire(MAX_WAIT);
        assertThatThrownBy(() -> locks.readWrite("stock").write().acquire(SHORT))
                .hasMessageContainingAll(ADVICE, "upgrade", "close the hold first")
                .hasMessageNotContaining("asReentrantLock()");
        hold.close();
    }

    @Test
    void multiLock_namesTheLockThatItsThreadHolds() throws InterruptedException {
        Hold hold = stock.acquire(MAX_WAIT);
        assertThatThrownBy(() -> locks.multiLock(List.of("stock", "till")).acquire(SHORT))
                .hasMessageContaining(ADVICE);
        hold.close();
    }

    @Test
    void holdOfAnotherCaller_getsNoSuchAdvice() throws Exception {
        Hold first = stock.acquire(MAX_WAIT);
        Throwable ofOtherThread = CompletableFuture.supplyAsync(() -> catchThrowable(() -> stock.acquire(SHORT)))
                .get();
        assertThat(ofOtherThread).hasMessageEndingWith("stayed busy for 20 ms");

        CompletableFuture<Hold> next = stock.acquireAsync(MAX_WAIT);
        first.close();
        Hold second = next.get();
        assertThatThrownBy(() -> stock.acquire(SHORT)).hasMessageEndingWith("stayed busy for 20 ms");
        second.close();
    }

    @Test
    void moduleOfAnotherStoreWithoutItsUri_asksForTheUriFirst() {
        DataSource unused = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    throw new AssertionError("The database was asked: " + method);
                });
        try (Coordkit kit = Coordkit.on(unused).open()) {
            assertThatThrownBy(kit::locks)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageMatching(".*need a URI.*memory.*io.coordkit:lock-sql.*coordkit.locks.uri.*");
        }
    }
}
