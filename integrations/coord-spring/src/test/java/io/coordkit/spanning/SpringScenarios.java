package io.coordkit.spanning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.testkit.Patiently;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Ordinary {@code @Transactional} code on two databases. {@link AtomikosTest} runs it on Atomikos, so each expected answer is
 * that of an established JTA manager.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start, before all tests
abstract class SpringScenarios {
    Databases databases;
    ConfigurableApplicationContext beans;
    Bank bank;
    Bank.Methods tx;
    JdbcTemplate north;
    JdbcTemplate south;

    interface Credits {
        @Update("UPDATE account SET balance = balance + #{amount}")
        void add(int amount);
    }

    abstract Databases createDatabases();

    abstract ConfigurableApplicationContext run();

    @BeforeAll
    void start() {
        databases = createDatabases();
        beans = run();
        bank = beans.getBean(Bank.class);
        tx = beans.getBean(Bank.Methods.class);
        north = new JdbcTemplate(beans.getBean("north", DataSource.class));
        south = new JdbcTemplate(beans.getBean("south", DataSource.class));
    }

    @AfterAll
    void stop() {
        beans.close();
    }

    @BeforeEach
    void reset() {
        databases.reset();
        northUnit().getCache().evictAll();
        bank.seen.clear();
    }

    @AfterEach
    void leavesNothingOnTheThread() {
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(TransactionScope.active()).isEmpty();
    }

    EntityManagerFactory northUnit() {
        return beans.getBean("northUnit", EntityManagerFactory.class);
    }

    Account payer() {
        return bank.payers.find(Account.class, 1);
    }

    void transfer(int amount) {
        beans.publishEvent(new Bank.Paid());
        north.update("UPDATE account SET balance = balance - ? WHERE id = 1", amount);
        south.update("UPDATE account SET balance = balance + ? WHERE id = 1", amount);
    }

    void transferEntities(int amount) {
        beans.publishEvent(new Bank.Paid());
        payer().balance -= amount;
        bank.payees.find(Account.class, 1).balance += amount;
    }

    void writeNotes() {
        north.update("INSERT INTO note VALUES ('n')");
        south.update("INSERT INTO note VALUES ('s')");
    }

    static int balance(JdbcTemplate database) {
        return Objects.requireNonNull(
                database.queryForObject("SELECT balance FROM account WHERE id = 1", Integer.class));
    }

    @SuppressWarnings("DoNotCallSuggester") // stands for business code that fails
    static void refuse() {
        throw new IllegalStateException("planned");
    }

