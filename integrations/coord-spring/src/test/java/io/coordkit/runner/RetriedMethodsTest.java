package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;

import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.RefusedException;
import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** The code of each {@link Place} calls a bean whose advice retries it once. */
@CoordkitServers
@Tag("extended")
class RetriedMethodsTest {

    static class Service {
        public void run(Runnable attempt) {
            attempt.run();
        }

        public void runOther(Runnable attempt) {
            attempt.run();
        }
    }

    private static Shop shop(Stack stack) {
        return shop(stack, Server.POSTGRESQL);
    }

    static Shop shop(Stack stack, Server server) {
        return new Shop(stack, server, server.create(), "", Map.of(), pool -> pool, RetriedMethodsTest::addService);
    }

    private static void addService(GenericApplicationContext context) {
        ProxyFactory proxy = new ProxyFactory(new Service());
        proxy.addAdvice((MethodInterceptor) call -> {
            try {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            } catch (RuntimeException e) {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            }
        });
        context.registerBean(Service.class, () -> (Service) proxy.getProxy());
    }

    /** Returns how often the place has run its code. Only the first attempt of the service fails. */
    private static int call(Cell cell, Consumer<Connection> beforeFailure, Consumer<Connection> afterFailure)
            throws Exception {
        AtomicInteger runs = new AtomicInteger();
        AtomicInteger attempts = new AtomicInteger();
        cell.shop().scripts.put(cell.id(), connection -> {
            runs.incrementAndGet();
            cell.shop().context().getBean(Service.class).run(() -> {
                beforeFailure.accept(connection);
                if (attempts.incrementAndGet() == 1) {
                    throw new IllegalStateException("the tax service has not answered");
                }
                afterFailure.accept(connection);
            });
        });
        cell.place().call(cell.shop(), cell.id());
        return runs.get();
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JPA", "JPA_PREPARED"})
    void eachPlace_runsAgain_onlyIfTheFailedAttemptHasLeftWrites(Stack stack) throws Exception {
        try (Shop shop = shop(stack)) {
            boolean hasSavepoint = false;
            for (Place place : Place.values()) {
                Cell writing = new Cell(shop, place);
                assertThat(call(writing, connection -> shop.change(connection, writing.id()), connection -> {}))
                        .as("runs of %s", place)
                        .isEqualTo(hasSavepoint && !stack.hasJpa() ? 1 : 2);
                writing.assertEffects(1);
                hasSavepoint = true;

                Cell reading = writing.another();
                assertThat(call(
                                reading,
                                connection -> read(reading),
                                connection -> shop.change(connection, reading.id())))
                        .as("runs of %s", place)
                        .isOne();
                reading.assertEffects(1);
            }
        }
    }

    private static void read(Cell cell) {
        if (cell.shop().stack.hasJpa()) {
            cell.shop().entities().find(Account.class, cell.id());
        } else {
            new JdbcTemplate(cell.shop().source).queryForList("SELECT * FROM account");
        }
    }

    /** An optimistic lock fails in this way. On MariaDB, a transaction also survives a duplicate key. */
    @ParameterizedTest
    @EnumSource
    void attemptWhoseStatementsChangeNoRow_isRetriedInPlace(Server server) throws Exception {
        try (Shop shop = shop(Stack.JDBC, server)) {
            Cell cell = new Cell(shop, Place.TCC_STEP);
            JdbcTemplate sql = new JdbcTemplate(shop.source);
            Consumer<Connection> changeNoRow = connection -> {
                sql.update(Shop.update("nobody"));
                sql.execute("DELETE FROM account WHERE id = 'nobody'");
                if (server == Server.MARIADB) {
                    assertThatThrownBy(() -> sql.update("INSERT INTO account VALUES (?, 0)", cell.id()))
                            .isInstanceOf(DuplicateKeyException.class);
                }
            };
            assertThat(call(cell, changeNoRow, connection -> shop.change(connection, cell.id())))
                    .isOne();
            cell.assertEffects(1);

            Cell executed = cell.another();
            assertThat(call(executed, connection -> sql.execute(Shop.update(executed.id())), connection -> {}))
                    .isEqualTo(2);
            executed.assertEffects(1);

            Cell batched = cell.another();
            assertThat(call(batched, connection -> sql.batchUpdate(Shop.update(batched.id())), connection -> {}))
                    .as("runs, now with a savepoint")
                    .isOne();
            batched.assertEffects(1);
        }
    }

    @Test
    void attemptThatReturnsToItsSavepoint_isRetriedInPlace() throws Exception {
        try (Shop shop = shop(Stack.JDBC)) {
            ((Advised) shop.context().getBean(Service.class))
                    .addAdvice(
                            1,
                            new TransactionInterceptor(
                                    (TransactionManager) shop.context().getBean(PlatformTransactionManager.class),
                                    (method, type) -> new DefaultTransactionAttribute(PROPAGATION_NESTED)));
            Cell cell = new Cell(shop, Place.TCC_STEP);

            assertThat(call(cell, connection -> shop.change(connection, cell.id()), connection -> {}))
                    .isOne();
            cell.assertEffects(1);
        }
    }

    @Test
    void refusalAfterAWrite_staysARefusal() {
        try (Shop shop = shop(Stack.JDBC)) {
            Cell cell = new Cell(shop, Place.TCC_STEP);

            assertThat(cell.call(connection -> shop.context()
                            .getBean(Service.class)
                            .run(() -> {
                                shop.change(connection, cell.id());
                                throw new RefusedException("sold out");
                            })))
                    .hasMessage("sold out");
            cell.assertEffects(0);
        }
    }
}
