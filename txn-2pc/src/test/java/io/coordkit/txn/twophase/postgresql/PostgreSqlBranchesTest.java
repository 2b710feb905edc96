package io.coordkit.txn.twophase.postgresql;

import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.coordkit.txn.twophase.XaSources;
import java.io.ByteArrayInputStream;
import java.sql.Array;
import java.sql.PreparedStatement;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.xa.PGXADataSource;

/** Branches with PostgreSQL's roles, large objects and serializable transactions. */
class PostgreSqlBranchesTest {
    private static final String SERIALIZABLE = "&options=-c%20default_transaction_isolation=serializable";

    private final TestShop shop = new TestShop(TestShop.Kind.POSTGRESQL);
    private final String tenant = shop.name() + "_tenant";

    @AfterEach
    void close() {
        shop.close();
    }

    /** Creates an account that is no superuser. */
    private PGXADataSource account(String suffix) {
        String user = shop.name() + "_" + suffix;
        shop.execute(
                "CREATE USER " + user + " PASSWORD 'test-only'",
                "GRANT ALL ON SCHEMA public TO " + user,
                "GRANT ALL ON ALL TABLES IN SCHEMA public TO " + user);
        PGXADataSource source = (PGXADataSource) shop.source();
        source.setUser(user);
        source.setPassword("test-only");
        return source;
    }

    /** Creates an account that may switch to a role, which may only use the table of items. */
    private PGXADataSource accountWithTenant() {
        PGXADataSource source = account("app");
        shop.execute(
                "CREATE ROLE " + tenant,
                "GRANT ALL ON item TO " + tenant,
                "GRANT " + tenant + " TO " + source.getUser());
        return source;
    }

