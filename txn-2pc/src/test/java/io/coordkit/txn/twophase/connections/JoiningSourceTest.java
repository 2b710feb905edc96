package io.coordkit.txn.twophase.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.internal.framework.Branches;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@link XaDatabase#joining} without a framework. {@code JoiningContract} in coord-spring has all its rules. */
class JoiningSourceTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final JdbcDataSource pool = database();
    private final DataSource north = XaDatabase.joining("north", pool);
    private final Jdbi accounts = Jdbi.create(north);
    private final Coordkit kit = Coordkit.on(north).xaDatabase("north", pool).open();

    private static JdbcDataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return database;
    }

    @BeforeEach
    void createAccount() {
        accounts.useHandle(db -> db.execute("CREATE TABLE account AS SELECT 100 balance"));
    }

    @AfterEach
    void close() {
        kit.close();
    }

    private TwoPhase.TwoPhaseCall begin() {
        return kit.twoPhase()
                .begin(UUID.randomUUID().toString())
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT);
    }

    private int debit() {
        return accounts.inTransaction(db -> db.execute("UPDATE account SET balance = balance - 70"));
    }

    private int debitAndFail() {
        throw new IllegalStateException("planned after " + debit());
    }

    private int balance() {
        return accounts.withHandle(
                db -> db.select("SELECT balance FROM account").mapTo(int.class).one());
    }

    @Test
    void jdbi_joinsTheBody() throws InterruptedException {
        assertThatThrownBy(() -> begin().run(tx -> debitAndFail())).hasMessage("planned after 1");
        assertThat(balance()).isEqualTo(100);
        begin().run(tx -> debit()).orElseThrow();
        assertThat(balance()).isEqualTo(30);
    }

    @Test
    void aFrameworksTransaction_hasTheDefaultTimeout_onlyOnSeveralDatabases() throws Exception {
        JdbcDataSource other = database();
        var south = (JoiningSource) XaDatabase.joining("south", other);
        Duration timeout = Duration.ofMillis(200);
        kit.close();
        try (Coordkit both = Coordkit.on(pool)
                .xaDatabase("north", pool)
                .xaDatabase("south", other)
                .open()) {
            var opener = (Branches.Opener) both.twoPhase().begin("slow").timeout(timeout);
            Branches branches = opener.open(new TransactionConnections(), null, false);
            Connection first = branches.connection((JoiningSource) north);

            Thread.sleep(timeout.multipliedBy(2));

            first.createStatement().execute("UPDATE account SET balance = 30");
            assertThatThrownBy(() -> branches.connection(south))
                    .hasMessageContaining("spring.transaction.default-timeout");
            branches.commit();
        }
        assertThat(balance()).isEqualTo(30);
    }

    private XaParticipant<byte[]> participant(Runnable work) {
        return XaParticipant.<byte[]>on(
                        XaDatabase.of("north", pool), (handle, call, payload) -> work.run(), bytes -> bytes)
                .asks("home", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                .open();
    }

    @Test
    void jdbi_joinsTheWorkOfAParticipant() {
        try (XaParticipant<byte[]> participant = participant(this::debit)) {
            for (Operation end : List.of(Operation.CANCEL, Operation.CONFIRM)) {
                assertThat(TestShop.call(participant, end.name(), Operation.TRY))
                        .isInstanceOf(BranchReply.Done.class);
                assertThat(balance()).isEqualTo(100);
                assertThat(TestShop.call(participant, end.name(), end)).isInstanceOf(BranchReply.Done.class);
            }
        }
        assertThat(balance()).isEqualTo(30);
    }

    @Test
    void aRollback_failsTheWorkOfAParticipant_alsoIfItGoesOn() {
        Runnable undone = () -> accounts.useTransaction(db -> {
            db.execute("UPDATE account SET balance = 0");
            db.rollback();
        });
        try (XaParticipant<byte[]> participant = participant(undone)) {
            assertThatThrownBy(() -> TestShop.call(participant, "undone", Operation.TRY))
                    .hasStackTraceContaining("was rolled back. That aborts");
        }
        assertThat(balance()).isEqualTo(100);
    }

    @Test
    void jdbi_joinsLocalWork() throws InterruptedException {
        assertThatThrownBy(() -> begin().run(tx -> 1, (connection, value) -> debitAndFail())
                        .orElseThrow())
                .hasStackTraceContaining("planned after 1");
        assertThat(balance()).isEqualTo(100);
        begin().run(tx -> 1, (connection, value) -> debit()).orElseThrow();
        assertThat(balance()).isEqualTo(30);
    }
}
