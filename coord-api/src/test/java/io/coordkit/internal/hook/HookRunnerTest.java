package io.coordkit.internal.hook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.StepHook;
import io.coordkit.internal.WorkGate;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No mistake in a hook runs the work twice, or changes its outcome. */
class HookRunnerTest {
    private final AtomicInteger runs = new AtomicInteger();

    private static int run(StepHook hook, WorkGate.Work<Integer, SQLException> work) throws SQLException {
        return HookRunner.of(hook).run("stock", "order-1", () -> "a private request", work);
    }

    @AfterEach
    void theThreadHasLeftTheHook() {
        assertThat(HookRunner.isInHook()).isFalse();
    }

    @Test
    void failureOfTheWork_passesTheHookUnseen() {
        SQLException failure = new SQLException("deadlock");
        StepHook withoutFinally = (call, work) -> {
            work.run();
            runs.incrementAndGet();
        };
        assertThatThrownBy(() -> run(withoutFinally, () -> {
                    throw failure;
                }))
                .isSameAs(failure);
        assertThatThrownBy(() -> run(withoutFinally, () -> {
                    throw new StackOverflowError();
                }))
                .isInstanceOf(StackOverflowError.class);
        assertThat(runs).hasValue(2);
    }

    @Test
    void hookThatKeepsTheWorkForLater_failsTheCall() {
        List<Runnable> kept = new ArrayList<>();
        assertThatThrownBy(() -> run((call, work) -> kept.add(work), runs::incrementAndGet))
                .isInstanceOf(TxnException.class)
                .hasMessageContainingAll("'stock'", "'order-1'", "work.run()")
                .hasMessageNotContaining("private");
        assertThatThrownBy(kept.get(0)::run).isInstanceOf(IllegalStateException.class);
        assertThat(runs).hasValue(0);
    }

    @Test
    void workOnAnotherThread_isRefused() {
        assertThatThrownBy(() -> run(
                        (call, work) -> CompletableFuture.runAsync(work, task -> new Thread(task).start())
                                .join(),
                        runs::incrementAndGet))
                .hasMessageContaining("on its own thread");
        assertThat(runs).hasValue(0);
    }

    @Test
    void secondRun_failsOnlyTheHook() throws SQLException {
        StepHook twice = (call, work) -> {
            work.run();
            work.run();
        };
        assertThat(run(twice, runs::incrementAndGet)).isEqualTo(1);
        assertThat(runs).hasValue(1);
    }

    @Test
    void refusalOfTheHook_isAFailure() {
        StepHook refusing = (call, work) -> {
            throw new RefusedException("unknown tenant");
        };
        assertThatThrownBy(() -> run(refusing, runs::incrementAndGet))
                .isInstanceOf(TxnException.class)
                .hasMessageContaining("unknown tenant");
    }
}
