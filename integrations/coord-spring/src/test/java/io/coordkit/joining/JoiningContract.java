package io.coordkit.joining;

import static io.coordkit.joining.Bank.DEBIT;
import static io.coordkit.joining.Bank.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.joining.JoiningExample.Accounts;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.spring.TwoPhaseTransactions;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.TransactionFactory;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.apache.ibatis.transaction.managed.ManagedTransactionFactory;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The rules of {@link XaDatabase#joining}, judged by the balances. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start, before all tests
abstract class JoiningContract {

    /** A credit that violates the constraint in south, after the debit in north. */
    private static final int TOO_MUCH = 101;

    Bank bank;
    private DataSource north;

    abstract Bank open();

    @BeforeAll
    void start() {
        bank = open();
        north = bank.source("north");
    }

    @AfterAll
    void stop() {
        bank.close();
    }

    @BeforeEach
    void reset() {
        bank.reset();
    }

    interface Mapper {
        @Update(DEBIT)
        void debit();
    }

    private SqlSessionFactory myBatis(TransactionFactory transactions) {
        Configuration configuration = new Configuration(new Environment("bank", transactions, north));
        configuration.addMapper(Mapper.class);
        return new SqlSessionFactoryBuilder().build(configuration);
    }

    private Mapper mapper(ExecutorType type) {
        return new SqlSessionTemplate(myBatis(new SpringManagedTransactionFactory()), type).getMapper(Mapper.class);
    }

    enum Repository {
        JDBC_TEMPLATE,
        TRANSACTIONAL,
        MYBATIS_SPRING,
        MYBATIS_BATCH,
        MYBATIS_BATCH_TRANSACTIONAL,
        MYBATIS_SESSION,
        JDBI,
        JDBI_TRANSACTION
    }

    private Runnable debit(Repository repository) {
        Mapper batch = mapper(ExecutorType.BATCH);
        return switch (repository) {
            case JDBC_TEMPLATE -> () -> bank.sql("north").update(DEBIT);
            case TRANSACTIONAL -> () -> bank.beans.getBean(Accounts.class).add("ann", -70);
            case MYBATIS_SPRING -> mapper(ExecutorType.SIMPLE)::debit;
            case MYBATIS_BATCH -> batch::debit;
            case MYBATIS_BATCH_TRANSACTIONAL -> () -> transaction().executeWithoutResult(status -> batch.debit());
            case MYBATIS_SESSION ->
                () -> {
                    try (SqlSession session =
                            myBatis(new ManagedTransactionFactory()).openSession()) {
                        session.getMapper(Mapper.class).debit();
                        session.commit(true);
                    }
                };
            case JDBI -> () -> Jdbi.create(north).useHandle(db -> db.execute(DEBIT));
            case JDBI_TRANSACTION -> () -> Jdbi.create(north).useTransaction(db -> db.execute(DEBIT));
        };
    }

    private TransactionTemplate transaction() {
        return new TransactionTemplate(bank.beans.getBean(PlatformTransactionManager.class));
    }

    private TransactionTemplate transaction(int propagation) {
        TransactionTemplate template = transaction();
        template.setPropagationBehavior(propagation);
        return template;
    }

    /** Returns transactions of a new bean. */
    private TransactionTemplate transaction(PlatformTransactionManager manager) {
        return new TransactionTemplate(
                (PlatformTransactionManager) bank.beans.getBeanFactory().initializeBean(manager, "another"));
    }

    private void assertUnchanged() {
        assertThat(bank.balances()).containsExactly(100, 100);
    }

    private void assertRejected(String words, Bank.Work work) {
        assertThatThrownBy(() -> bank.transfer(70, work)).hasStackTraceContaining(words);
        assertUnchanged();
    }

    private void assertAtomic(Bank.Work debit) {
        assertThatThrownBy(() -> bank.transfer(TOO_MUCH, debit)).hasMessageContaining("balance + ?");
        assertUnchanged();
        bank.transfer(70, debit);
        assertThat(bank.balances()).containsExactly(30, 170);
    }

    @ParameterizedTest
    @EnumSource
    void aRepository_joinsTheBody_andCommitsAloneElsewhere(Repository repository) {
        Runnable debit = debit(repository);
        assertAtomic(debit::run);
        debit.run();
        assertThat(bank.balances()).containsExactly(-40, 170);
    }

    @ParameterizedTest
    @EnumSource
    void aRepository_joinsEachBody_insideAReadOnlyTransaction_andStaysUnbound(Repository repository) {
        Runnable debit = debit(repository);
        TransactionTemplate reading = transaction(new JdbcTransactionManager(bank.source("southPool")));
        reading.setReadOnly(true);
        reading.executeWithoutResult(outer -> {
            bank.transfer(70, debit::run);
            assertThatThrownBy(() -> bank.transfer(TOO_MUCH, debit::run)).hasMessageContaining("balance + ?");
            assertThat(TransactionSynchronizationManager.hasResource(north)).isFalse();
            debit.run();
        });
        assertThat(bank.balances()).containsExactly(-40, 170);
    }

    @ParameterizedTest
    @EnumSource
    void aRepository_joinsLocalWork(Repository repository) throws Exception {
        Runnable debit = debit(repository);
        assertThatThrownBy(() -> bank.begin()
                        .run(tx -> 1, (connection, value) -> {
                            debit.run();
                            throw new IllegalStateException("planned");
                        })
                        .orElseThrow())
                .hasStackTraceContaining("planned");
        assertUnchanged();
        bank.begin().run(tx -> 1, (connection, value) -> debit.run()).orElseThrow();
        assertThat(bank.balances()).containsExactly(30, 100);
    }

    @Test
    void aRepositoryOnThePool_joinsLocalWorkToo() throws Exception {
        bank.begin()
                .run(tx -> 1, (connection, value) -> {
                    bank.sql("northPool").update(DEBIT);
                    assertThat(bank.sql("north").queryForObject("SELECT balance FROM account", Integer.class))
                            .isEqualTo(30);
                })
                .orElseThrow();
        assertThat(bank.balances()).containsExactly(30, 100);
    }

    @Test
    void theExample_movesAllOrNothing() throws Exception {
        Accounts payer = bank.beans.getBean(Accounts.class);
        Accounts payee = new Accounts(bank.source("south"));
        JoiningExample.transfer(bank.kit.twoPhase(), Bank.newId(), payer, payee, 70)
                .orElseThrow();
        assertThatThrownBy(() -> JoiningExample.transfer(bank.kit.twoPhase(), Bank.newId(), payer, payee, 70))
                .hasMessageContaining("balance + ?");
        bank.kit.awaitIdle(MAX_WAIT);
        assertThat(bank.balances()).containsExactly(30, 170);
    }

    @Test
    void aRollback_abortsTheTransaction_alsoIfTheBodyGoesOn() {
        assertRejected(
                "has asked for a rollback",
                () -> transaction().executeWithoutResult(status -> {
                    bank.sql("north").update(DEBIT);
                    status.setRollbackOnly();
                }));
    }

    @Test
    void aCommit_isRejected_alsoThatOfALocalManager() {
        assertRejected("commit is not allowed here", () -> {
            try (SqlSession session = myBatis(new JdbcTransactionFactory()).openSession()) {
                session.getMapper(Mapper.class).debit();
                session.commit();
            }
        });
        assertRejected(
                "TwoPhaseTransactions.manager",
                () -> new TransactionTemplate(new JdbcTransactionManager(north))
                        .executeWithoutResult(status -> bank.sql("north").update(DEBIT)));
    }

    @Test
    void aBatchThatWasNeverSent_abortsTheTransaction() {
        assertThatThrownBy(() -> bank.transfer(
                        70, () -> north.getConnection().createStatement().addBatch(DEBIT)))
                .isInstanceOf(TxnException.class);
        assertUnchanged();
    }

    @Test
    void theManagerForPlainSpring_spansBothDatabases_andJoinsABody() {
        TransactionTemplate spanning = new TransactionTemplate(TwoPhaseTransactions.manager(bank.kit.twoPhase()));
        assertThatThrownBy(() -> spanning.executeWithoutResult(status -> {
                    bank.sql("south").update(DEBIT);
                    bank.sql("north").update("UPDATE account SET balance = balance + 101");
                }))
                .hasMessageContaining("balance + 101");
        assertUnchanged();

        assertAtomic(
                () -> spanning.executeWithoutResult(status -> bank.sql("north").update(DEBIT)));
    }

    @Test
    void aStream_leavesTheConnectionOfALocalTransactionOpen() {
        new TransactionTemplate(new JdbcTransactionManager(north)).executeWithoutResult(status -> {
            try (var balances =
                    bank.sql("north").queryForStream("SELECT balance FROM account", (row, _) -> row.getInt(1))) {
                assertThat(balances).containsExactly(100);
            }
            bank.sql("north").update(DEBIT);
        });

        assertThat(bank.balances()).containsExactly(30, 100);
    }

    @Test
    void aSourceThatLeadsElsewhere_isRejected_alsoAfterItHasLedToItsDatabase() {
        AtomicReference<String> tenant = new AtomicReference<>("northPool");
        DataSource router = new DelegatingDataSource() {
            @Override
            public DataSource getTargetDataSource() {
                return bank.source(Objects.requireNonNull(tenant.get()));
            }
        };
        JdbcTemplate routed = new JdbcTemplate(XaDatabase.joining("north", router));
        bank.transfer(0, () -> routed.queryForList("SELECT balance FROM account"));

        tenant.set("southPool");

        assertRejected("another database is declared under that name", () -> routed.update(DEBIT));
    }

    @Test
    void aPoolWithOtherSessions_keepsItsIsolationLevel_andIsRejectedForInitSql() {
        try (HikariDataSource strict = bank.likeNorth();
                HikariDataSource prepared = bank.likeNorth()) {
            strict.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            prepared.setConnectionInitSql("SELECT 1");

            bank.transfer(
                    0,
                    () -> assertThat(XaDatabase.joining("north", strict)
                                    .getConnection()
                                    .getTransactionIsolation())
                            .isEqualTo(Connection.TRANSACTION_SERIALIZABLE));
            assertRejected(
                    "connectionInitSql", () -> new JdbcTemplate(XaDatabase.joining("north", prepared)).update(DEBIT));
        }
    }

    @Test
    void savepoints_passThrough_andReadOnlyDoesNot() {
        TransactionTemplate reading = transaction();
        reading.setReadOnly(true);
        reading.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
        assertAtomic(() -> {
            reading.executeWithoutResult(status -> bank.sql("north").queryForList("SELECT * FROM account"));
            transaction().executeWithoutResult(outer -> {
                bank.sql("north").update(DEBIT);
                transaction(TransactionDefinition.PROPAGATION_NESTED).executeWithoutResult(inner -> {
                    bank.sql("north").update(DEBIT);
                    inner.setRollbackOnly();
                });
            });
        });
    }

    @Test
    void anotherIsolationLevel_isRejected_onceTheBranchHasBegun() {
        assertRejected("another isolation level", () -> {
            bank.sql("north").update(DEBIT);
            north.getConnection().setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        });
    }

    @Test
    void aConnectionFromBeforeTheBody_joins_butItsOlderStatementsOnlyRead() throws SQLException {
        try (Connection earlier = north.getConnection();
                PreparedStatement debit = earlier.prepareStatement(DEBIT);
                Statement any = earlier.createStatement()) {
            assertRejected("older than the transaction", debit::execute);
            assertRejected("older than the transaction", () -> any.execute("CALL debit()"));
            bank.transfer(0, () -> any.execute("SELECT * FROM account"));

            assertAtomic(() -> earlier.createStatement().execute(DEBIT));
        }
    }

    @Test
    void aConnectionOfABody_onlyReadsAfterwards() throws SQLException {
        List<Connection> kept = new ArrayList<>();
        bank.transfer(0, () -> kept.add(north.getConnection()));

        try (Connection late = kept.getFirst()) {
            assertThatThrownBy(() -> late.createStatement().execute(DEBIT)).hasMessageContaining("has ended");
        }
        assertUnchanged();
    }

    @Test
    void aRun_insideAWritingTransaction_isRejected() {
        Runnable transfer = () -> bank.transfer(70, debit(Repository.JDBC_TEMPLATE)::run);

        assertThatThrownBy(() -> transaction().executeWithoutResult(outer -> transfer.run()))
                .hasMessageContaining("would commit on its own");
        assertThatThrownBy(() -> bank.kit.outbox().inTransaction(connection -> {
                    transfer.run();
                    return 1;
                }))
                .hasMessageContaining("would commit on its own");
        assertUnchanged();
    }

    @Test
    void aSourceWithAnUnknownName_onlyReads() {
        JdbcTemplate misspelt = new JdbcTemplate(XaDatabase.joining("nroth", bank.source("northPool")));
        assertRejected("no database of that name", () -> misspelt.update(DEBIT));
    }

    @Test
    void aNestedBody_joins_andSoDoesOneOfACoordinatorWithoutThatDatabase() {
        try (Coordkit other = Coordkit.on(bank.source("southPool")).open()) {
            assertAtomic(() -> nested(bank.kit, () -> nested(other, debit(Repository.TRANSACTIONAL))));
        }
    }

    private static void nested(Coordkit kit, Runnable work) {
        try {
            kit.twoPhase()
                    .begin(Bank.newId())
                    .timeout(MAX_WAIT)
                    .run(tx -> {
                        work.run();
                        return 1;
                    })
                    .orElseThrow();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void locksAndIds_useThePool() {
        assertThatThrownBy(() -> bank.begin().run(tx -> {
                    try (Hold hold = bank.kit.locks().mutex("ann").acquire(MAX_WAIT)) {
                        bank.sql("north").update(DEBIT);
                        throw new IllegalStateException(
                                hold.name() + bank.kit.ids("order").next());
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                }))
                .hasMessage("ann1");
        assertUnchanged();
        assertThat(bank.kit.ids("order").next()).isEqualTo(2);
    }

    /** Only a pool whose size is known has reserved connections. */
    @Test
    void locks_workWhileThePoolIsExhausted() throws Exception {
        HikariDataSource pool = bank.beans.getBean("northPool", HikariDataSource.class);
        Deque<Connection> borrowed = new ArrayDeque<>();
        try {
            while (pool.getHikariPoolMXBean().getActiveConnections() < pool.getMaximumPoolSize()) {
                borrowed.add(north.getConnection());
            }
            bank.kit.locks().mutex("bob").acquire(MAX_WAIT).close();
        } finally {
            for (Connection connection : borrowed) {
                connection.close();
            }
        }
    }

    @Test
    void localWorkOfTcc_inTheBody_isRolledBackWithIt_alsoBehindAWrapper() {
        DataSource wrapped = new LazyConnectionDataSourceProxy(bank.source("south"));
        try (Coordkit other = Coordkit.on(wrapped).open()) {
            assertThatThrownBy(() -> bank.begin().run(tx -> {
                        try {
                            other.tcc()
                                    .begin("inner")
                                    .timeout(MAX_WAIT)
                                    .run(
                                            inner -> 1,
                                            (connection, value) ->
                                                    connection.createStatement().execute(DEBIT))
                                    .orElseThrow();
                        } catch (InterruptedException e) {
                            throw new AssertionError(e);
                        }
                        throw new IllegalStateException("planned");
                    }))
                    .hasMessage("planned");
            assertThat(other.tcc().outcome("inner").orElseThrow().state().isCommit())
                    .isFalse();
        }
        assertThat(bank.balances()).containsExactly(100, 100);
    }

    @Test
    void messagesAndSagas_ofATransactionalMethod_joinTheBranch() throws Exception {
        assertRowsJoin("spring", work -> transaction().executeWithoutResult(status -> work.run()));
    }

    @Test
    void tccAndAnUnlock_endWithTheBody() throws Exception {
        ParticipantType<String, Void> gifts = ParticipantType.of("gifts", Codec.text());
        List<String> ends = new CopyOnWriteArrayList<>();
        FencedLock lock = bank.kit.locks().mutex("gifts").asReentrantLock();
        TccSteps<String, Void> steps = TccSteps.of(
                (_, _) -> null,
                (_, _, _) -> ends.add("confirmed, locked " + lock.isLocked()),
                (_, _, _) -> ends.add("cancelled, locked " + lock.isLocked()));
        try (Coordkit shop = Coordkit.on(bank.source("northPool"))
                .name("gifts")
                .participant(gifts, steps)
                .open()) {
            assertAtomic(() -> {
                lock.lock();
                try {
                    bank.sql("north").update(DEBIT);
                } finally {
                    lock.unlock();
                }
                assertDoesNotThrow(() -> shop.tcc()
                        .begin(Bank.newId())
                        .timeout(MAX_WAIT)
                        .run(tx -> tx.enlist(gifts, "pen"))
                        .orElseThrow());
            });
        }
        assertThat(ends).containsExactly("cancelled, locked true", "confirmed, locked true");
    }

    /** Stores a message, a saga and the ID of an inbox, first in a transfer that fails. */
    void assertRowsJoin(String name, Consumer<Runnable> around) throws Exception {
        List<String> effects = new CopyOnWriteArrayList<>();
        bank.kit.outbox().deliverTo(name, message -> effects.add("message"));
        Saga<String> saga = saga(name, effects);
        assertAtomic(() -> around.accept(() -> {
            bank.kit.outbox().send(name, null, Codec.text(), "paid");
            bank.kit.sagas().start(saga, Bank.newId(), "paid");
            try {
                bank.kit
                        .outbox()
                        .inbox(name)
                        .once("payment", connection -> bank.sql("north").update(DEBIT));
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        }));
        bank.kit.awaitIdle(MAX_WAIT);
        assertThat(effects).containsExactlyInAnyOrder("message", "saga");
    }

    Saga<String> saga(String name, List<String> effects) {
        Saga<String> saga = Saga.named(name, 1, Codec.text())
                .then(SagaStep.<String>local("note", (step, input) -> effects.add("saga")));
        bank.kit.sagas().register(saga);
        return saga;
    }

    @Test
    void thePoolOfAJoiningSource_commitsAlone() {
        assertThatThrownBy(() ->
                        bank.transfer(TOO_MUCH, () -> bank.sql("northPool").update(DEBIT)))
                .hasMessageContaining("balance + ?");

        assertThat(bank.balances()).containsExactly(30, 100);
    }

    @Test
    void aJpaUnitThatIsNoBean_cannotDropItsChanges() {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(north);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setPackagesToScan(Account.class.getPackageName());
        jpa.afterPropertiesSet();
        try {
            var entities =
                    SharedEntityManagerCreator.createSharedEntityManager(Objects.requireNonNull(jpa.getObject()));

            assertRejected("would not be stored", () -> entities.find(Account.class, "ann").balance -= 70);
        } finally {
            jpa.destroy();
        }
    }

    @Test
    void messagesAndSagas_joinTheBranch_afterATransactionalMethodHasUsedThePool() throws Exception {
        assertRowsJoin(
                "audited",
                work -> transaction().executeWithoutResult(status -> {
                    bank.sql("northPool").queryForList("SELECT name FROM account");
                    work.run();
                }));
    }

    @Test
    void aMessage_joinsATransactionalMethodThatHasUsedThePool_alsoOutsideOfABody() throws Exception {
        List<String> delivered = new CopyOnWriteArrayList<>();
        bank.kit.outbox().deliverTo("outside", message -> delivered.add("message"));
        transaction().executeWithoutResult(status -> {
            bank.sql("northPool").queryForList("SELECT name FROM account");
            bank.kit.outbox().send("outside", null, Codec.text(), "paid");
        });
        bank.kit.awaitIdle(MAX_WAIT);
        assertThat(delivered).hasSize(1);
    }

    @Test
    void messagesAndSagas_joinTheBranch_withoutTransactional() throws Exception {
        assertRowsJoin("plain", Runnable::run);
    }

    @Test
    void inTransaction_joinsTheBody() {
        assertAtomic(() -> bank.kit.outbox().inTransaction(connection -> {
            try (Statement statement = connection.createStatement()) {
                return statement.executeUpdate(DEBIT);
            }
        }));
    }

    @Test
    void aFailedOnce_abortsTheTransaction_alsoIfTheBodyGoesOn() {
        Bank.Work half =
                () -> assertThatThrownBy(() -> bank.kit.outbox().inbox("half").once("one", connection -> {
                            bank.sql("north").update(DEBIT);
                            throw new IllegalStateException("planned");
                        }))
                        .hasMessage("planned");
        assertThatThrownBy(() -> bank.transfer(70, half)).isInstanceOf(TxnException.class);
        assertThat(bank.balances()).containsExactly(100, 100);
    }
}
