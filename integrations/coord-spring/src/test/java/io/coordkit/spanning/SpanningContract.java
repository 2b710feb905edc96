package io.coordkit.spanning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.lock.FencedLock;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.spring.Participants;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.SqlSessionFactory;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.InvalidIsolationLevelException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionTemplate;

/** The scenarios of Spring on Coordkit, and those for which JTA has no answer. */
abstract class SpanningContract extends SpringScenarios {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** A participant in the north, whose try runs the test's code. */
    @Participant(name = "stock")
    public static class Stock {
        volatile Bank.Code step = () -> {};

        @OnTry
        public void reserve(String id) {
            unchecked(step);
        }

        @OnConfirm
        public void sell(String id) {}

        @OnCancel
        public void free(String id) {}
    }

    @CacheNamespace
    interface CachedAccounts {
        @Select("SELECT balance FROM account WHERE id = 1")
        int balance();

        @Update("UPDATE account SET balance = balance - #{amount} WHERE id = 1")
        void debit(int amount);
    }

    static class MyBatis {
        @Bean
        SqlSessionFactoryBean sessions(DataSource north) {
            SqlSessionFactoryBean sessions = new SqlSessionFactoryBean();
            sessions.setDataSource(north);
            return sessions;
        }
    }

    @Override
    ConfigurableApplicationContext run() {
        return Bank.builder(databases, Bank.Pools.class, Bank.class, Stock.class, MyBatis.class)
                .properties(Bank.DECLARED)
                .properties(
                        "coordkit.tcc.log=app:north",
                        "coordkit.outbox.database=app:north",
                        "coordkit.locks.uri=app:south")
                .run();
    }

    Coordkit kit() {
        return beans.getBean(Coordkit.class);
    }

    static String newId() {
        return UUID.randomUUID().toString();
    }

    Outcome<Integer> inBody(String gid, Bank.Code body) throws InterruptedException {
        return kit().twoPhase().begin(gid).timeout(MAX_WAIT).run(_ -> {
            unchecked(body);
            return 1;
        });
    }

    Outcome<?> inStep(Bank.Code step) throws InterruptedException {
        beans.getBean(Stock.class).step = step;
        var stock = beans.getBean(Participants.class).type("stock", String.class, Void.class);
        return kit().tcc().begin(newId()).timeout(MAX_WAIT).run(order -> order.enlist(stock, "pen"));
    }

    @Test
    void theSecondLevelCacheOfMyBatis_keepsNothingOfARetriedRun() throws Exception {
        SqlSessionFactory sessions = beans.getBean(SqlSessionFactory.class);
        sessions.getConfiguration().addMapper(CachedAccounts.class);
        CachedAccounts accounts = new SqlSessionTemplate(sessions).getMapper(CachedAccounts.class);
        String gid = newId();

        for (int expected : List.of(90, 80)) {
            inBody(gid, () -> {
                        accounts.debit(10);
                        assertThat(accounts.balance()).isEqualTo(expected);
                        south.update("UPDATE account SET balance = balance + 10");
                    })
                    .orElseThrow();
        }

        assertThat(accounts.balance()).isEqualTo(90);
    }

    @Test
    void oneDatabase_throwsWhatALocalManagerThrows() {
        Account duplicate = new Account();
        duplicate.id = 1;

        assertThatThrownBy(() -> tx.required(() -> bank.payers.persist(duplicate)))
                .isInstanceOf(DataIntegrityViolationException.class);
        assertThatThrownBy(() -> tx.required(() -> {
                    payer().balance -= 10;
                    Databases.outside(databases.north()).update("UPDATE account SET version = version + 1");
                }))
                .isInstanceOf(OptimisticLockingFailureException.class);

        assertThat(databases.balances()).containsExactly(100, 100);
    }

    @Test
    void oneDatabase_storesNoDecision() throws Exception {
        String decisions = "SELECT COUNT(*) FROM coordkit_txn_log";
        Integer before = north.queryForObject(decisions, Integer.class);

        tx.required(() -> payer().balance -= 10);
        assertThat(north.queryForObject(decisions, Integer.class)).isEqualTo(before);

        tx.required(() -> transfer(10));
        assertThat(north.queryForObject(decisions, Integer.class)).isGreaterThan(before);
    }