    private List<String> ownersOfPrepared() {
        return shop.query("SELECT owner FROM pg_prepared_xacts WHERE database = current_database()");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBodyThatSwitchesItsRole_isCommitted(boolean onePhase) throws Exception {
        TwoPhase coordinator = shop.coordinator(accountWithTenant(), onePhase);
        shop.execute("CREATE FUNCTION enter() RETURNS void LANGUAGE sql AS 'SET ROLE " + tenant + "'");
        List<String> switches = List.of("SET LOCAL ROLE " + tenant, "SET ROLE " + tenant, "SELECT enter()");
        for (String each : switches) {
            String gid = "role-" + switches.indexOf(each);
            assertThat(run(coordinator, gid, tx -> write(tx, each, insert(gid))))
                    .isInstanceOf(Outcome.Committed.class);
            assertThat(ownersOfPrepared()).isEmpty();
            assertThat(shop.items()).contains(gid);
        }
    }

    @Test
    void aBodyThatSwitchesItsSessionUser_isCommittedWithItsOutcome() throws Exception {
        TwoPhase coordinator = shop.coordinator(shop.source(), true);
        accountWithTenant();
        assertThat(run(coordinator, "one", tx -> write(tx, "SET LOCAL SESSION AUTHORIZATION " + tenant, insert("a"))))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(shop.items()).containsExactly("a");
    }

    @Test
    void workThatSwitchesItsRole_isPreparedByTheAccount() {
        PGXADataSource source = accountWithTenant();
        XaParticipant<byte[]> participant =
                shop.open(TestShop.participant(XaDatabase.of("shop", source), (db, call, payload) -> {
                    db.execute("SET LOCAL ROLE " + tenant);
                    db.execute(insert("a"));
                }));
        call(participant, "one", Operation.TRY);
        assertThat(ownersOfPrepared()).containsExactly(source.getUser());
        assertThat(call(participant, "one", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
    }

    @Test
    void aReadOnlySource_isRefused_andLosesNoCommitIfItBecomesSoLater() throws Exception {
        PGXADataSource source = (PGXADataSource) shop.source();
        TwoPhase coordinator = shop.coordinator(source, false);
        source.setReadOnly(true);
        source.setReadOnlyMode("ignore");
        assertThat(run(coordinator, "one", tx -> write(tx, insert("a")))).isInstanceOf(Outcome.Committed.class);
        assertThat(shop.items()).containsExactly("a");
        assertThatThrownBy(() -> shop.coordinator(source, false))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'shop'", "readOnly");
    }

    @Test
    void aBranchOfAnotherAccount_isNotReportedAsEnded() {
        XaParticipant.Work<byte[]> work = (db, call, payload) -> db.execute(insert(call.gid()));
        PGXADataSource blue = account("blue");
        XaParticipant<byte[]> first = shop.open(TestShop.participant(XaDatabase.of("shop", blue), work));
        call(first, "one", Operation.TRY);
        XaParticipant<byte[]> second = shop.open(TestShop.participant(XaDatabase.of("shop", account("green")), work));
        for (Operation operation : List.of(Operation.CANCEL, Operation.CONFIRM)) {
            assertThatThrownBy(() -> call(second, "one", operation))
                    .hasMessageContaining("account '" + blue.getUser() + "'");
        }
        assertThat(call(first, "one", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeObject_isWritten(boolean onePhase) throws Exception {
        shop.execute("CREATE TABLE invoice (pdf OID)");
        TwoPhase coordinator = shop.coordinator(shop.source(), onePhase);
        for (String gid : List.of("one", "two")) {
            run(coordinator, gid, tx -> {
                try (PreparedStatement insert =
                        tx.connection("shop").prepareStatement("INSERT INTO invoice VALUES (?)")) {
                    insert.setBlob(1, new ByteArrayInputStream(new byte[10]), 10);
                    return insert.executeUpdate();
                }
            });
        }
        assertThat(shop.query("SELECT length(lo_get(pdf)) FROM invoice")).containsExactly("10", "10");
    }

    /** Commits a transaction that cannot be serialized with an open one that has also read and written the items. */
    private void commitRival() {
        Jdbi.create(shop.url()).useTransaction(TransactionIsolationLevel.SERIALIZABLE, db -> {
            db.execute("INSERT INTO item SELECT 'rival-' || COUNT(*) FROM item");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSerializationFailureAfterTheBody_abortsAsBusy(boolean onePhase) throws Exception {
        TwoPhase coordinator = shop.coordinator(XaSources.of(shop.url() + SERIALIZABLE), onePhase);
        Outcome<String> outcome = run(coordinator, "one", tx -> {
            write(tx, "SELECT * FROM item", insert("a"));
            commitRival();
            return "done";
        });
        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        assertThat(coordinator.abortCause("one")).contains(new AbortCause(AbortCode.BUSY, "shop", ""));
    }

    @Test
    void aSerializationFailureOfAParticipant_isNoRefusal_andTheWorkRunsAgain() {
        AtomicBoolean first = new AtomicBoolean(true);
        XaDatabase database = XaDatabase.of("shop", XaSources.of(shop.url() + SERIALIZABLE));
        XaParticipant<byte[]> participant = shop.open(TestShop.participant(database, (db, call, payload) -> {
            db.execute("INSERT INTO item SELECT 'mine-' || COUNT(*) FROM item");
            if (first.getAndSet(false)) {
                commitRival();
            }
        }));
        assertThatThrownBy(() -> call(participant, "one", Operation.TRY))
                .hasCauseInstanceOf(ParticipantBusyException.class);
        call(participant, "one", Operation.TRY);
        call(participant, "one", Operation.CONFIRM);
        assertThat(shop.items()).containsExactly("mine-1", "rival-0");
    }

    @Test
    void anArray_worksAsAnArgument_andKeepsItsValueAfterTheWork() throws Exception {
        AtomicReference<Array> kept = new AtomicReference<>();
        XaParticipant<byte[]> participant =
                shop.open(TestShop.participant(XaDatabase.of("shop", shop.source()), (db, call, payload) -> {
                    kept.set(db.getConnection().createArrayOf("text", new String[] {"a", "b"}));
                    try (PreparedStatement insert =
                            db.getConnection().prepareStatement("INSERT INTO item SELECT unnest(?)")) {
                        insert.setArray(1, kept.get());
                        insert.executeUpdate();
                    }
                }));
        call(participant, "one", Operation.TRY);
        call(participant, "one", Operation.CONFIRM);

        assertThat(shop.items()).containsExactly("a", "b");
        assertThat((String[]) Objects.requireNonNull(kept.get()).getArray()).containsExactly("a", "b");
        assertThat(kept.get()).hasToString("{\"a\",\"b\"}");
        assertThatThrownBy(kept.get()::getResultSet).hasMessageContaining("body has returned");
    }
}