    static void unchecked(Bank.Code code) {
        try {
            code.run();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Runs code in a transaction that then fails. */
    void inFailedTransaction(Bank.Code code) {
        assertThatThrownBy(() -> tx.required(() -> {
                    code.run();
                    refuse();
                }))
                .hasMessage("planned");
    }

    void assertCommitted() {
        assertThat(databases.balances()).containsExactly(90, 110);
        assertThat(bank.seen).containsExactly("committed");
    }

    void assertRolledBack() {
        assertThat(databases.balances()).containsExactly(100, 100);
        assertThat(bank.seen).containsExactly("rolled back");
    }

    void assertCommitFails(Bank.Code code) {
        assertThatThrownBy(() -> tx.required(code)).isInstanceOf(UnexpectedRollbackException.class);
        assertRolledBack();
    }

    /** Runs code with the session of a web request. */
    void inView(Bank.Code request) throws Exception {
        try (EntityManager view = northUnit().createEntityManager()) {
            TransactionSynchronizationManager.bindResource(northUnit(), new EntityManagerHolder(view));
            request.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(northUnit());
        }
    }

    /** Makes the server end the connection of this thread's transaction in the south. */
    void cutSouth() {
        JdbcTemplate outside = Databases.outside(databases.south());
        if (databases.south().startsWith("jdbc:postgresql:")) {
            outside.queryForList(
                    "SELECT pg_terminate_backend(?, 10000)",
                    south.queryForObject("SELECT pg_backend_pid()", Integer.class));
        } else if (databases.south().startsWith("jdbc:h2:")) {
            outside.queryForList("SELECT ABORT_SESSION(?)", south.queryForObject("SELECT SESSION_ID()", Integer.class));
        } else {
            Integer id = south.queryForObject("SELECT CONNECTION_ID()", Integer.class);
            outside.execute("KILL " + id);
            Patiently.await(
                    "the connection ends",
                    () -> outside.queryForList("SELECT 1 FROM information_schema.processlist WHERE id = ?", id)
                            .isEmpty());
        }
    }

    @Test
    void jdbcTemplate_commitsBoth() throws Exception {
        tx.required(() -> transfer(10));

        assertCommitted();
    }

    @Test
    void jpa_commitsBoth_withoutSave() throws Exception {
        tx.required(() -> transferEntities(10));

        assertCommitted();
    }

    @Test
    void anUncheckedException_rollsBothBack() {
        inFailedTransaction(() -> transfer(10));

        assertRolledBack();
    }

    private void transferAndThrowChecked() throws IOException {
        transfer(10);
        throw new IOException("planned");
    }

    @Test
    void aCheckedException_commits() {
        assertThatThrownBy(() -> tx.required(this::transferAndThrowChecked)).isInstanceOf(IOException.class);

        assertCommitted();
    }

    @Test
    void rollbackFor_rollsBack() {
        assertThatThrownBy(() -> tx.rollbackForAll(this::transferAndThrowChecked))
                .isInstanceOf(IOException.class);

        assertRolledBack();
    }

    @Test
    void setRollbackOnly_rollsBackQuietly() throws Exception {
        tx.required(() -> {
            transfer(10);
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        });

        assertRolledBack();
    }

    @Test
    void aCaughtFailureOfAnInnerMethod_rollsBack() {
        assertCommitFails(() -> {
            transfer(10);
            inFailedTransaction(() -> {});
        });
    }

    @Test
    void aCaughtDuplicateKey_commits_exceptOnPostgreSql() throws Exception {
        Bank.Code duplicate = () -> {
            transfer(10);
            assertThatThrownBy(() -> south.update("INSERT INTO account VALUES (1, 0, 0)"))
                    .isInstanceOf(DuplicateKeyException.class);
        };

        if (databases.south().startsWith("jdbc:postgresql:")) {
            assertCommitFails(duplicate);
        } else {
            tx.required(duplicate);
            assertCommitted();
        }
    }

    @Test
    void aFailedFlushInTheSecondDatabase_rollsBothBack() {
        assertCommitFails(() -> {
            transferEntities(70);
            bank.payers.flush();
        });

        assertThat(payer().balance).isEqualTo(100);
    }

    @Test
    void aVersionConflictAtTheCommit_rollsBothBack() {
        assertCommitFails(() -> {
            transferEntities(10);
            Databases.outside(databases.south()).update("UPDATE account SET version = version + 1");
        });
    }

    @Test
    void jpa_jdbcTemplate_andABatchOfMyBatis_shareTheTransaction() throws Exception {
        SqlSessionFactoryBean myBatis = new SqlSessionFactoryBean();
        myBatis.setDataSource(south.getDataSource());
        SqlSessionFactory sessions = Objects.requireNonNull(myBatis.getObject());
        sessions.getConfiguration().addMapper(Credits.class);
        Credits credits = new SqlSessionTemplate(sessions, ExecutorType.BATCH).getMapper(Credits.class);

        tx.required(() -> {
            payer().balance -= 10;
            bank.payers.flush();
            credits.add(10);
            assertThat(balance(north)).isEqualTo(90);
            assertThat(databases.balances()).containsExactly(100, 100);
        });

        assertThat(databases.balances()).containsExactly(90, 110);
    }

    @Test
    void requiresNew_staysIfItsCallerFails() {
        inFailedTransaction(() -> {
            transferEntities(10);
            bank.payers.flush();
            tx.requiresNew(this::writeNotes);
        });

        assertRolledBack();
        assertThat(databases.notes()).containsExactly(1, 1);
    }

    @Test
    void theCaller_commitsIfRequiresNewFails() throws Exception {
        tx.required(() -> {
            transferEntities(10);
            assertThatThrownBy(() -> tx.requiresNew(() -> {
                        writeNotes();
                        refuse();
                    }))
                    .hasMessage("planned");
        });

        assertCommitted();
        assertThat(databases.notes()).containsExactly(0, 0);
    }

    @Test
    void notSupported_isOutside() {
        inFailedTransaction(() -> {
            transfer(10);
            tx.notSupported(() -> {
                assertThat(balance(north)).isEqualTo(100);
                writeNotes();
            });
        });

        assertRolledBack();
        assertThat(databases.notes()).containsExactly(1, 1);
    }

    @Test
    void readOnly_writesNoEntities() throws Exception {
        tx.readOnly(() -> transferEntities(10));

        assertThat(databases.balances()).containsExactly(100, 100);
    }

    @Test
    void aTimeout_rollsBothBack() {
        assertThatThrownBy(() -> tx.oneSecond(() -> {
                    transfer(10);
                    Thread.sleep(1500);
                }))
                .isInstanceOf(UnexpectedRollbackException.class);

        assertRolledBack();
    }

    @Test
    void aLostConnection_leavesTablesAndCacheUnchanged() {
        assertCommitFails(() -> {
            transferEntities(10);
            bank.payers.flush();
            bank.payees.flush();
            cutSouth();
        });

        assertThat(payer().balance).isEqualTo(100);
    }

    @Test
    void theSecondLevelCache_changesOnlyAtTheCommit() throws Exception {
        tx.required(() -> {
            transferEntities(10);
            bank.payers.flush();
            tx.requiresNew(() -> assertThat(payer().balance).isEqualTo(100));
        });
        assertThat(payer().balance).isEqualTo(90);

        Databases.outside(databases.north()).update("UPDATE account SET balance = 0");

        assertThat(payer().balance).isEqualTo(90);
    }

    @Test
    void aListenerBeforeTheCommit_takesPart() {
        assertThatThrownBy(() -> tx.required(() -> {
                    transfer(10);
                    beans.publishEvent(new Bank.BeforeCommit(() -> {
                        writeNotes();
                        refuse();
                    }));
                }))
                .hasMessage("planned");

        assertRolledBack();
        assertThat(databases.notes()).containsExactly(0, 0);
    }

    @Test
    void aListenerAfterTheCommit_seesIt_andBeginsATransaction() throws Exception {
        tx.required(() -> {
            transfer(10);
            beans.publishEvent(new Bank.AfterCommit(() -> {
                assertThat(databases.balances()).containsExactly(90, 110);
                unchecked(() -> tx.requiresNew(this::writeNotes));
            }));
        });

        assertThat(databases.notes()).containsExactly(1, 1);
    }

    @Test
    void openInView_forgetsAFailedTransfer_andJoinsTheNext() throws Exception {
        inView(() -> {
            assertThat(payer().balance).isEqualTo(100);
            inFailedTransaction(() -> transferEntities(30));
            tx.required(() -> transferEntities(10));
        });

        assertThat(databases.balances()).containsExactly(90, 110);
    }

    @Test
    void aConnectionFromBeforeTheTransaction_joinsIt() throws SQLException {
        try (Connection early = beans.getBean("north", DataSource.class).getConnection()) {
            inFailedTransaction(() -> early.createStatement().execute("UPDATE account SET balance = 0"));
        }

        assertThat(databases.balances()).containsExactly(100, 100);
    }

    @Test
    void beginAndRollbackByHand_asSpringsTestsDo() throws Exception {
        PlatformTransactionManager manager = beans.getBean(PlatformTransactionManager.class);
        TransactionStatus test = manager.getTransaction(null);
        try {
            tx.required(() -> transferEntities(10));
            bank.payers.flush();
            assertThat(balance(north)).isEqualTo(90);
        } finally {
            manager.rollback(test);
        }

        assertRolledBack();
    }

    @Test
    void generatedIds_areNotRolledBack() throws Exception {
        Receipt lost = new Receipt();
        Receipt stored = new Receipt();

        inFailedTransaction(() -> bank.payers.persist(lost));
        tx.required(() -> bank.payers.persist(stored));

        assertThat(stored.id).isGreaterThan(lost.id);
        assertThat(north.queryForList("SELECT id FROM receipt", Long.class)).containsExactly(stored.id);
    }
}
