package io.coordkit.txn.saga.crash;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The service that gets the payments. It has no definition of the saga. It books each outcome in the transaction of its
 * signal, and acknowledges the call after the commit. A successor gets the other calls again, as from a payment provider.
 */
final class OrderWebhook implements AutoCloseable {
    private final OrderMarks marks;
    private final HikariDataSource pool;
    private final HikariDataSource transactions;
    private final Sagas sagas;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> calls = new ArrayList<>();

    OrderWebhook(String url, OrderMarks marks) {
        this.marks = marks;
        pool = Books.pool(url, 4);
        transactions = Books.pool(url, 28); // more than the calls that stop, or wait for one that has stopped
        sagas = Patiently.open(SqlSagas.builder(pool)::open);
        for (PaidOrder order : marks.orders) {
            IntStream.range(0, order.payments().size())
                    .filter(call -> !marks.has(order, acknowledged(call)))
                    .forEach(call -> calls.add(threads.submit(() -> {
                        awaitTurn(order);
                        deliver(order, order.payments().get(call));
                        marks.set(order, acknowledged(call));
                        return true;
                    })));
        }
    }

    /** Runs until the process is killed, or its parent has ended. */
    public static void main(String[] arguments) throws IOException {
        var _ = new OrderWebhook(arguments[0], OrderMarks.of("sender", arguments));
        System.in.readAllBytes();
        Runtime.getRuntime().halt(1);
    }

    private static String acknowledged(int call) {
        return "acknowledged" + call;
    }

    static boolean isDelivered(OrderMarks marks, PaidOrder order) {
        return IntStream.range(0, order.payments().size()).allMatch(call -> marks.has(order, acknowledged(call)));
    }

    /** Waits for all calls, and throws the first failure. */
    void awaitCalls() throws Exception {
        for (Future<?> call : calls) {
            call.get(SignalCrashTest.MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private void awaitTurn(PaidOrder order) throws InterruptedException {
        marks.await(order, OrderMarks.RESERVING);
        if (order.isEarly()) {
            return;
        }
        SagaDetails saga = await(order, seen -> seen.waitsFor().isPresent() || !isRunning(seen));
        switch (order.story()) {
            case TIMEOUT -> pause(untilTimeout(saga).plus(order.shift()));
            case LATE -> {
                pause(untilTimeout(saga));
                await(order, seen -> !isRunning(seen));
            }
            case CANCELLED -> cancel(order);
            default -> {}
        }
    }

    private void deliver(PaidOrder order, String payment) throws Exception {
        boolean racesWithCancel = order.story() == PaidOrder.Story.CANCEL;
        Future<Boolean> cancellation = threads.submit(() -> {
            pause(order.shift().negated());
            return racesWithCancel && cancel(order);
        });
        pause(racesWithCancel ? order.shift() : Duration.ZERO);
        Patiently.await("a commit of " + payment, SignalCrashTest.MAX_WAIT, () -> send(order, payment));
        cancellation.get();
    }

    /** Returns false if the database wants the transaction to be retried. */
    private boolean send(PaidOrder order, String payment) {
        try (Connection connection = transactions.getConnection()) {
            connection.setTransactionIsolation(order.isolation());
            connection.setAutoCommit(false);
            SignalOutcome outcome = sagas.signal(connection, order.id(), OrderEngine.PAID, payment);
            OrderEngine.book(connection, order.id(), outcome.name(), payment);
            marks.set(order, OrderMarks.SENT);
            if (order.story() == PaidOrder.Story.SLOW) {
                pause(untilTimeout(show(order)).plusMillis(300));
            } else if (order.story() == PaidOrder.Story.OVERTAKEN && cancel(order)) {
                pause(order.shift().abs().multipliedBy(5));
            }
            return marks.commit(order.id(), () -> {
                connection.commit();
                return true;
            });
        } catch (SQLTransactionRollbackException e) {
            return false;
        } catch (Exception e) {
            throw new IllegalStateException("Could not send " + payment, e);
        }
    }

    private boolean cancel(PaidOrder order) {
        return sagas.find(order.id()).orElseThrow().cancel("The customer has left");
    }

    private SagaDetails show(PaidOrder order) {
        return sagas.admin().show(order.id()).orElseThrow();
    }

    private SagaDetails await(PaidOrder order, Predicate<SagaDetails> condition) {
        Patiently.await("the turn of " + order.id(), SignalCrashTest.MAX_WAIT, () -> condition.test(show(order)));
        return show(order);
    }

    private static boolean isRunning(SagaDetails saga) {
        return saga.state().equals(SagaState.RUNNING);
    }

    private static Duration untilTimeout(SagaDetails saga) {
        return saga.waitsFor()
                .flatMap(SagaDetails.Wait::until)
                .map(until -> Duration.between(saga.started().plus(saga.age()), until))
                .orElse(Duration.ZERO);
    }

    /** Only aims at a race. No check depends on this time. */
    private static void pause(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }

    @Override
    public void close() {
        threads.shutdownNow();
        sagas.close();
        transactions.close();
        pool.close();
    }
}
