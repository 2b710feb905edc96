package io.coordkit.txn.twophase.connections;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The databases of a transaction get {@code XA END} at the same time. Until its answer, the timeout closes the connection. */
class XaEndTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final TestShop shop = new TestShop(TestShop.Kind.MARIADB);
    private final TestShop other = new TestShop(TestShop.Kind.MARIADB);

    /** Runs after the server has answered an {@code XA END}. */
    private interface AfterEnd {
        void run() throws XAException, InterruptedException;
    }

    @AfterEach
    void close() {
        shop.close();
        other.close();
    }

    private TwoPhase coordinator(XADataSource first, XADataSource second) {
        return shop.open(shop.builder(XaDatabase.of("shop", first).withMaxConnections(1), false)
                .database(XaDatabase.of("other", second)));
    }

    private static String writeBoth(TwoPhaseTransaction tx, String item) throws SQLException {
        try (Statement statement = tx.connection("other").createStatement()) {
            statement.execute(insert(item));
        }
        return write(tx, insert(item));
    }

    @Test
    void noDatabase_waitsForTheEndOfAnother() throws Exception {
        CountDownLatch ends = new CountDownLatch(2);
        AfterEnd meet = () -> {
            ends.countDown();
            assertThat(ends.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        };
        TwoPhase coordinator = coordinator(watched(shop.source(), meet), watched(other.source(), meet));

        assertThat(run(coordinator, "order", tx -> writeBoth(tx, "a"))).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void anEndThatIsAnsweredAfterTheTimeout_isNotFollowedByAPrepare() throws Exception {
        AtomicBoolean isLate = new AtomicBoolean();
        CountDownLatch answer = new CountDownLatch(1);
        AfterEnd wait = () -> {
            if (isLate.getAndSet(false)) {
                answer.await();
            }
        };
        TwoPhase coordinator = coordinator(watched(shop.source(), wait), other.source());
        run(coordinator, "connect", tx -> writeBoth(tx, "first")).orElseThrow();
        isLate.set(true);

        try {
            assertThat(coordinator.begin("late").timeout(TIMEOUT).run(tx -> writeBoth(tx, "a")))
                    .isInstanceOf(Outcome.Aborted.class);
            awaitFreeRow("a");
        } finally {
            answer.countDown();
        }

        run(coordinator, "next", tx -> writeBoth(tx, "a")).orElseThrow();
        assertThat(shop.items()).containsExactly("a", "first");
        assertThat(other.items()).containsExactly("a", "first");
    }

    /** If the other database refuses, the caller has its answer long before the timeout. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEndThatNeverArrives_keepsItsLocksOnlyUntilTheTimeout(boolean otherRefuses) throws Exception {
        SqlServer server = Servers.shared().mariaDb();
        AtomicBoolean refuses = new AtomicBoolean();
        AfterEnd refuse = () -> {
            if (refuses.get()) {
                throw new XAException(XAException.XA_RBROLLBACK);
            }
        };
        try (TcpProxy proxy = TcpProxy.to(server.port())) {
            TwoPhase coordinator = coordinator(
                    XaSources.of(shop.url().replace(server.address(), proxy.address())),
                    watched(other.source(), refuse));
            run(coordinator, "connect", tx -> writeBoth(tx, "first")).orElseThrow();
            refuses.set(otherRefuses);

            Outcome<String> outcome = coordinator.begin("lost").timeout(TIMEOUT).run(tx -> {
                writeBoth(tx, "a");
                proxy.forgetConnections();
                return "done";
            });

            assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
            awaitFreeRow("a");
        }
    }

    /** Waits for much less than the answer timeout of one minute. */
    private void awaitFreeRow(String item) {
        String uncommitted = "SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED";
        Patiently.await(
                "the rollback",
                MAX_WAIT,
                () -> Jdbi.create(shop.url()).withHandle(db -> {
                    db.execute(uncommitted);
                    return db.select("SELECT id FROM item WHERE id = ?", item)
                            .mapTo(String.class)
                            .findOne()
                            .isEmpty();
                }));
    }

    private static XADataSource watched(XADataSource source, AfterEnd afterEnd) {
        return watched(XADataSource.class, source, afterEnd);
    }

    private static <T> T watched(Class<T> type, Object target, AfterEnd afterEnd) {
        return type.cast(Proxy.newProxyInstance(
                XaEndTest.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object answer;
                    try {
                        answer = method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                    if (method.getName().equals("end")) {
                        afterEnd.run();
                    }
                    Class<?> kind = method.getReturnType();
                    return kind == XAConnection.class || kind == XAResource.class
                            ? watched(kind, answer, afterEnd)
                            : answer;
                }));
    }
}