    @Test
    void oneDatabase_commitsOnAnInterruptedThread() throws Exception {
        tx.required(() -> {
            north.update("UPDATE account SET balance = 90");
            Thread.currentThread().interrupt();
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(databases.balances()).containsExactly(90, 100);
    }

    @Test
    void anEntityOfTheRequest_isStoredByAMethodThatOnlyChangesIt() throws Exception {
        inView(() -> {
            Account payer = payer();
            tx.required(() -> payer.balance -= 10);
            inBody(newId(), () -> payer.balance -= 10).orElseThrow();
        });

        assertThat(databases.balances()).containsExactly(80, 100);
    }

    @Test
    void aTransactionOfAnotherManager_usesTheSameSession() throws Exception {
        var other = new TransactionTemplate(new DataSourceTransactionManager(
                Objects.requireNonNull(Databases.outside(databases.south()).getDataSource())));

        tx.required(() -> {
            other.executeWithoutResult(_ -> payer().balance -= 1);
            payer().balance -= 2;
            other.executeWithoutResult(_ -> payer().balance -= 7);
        });

        assertThat(databases.balances()).containsExactly(90, 100);
    }

    @Test
    void aLazyLoad_staysInItsTransaction_andWorksInListeners() throws Exception {
        north.update("INSERT INTO receipt VALUES (0)");

        tx.required(() -> {
            Account lazy = bank.payers.getReference(Account.class, 1);
            Receipt later = bank.payers.getReference(Receipt.class, 0L);
            bank.payers.createNativeQuery("UPDATE account SET balance = 90").executeUpdate();
            tx.requiresNew(() -> bank.seen.add(((Account) Hibernate.unproxy(lazy)).balance));
            beans.publishEvent(new Bank.AfterCommit(
                    () -> bank.seen.add(Hibernate.unproxy(later).getClass())));
        });

        assertThat(bank.seen).containsExactly(90, Receipt.class);
    }

    @Test
    void transactionsOfTheApplicationsOwn_areRejected_whereTheyWouldBeSplit() throws Exception {
        DataSource source = beans.getBean("north", DataSource.class);
        try (EntityManager own = northUnit().createEntityManager();
                Connection manual = source.getConnection()) {
            assertThatThrownBy(own::getTransaction).isInstanceOf(IllegalStateException.class);

            manual.setAutoCommit(false);
            assertThatThrownBy(() ->
                            tx.rollbackForAll(() -> manual.createStatement().execute("UPDATE account SET balance = 0")))
                    .hasMessageContaining("its own transaction");
        }
        assertThatThrownBy(() -> new TransactionTemplate(new DataSourceTransactionManager(source))
                        .executeWithoutResult(_ -> unchecked(() -> tx.required(() -> payer().balance = 0))))
                .hasMessageContaining("a manager that is no bean");

        assertThat(databases.balances()).containsExactly(100, 100);
    }

    private List<Integer> readsAroundAnotherCommit() {
        int before = balance(south);
        Databases.outside(databases.south()).update("UPDATE account SET balance = balance + 1");
        return List.of(before, balance(south));
    }

    @Test
    void anIsolationLevel_holdsForItsTransactionOnly() throws Exception {
        int usual = levelOfSouth();

        tx.readCommitted(() -> assertThat(readsAroundAnotherCommit()).containsExactly(100, 101));
        tx.required(() -> assertThat(levelOfSouth()).isEqualTo(usual));
        tx.repeatableRead(() -> assertThat(readsAroundAnotherCommit()).containsExactly(101, 101));
        tx.required(() -> assertThat(levelOfSouth()).isEqualTo(usual));
    }

    private int levelOfSouth() {
        return Objects.requireNonNull(south.execute(Connection::getTransactionIsolation));
    }

    @Test
    void anotherInnerIsolationLevel_isRejected() throws Exception {
        tx.repeatableRead(() -> {
            var _ = balance(south);
            tx.repeatableRead(() -> {});
            assertThatThrownBy(() -> tx.readCommitted(() -> {})).isInstanceOf(InvalidIsolationLevelException.class);
        });
    }

    @Test
    void nested_undoesBothDatabases_alsoOneThatItHasBegun() throws Exception {
        tx.required(() -> {
            north.update("UPDATE account SET balance = 90");
            assertThatThrownBy(() -> tx.nested(() -> tx.required(() -> {
                        transfer(30);
                        refuse();
                    })))
                    .hasMessage("planned");
            tx.nested(() -> south.update("UPDATE account SET balance = balance + 10"));
        });

        assertThat(databases.balances()).containsExactly(90, 110);
    }

    @Test
    void nested_isRejectedWithJpa_alsoIfTheSessionBeginsInside() {
        assertThatThrownBy(() -> tx.required(() -> {
                    transferEntities(10);
                    tx.nested(() -> {});
                }))
                .isInstanceOf(NestedTransactionNotSupportedException.class);
        assertThatThrownBy(() -> tx.required(() -> assertThatThrownBy(() -> tx.nested(() -> {
                            transferEntities(10);
                            refuse();
                        }))
                        .hasMessage("planned")))
                .isInstanceOf(UnexpectedRollbackException.class);

        assertThat(databases.balances()).containsExactly(100, 100);
    }

    @Test
    void aLock_renewsTheSnapshot_andEndsWithTheTransaction() throws Exception {
        FencedLock lock = kit().locks().mutex("payer").asReentrantLock();

        tx.repeatableRead(() -> {
            var _ = balance(north);
            Databases.outside(databases.north()).update("UPDATE account SET balance = 50");
            lock.lock();
            try {
                north.update("UPDATE account SET balance = ?", balance(north) - 10);
            } finally {
                lock.unlock();
            }
            assertThat(lock.isLocked()).isTrue();
        });

        assertThat(databases.balances()).containsExactly(40, 100);
        assertThat(lock.isLocked()).isFalse();
    }

    @Test
    void aBody_storesEntities_andTellsListenersAfterTheDecision() throws Exception {
        inBody(newId(), () -> {
                    tx.required(() -> transferEntities(10));
                    assertThat(bank.seen).isEmpty();
                })
                .orElseThrow();

        assertCommitted();
    }

    @Test
    void aBodyThatAborts_tellsListenersOfItsRollback() throws Exception {
        Outcome<Integer> outcome = inBody(newId(), () -> {
            transfer(10);
            cutSouth();
        });

        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        assertRolledBack();
    }

    @Test
    void aRepeatedGid_tellsNoListener_andLeavesTheCacheRight() throws Exception {
        String gid = newId();
        inBody(gid, () -> transferEntities(10)).orElseThrow();

        inBody(gid, () -> transferEntities(10)).orElseThrow();

        assertCommitted();
        assertThat(payer().balance).isEqualTo(90);
    }

    @Test
    void requiresNew_inABody_stays() {
        assertThatThrownBy(() -> inBody(newId(), () -> {
                    transfer(10);
                    tx.requiresNew(this::writeNotes);
                    refuse();
                }))
                .hasMessage("planned");

        assertRolledBack();
        assertThat(databases.notes()).containsExactly(1, 1);
    }

    @Test
    void aRun_insideAReadOnlyTransaction_commits() throws Exception {
        tx.readOnly(() -> {
            var _ = payer();
            inBody(newId(), () -> transferEntities(10)).orElseThrow();
        });

        assertCommitted();
    }

    @Test
    void localWork_storesEntities_withTheDecision() throws Exception {
        Bank.Code credit = () -> bank.payees.find(Account.class, 1).balance += 10;
        TwoPhase.TwoPhaseBody<Integer> body = _ -> {
            unchecked(credit);
            return 1;
        };

        assertThatThrownBy(() -> kit().twoPhase()
                        .begin(newId())
                        .timeout(MAX_WAIT)
                        .run(body, (_, _) -> payer().balance = 150)
                        .orElseThrow())
                .isInstanceOf(RuntimeException.class);
        assertThat(databases.balances()).containsExactly(100, 100);

        kit().twoPhase()
                .begin(newId())
                .timeout(MAX_WAIT)
                .run(body, (_, _) -> payer().balance -= 10)
                .orElseThrow();
        assertThat(databases.balances()).containsExactly(90, 110);
    }

    @Test
    void aStep_storesEntities_andReadsTheOtherDatabase() throws Exception {
        inStep(() -> tx.required(() -> {
                    beans.publishEvent(new Bank.Paid());
                    payer().balance -= bank.payees.find(Account.class, 1).balance / 10;
                }))
                .orElseThrow();

        assertThat(databases.balances()).containsExactly(90, 100);
        assertThat(bank.seen).containsExactly("committed");
    }

    @Test
    void aStep_cannotWriteBesideItsTransaction() throws Exception {
        List<Bank.Code> mistakes = List.of(
                () -> transfer(10),
                () -> {
                    transferEntities(10);
                    bank.payees.flush();
                },
                () -> tx.requiresNew(this::writeNotes),
                () -> tx.notSupported(this::writeNotes));

        for (Bank.Code each : mistakes) {
            assertThat(inStep(each)).isInstanceOf(Outcome.Aborted.class);
        }

        assertThat(databases.balances()).containsExactly(100, 100);
        assertThat(databases.notes()).containsExactly(0, 0);
    }

    @Test
    void tcc_commitsWithTheTransaction() throws Exception {
        List<String> gids = new ArrayList<>();
        Bank.Code order = () -> {
            transferEntities(10);
            gids.add(inStep(() -> {}).gid());
        };

        inFailedTransaction(order);
        tx.required(order);

        assertThat(gids.stream()
                        .map(gid ->
                                kit().tcc().outcome(gid).orElseThrow().state().isCommit()))
                .containsExactly(false, true);
        assertThat(databases.balances()).containsExactly(90, 110);
    }

    @Test
    void messages_followTheCommit_alsoFromItsListeners() throws Exception {
        List<String> delivered = new CopyOnWriteArrayList<>();
        kit().outbox().deliverTo("mail", message -> delivered.add(message.key().orElseThrow()));
        Consumer<String> send = key -> kit().outbox().send("mail", key, Codec.text(), "paid");

        inFailedTransaction(() -> send.accept("lost"));
        tx.required(() -> {
            transferEntities(10);
            send.accept("inside");
            beans.publishEvent(new Bank.AfterCommit(() -> send.accept("after a method")));
        });
        inBody(newId(), () -> beans.publishEvent(new Bank.AfterCommit(() -> send.accept("after a body"))))
                .orElseThrow();

        kit().awaitIdle(MAX_WAIT);
        assertThat(delivered).containsExactlyInAnyOrder("inside", "after a method", "after a body");
    }
}
