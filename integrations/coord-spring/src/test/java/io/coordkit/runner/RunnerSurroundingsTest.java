package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import io.coordkit.outbox.Inbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaStep;
import io.coordkit.sql.SqlErrors;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServer;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The runner beside the application's own transactions, sessions and pool. The tests share their applications. */
@CoordkitServers
@Tag("extended")
class RunnerSurroundingsTest {
    private static final Map<List<?>, Shop> SHOPS = new ConcurrentHashMap<>();

    private static Shop shop(Stack stack, Server server) {
        return SHOPS.computeIfAbsent(List.of(stack, server), any -> new Shop(stack, server));
    }

    @AfterAll
    static void close() {
        SHOPS.values().forEach(Shop::close);
        SHOPS.clear();
    }

    /** Local work looks for a decision, limits its silence, checks its constraints, and inserts under its role. */
    @ParameterizedTest
    @CsvSource({
        "TCC_STEP, INSERT",
        "OWN_WRITES, SELECT SELECT SET SELECT",
        "LOCAL_STEP, UPDATE",
        "SAGA_PARTICIPANT, INSERT",
        "ONCE, INSERT",
        "IN_TRANSACTION, INSERT"
    })
    void protections_takeNoStatement(Place place, String expected) {
        Shop shop = shop(Stack.JPA, Server.POSTGRESQL);
        List<String> sent = new CopyOnWriteArrayList<>();

        new Cell(shop, place).assertCommits(1, connection -> {
            RecordingPool.Sent ofConnection =
                    DataSourceUtils.getConnection(shop.pool).unwrap(RecordingPool.Sent.class);
            shop.context().publishEvent(new Shop.Sold(() -> {}, () -> sent.addAll(ofConnection.words())));
        });

        assertThat(String.join(" ", sent)).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource(names = {"JPA", "JPA_PREPARED"})
    void callersThatHoldThePool_leaveTheSpareConnectionToSteps(Stack stack) {
        Shop shop = shop(stack, Server.POSTGRESQL);
        Cell entity = new Cell(shop, Place.TCC_STEP);
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
        CompletableFuture<?> withEntity;
        try {
            for (int caller = 0; caller < shop.pool.getMaximumPoolSize(); caller++) {
                var _ = Cell.async(() -> {
                    Connection held = shop.pool.getConnection();
                    try (held) {
                        mayReturn.join();
                    }
                });
            }
            Patiently.await(
                    "an exhausted pool",
                    Shop.MAX_WAIT,
                    () -> shop.pool.getHikariPoolMXBean().getActiveConnections() == shop.pool.getMaximumPoolSize());
            Cell cell = entity.another();
            shop.scripts.put(cell.id(), connection -> new JdbcTemplate(shop.pool).update(Shop.update(cell.id())));
            assertThat(catchThrowable(() -> cell.place().call(shop, cell.id()))).isNull();
            cell.assertEffects(1);
            shop.scripts.put(
                    entity.id(),
                    connection ->
                            hasBegun.complete(catchThrowable(() -> shop.change(connection, entity.id())) == null));
            withEntity = Cell.async(() -> entity.place().call(shop, entity.id()));
            assertThat(hasBegun).succeedsWithin(Shop.MAX_WAIT).isEqualTo(stack == Stack.JPA);
        } finally {
            mayReturn.complete(true);
        }
        withEntity.join();
        entity.assertEffects(1);
    }

    /** The step's change waits in its flush, for the row that the caller of cancel holds. */
    @Test
    void cancel_doesNotWaitForAStep() throws SQLException {
        Shop shop = shop(Stack.JPA, Server.POSTGRESQL);
        String id = shop.account();
        Saga<String> saga = Saga.named("cancelled", 1, Codec.text())
                .step(SagaStep.<String>local(
                        "pack", (step, same) -> shop.change(step.connection(), id), (step, same) -> {}));
        try (Connection caller = shop.lock(id)) {
            SagaRun run = shop.kit.sagas().register(saga).start(saga, id, id);
            Patiently.await(
                    "the flush",
                    Shop.MAX_WAIT,
                    () -> !shop.outside
                            .queryForList(shop.server.running(), "update account%")
                            .isEmpty());

            assertThat(run.cancel("The customer has called")).isTrue();
            caller.rollback();
        }
        shop.lock(id).close();
        new Cell(shop, Place.LOCAL_STEP, id).assertEffects(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"ONCE", "IN_TRANSACTION"})
    void openInView_commitsTheChangeOfAnEntityThatWasLoadedBefore(Place place) throws Exception {
        Shop shop = shop(Stack.JPA, Server.POSTGRESQL);
        Cell cell = new Cell(shop, place);
        EntityManagerFactory factory = shop.context().getBean(EntityManagerFactory.class);
        try (EntityManager session = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
            Account account = session.find(Account.class, cell.id());
            shop.scripts.put(cell.id(), connection -> account.effects++);
            place.call(shop, cell.id());

            AtomicInteger runs = new AtomicInteger();
            cell.another().assertFails("not repeated", connection -> {
                account.effects++;
                if (runs.incrementAndGet() == 1) {
                    throw new SQLTransactionRollbackException("a deadlock", "40001");
                }
            });
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
        cell.assertEffects(1);
    }

    @ParameterizedTest
    @EnumSource
    void inTransaction_joinsAnOpenTransaction(Stack stack) {
        Shop shop = shop(stack, Server.POSTGRESQL);
        for (Place place : List.of(Place.OWN_WRITES, Place.IN_TRANSACTION)) {
            Cell undone = new Cell(shop, Place.IN_TRANSACTION);
            new Cell(shop, place).assertFails("no paper", _ -> {
                assertThat(undone.call(_ -> {})).isNull();
                throw new SQLException("no paper");
            });
            undone.assertEffects(0);

            Cell kept = undone.another();
            new Cell(shop, place)
                    .assertCommits(1, _ -> assertThat(kept.call(_ -> {})).isNull());
            kept.assertEffects(1);
        }

        if (stack.hasSpring()) {
            Cell inner = new Cell(shop, Place.IN_TRANSACTION);
            shop.template(PROPAGATION_REQUIRED).executeWithoutResult(status -> {
                assertThat(inner.call(Connection::close)).isNull();
                assertThat(inner.another().call(Connection::commit)).hasStackTraceContaining("commit is not allowed");
                status.setRollbackOnly();
            });
            inner.assertEffects(0);
        }
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void failedOnce_isUndoneOnlyByAnEarlierSavepoint(boolean isEarlier, boolean asText) {
        Shop shop = shop(Stack.PLAIN, Server.POSTGRESQL);
        Cell cell = new Cell(shop, Place.IN_TRANSACTION);

        Throwable failure = cell.call(connection -> {
            Savepoint earlier = connection.setSavepoint();
            shop.execute(connection, "SAVEPOINT earlier");
            new Cell(shop, Place.ONCE).assertFails("no paper", same -> {
                throw new SQLException("no paper");
            });
            Savepoint later = connection.setSavepoint();
            shop.execute(connection, "SAVEPOINT later");
            if (asText) {
                connection
                        .prepareStatement("rollback to " + (isEarlier ? "SAVEPOINT EARLIER" : "later"))
                        .execute();
            } else {
                connection.rollback(isEarlier ? earlier : later);
            }
        });

        assertThat(String.valueOf(failure)).contains(isEarlier ? "null" : "rollback-only");
        cell.assertEffects(isEarlier ? 1 : 0);
    }

    @Test
    void jdbcInTheCallersTransactionOfJpa_isRefusedInOnceOfAnotherDatabase() {
        Shop caller = shop(Stack.JPA, Server.POSTGRESQL);
        Cell cell = new Cell(shop(Stack.JDBC, Server.POSTGRESQL), Place.ONCE);

        caller.template(PROPAGATION_REQUIRED)
                .executeWithoutResult(status -> cell.assertFails(
                        "would join", connection -> new JdbcTemplate(caller.pool).update(Shop.update("any"))));
    }

    @Test
    void otherDatabase_canBeRead_inAReadOnlyOrEndedTransaction() {
        Shop shop = shop(Stack.JDBC, Server.POSTGRESQL);
        Cell cell = new Cell(shop, Place.ONCE);
        Inbox.Action read = connection -> new JdbcTemplate(shop.otherDatabase).execute("SELECT 1");
        TransactionTemplate other = new TransactionTemplate(shop.otherManager);

        other.executeWithoutResult(
                status -> shop.context().publishEvent(new Shop.Sold(() -> {}, () -> cell.call(read))));
        cell.assertEffects(1);
        other.setReadOnly(true);
        other.executeWithoutResult(status -> cell.another().assertCommits(1, read));
        cell.another()
                .assertFails(
                        "NOT_SUPPORTED",
                        connection -> other.executeWithoutResult(
                                status -> shop.template(TransactionDefinition.PROPAGATION_NOT_SUPPORTED)
                                        .executeWithoutResult(none -> {})));
    }

    @Test
    void ddl_isAllowedInInTransaction_untilTheFirstMessage() {
        Shop shop = shop(Stack.JDBC, Server.MARIADB);
        Cell cell = new Cell(shop, Place.IN_TRANSACTION);

        cell.assertCommits(1, connection -> shop.execute(connection, "CREATE TABLE report (id INT)"));
        cell.another().assertFails("refuses the statement", connection -> {
            shop.kit.outbox().send("mail", null, new byte[0]);
            shop.execute(connection, "DROP TABLE report");
        });
    }

    @ParameterizedTest
    @EnumSource
    void onceInTheCallersTransaction_noticesACaughtDeadlock(Server server) {
        Shop shop = shop(Stack.JDBC, server);
        Cell cell = new Cell(shop, Place.ONCE);

        assertThatThrownBy(() -> shop.template(PROPAGATION_REQUIRED)
                        .executeWithoutResult(status -> assertThat(cell.call(connection -> {
                                    assertThat(Rules.loseDeadlock(shop, connection))
                                            .isTrue();
                                    var _ = catchThrowable(() -> shop.change(connection, cell.id()));
                                }))
                                .isInstanceOf(SQLTransactionRollbackException.class)))
                .hasMessageContaining("rollback-only");

        cell.assertEffects(0);
        shop.template(PROPAGATION_REQUIRED)
                .executeWithoutResult(
                        status -> assertThat(cell.call(connection -> {})).isNull());
        cell.assertEffects(1);
    }

    /** Hibernate's own statements bypass Coordkit here, and it does not mark the transaction. */
    @ParameterizedTest
    @EnumSource
    void caughtDeadlockOnTheManagersConnection_commitsAllOrNothing(Place place) {
        Shop shop = shop(Stack.JPA_PREPARED, Server.MARIADB);
        for (boolean isInListener : List.of(false, true)) {
            Cell cell = new Cell(shop, place);
            AtomicBoolean hasLost = new AtomicBoolean();
            Runnable lose = () -> {
                shop.entities().flush();
                shop.entities()
                        .unwrap(Session.class)
                        .doWork(unseen -> hasLost.set(hasLost.get()
                                || Rules.loseDeadlock(
                                        shop, sql -> unseen.createStatement().execute(sql))));
            };
            Throwable failure = cell.call(
                    isInListener
                            ? connection -> shop.context().publishEvent(new Shop.Sold(lose, () -> {}))
                            : connection -> lose.run());
            assertThat(hasLost).isTrue();
            cell.assertEffects(failure == null ? 1 : 0);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JPA", "JPA_PREPARED"})
    void ownWrites_leaveTheEntitiesOfOpenInViewAlone(Stack stack) {
        Shop shop = shop(stack, Server.POSTGRESQL);
        Cell ofRequest = new Cell(shop, Place.OWN_WRITES);
        EntityManagerFactory factory = shop.context().getBean(EntityManagerFactory.class);
        try (EntityManager session = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
            Account account = session.find(Account.class, ofRequest.id());
            account.effects++;
            ofRequest.another().assertCommits(1, connection -> {});
            ofRequest.another().assertFails("not allowed", Connection::commit);
            assertThat(shop.entities().contains(account)).isTrue();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
        ofRequest.assertEffects(0);
    }

    @ParameterizedTest
    @EnumSource
    void caughtRefusal_commitsNothing(Place place) {
        Shop shop = shop(Stack.JDBC, Server.POSTGRESQL);
        for (TransactionTemplate leaving : List.of(
                shop.template(TransactionDefinition.PROPAGATION_REQUIRES_NEW),
                shop.template(TransactionDefinition.PROPAGATION_NOT_SUPPORTED),
                new TransactionTemplate(shop.otherManager))) {
            Runnable audit = () -> assertThatThrownBy(() -> leaving.executeWithoutResult(status -> {}));
            new Cell(shop, place).assertFails("Let the method join", connection -> audit.run());
            new Cell(shop, place)
                    .assertFails(
                            "Let the method join",
                            connection -> shop.context().publishEvent(new Shop.Sold(audit, () -> {})));
        }
    }

    @Test
    void procedureThatCommitsInOnce_isNoDuplicateAfterwards() {
        Shop shop = shop(Stack.JDBC, Server.MARIADB);
        shop.outside.execute("CREATE PROCEDURE commit_early() COMMIT");
        Cell cell = new Cell(shop, Place.ONCE);

        assertThat(cell.call(connection -> shop.execute(connection, "CALL commit_early()")))
                .hasStackTraceContaining("by a procedure");
        assertThat(cell.call(connection -> {})).hasMessageContaining("done in part");
    }

    /** The first call fails while its duplicate waits. On MariaDB, the duplicate then has a lock on the gap. */
    @ParameterizedTest
    @EnumSource(names = {"TCC_STEP", "ONCE"})
    void duplicateOfAFailedCall_blocksNoOtherCall(Place place) {
        try (Shop shop = new Shop(Stack.PLAIN, Server.MARIADB)) {
            Cell cell = new Cell(shop, place);
            CompletableFuture<CompletableFuture<?>> duplicate = new CompletableFuture<>();

            assertThat(cell.call(connection -> {
                        duplicate.complete(Cell.async(() -> cell.assertCommits(
                                1,
                                same -> assertThat(
                                                Cell.async(() -> cell.another().assertCommits(1, other -> {})))
                                        .succeedsWithin(Duration.ofSeconds(20)))));
                        Patiently.await(
                                "the duplicate waits",
                                Shop.MAX_WAIT,
                                () -> !shop.outside
                                        .queryForList(
                                                shop.server.running() + " AND time_ms > 500",
                                                "INSERT%" + cell.id() + "%")
                                        .isEmpty());
                        throw new SQLException("no paper");
                    }))
                    .hasStackTraceContaining("no paper");

            duplicate.join().join();
        }
    }

    @Test
    void abortedTccInsideOnce_andRequiresNewInATry_nameTheirRemedies() {
        Shop shop = shop(Stack.JDBC, Server.POSTGRESQL);
        shop.scripts.put(
                "leaves",
                connection -> shop.template(TransactionDefinition.PROPAGATION_REQUIRES_NEW)
                        .executeWithoutResult(status -> {}));

        Throwable failure = new Cell(shop, Place.ONCE)
                .call(connection -> assertThat(catchThrowable(() -> shop.kit
                                .tcc()
                                .begin("leaves")
                                .timeout(Shop.MAX_WAIT)
                                .run(tx -> tx.enlist(ParticipantType.of("stock", Codec.text()), "leaves"))))
                        .isNull());

        assertThat(failure)
                .hasMessageContainingAll(
                        "was aborted", "REQUIRES_NEW", "Let the method join", "Run the TCC transaction before");
    }

    @Test
    void databaseByTheApplicationsUrl_refusesOnlyTheUseOfTheApplicationsPool() throws Exception {
        String url = Server.POSTGRESQL.create();
        String same = url + "&ApplicationName=other";
        try (Shop shop = new Shop(
                Stack.JPA,
                Server.POSTGRESQL,
                url,
                "",
                Map.of("coordkit.tcc.log", same, "coordkit.sagas.database", same, "coordkit.outbox.database", same))) {
            for (Place place : List.of(Place.OWN_WRITES, Place.LOCAL_STEP, Place.ONCE, Place.IN_TRANSACTION)) {
                new Cell(shop, place).assertFails("app:database", connection -> {});

                Cell plain = new Cell(shop, place);
                shop.scripts.put(plain.id(), connection -> {
                    new JdbcTemplate(shop.otherDatabase).execute("SELECT 1");
                    connection.createStatement().execute(Shop.update(plain.id()));
                });
                place.call(shop, plain.id());
                plain.assertEffects(1);
            }
        }
    }

    @Test
    void transactionInATenantsDatabase_takesNoMessageAndNoSaga() throws SQLException {
        Shop shop = shop(Stack.JDBC, Server.POSTGRESQL);
        try (Connection tenant = shop(Stack.PLAIN, Server.POSTGRESQL).pool.getConnection()) {
            tenant.setAutoCommit(false);

            assertThatThrownBy(() -> shop.kit.outbox().send(tenant, "mail", null, new byte[0]))
                    .hasMessageContaining("each tenant");
            assertThatThrownBy(() -> shop.kit.sagas().start(tenant, shop.saga, "north", ""))
                    .hasMessageContaining("each tenant");
        }
    }

    @ParameterizedTest
    @EnumSource
    void otherUrlOfTheSameDatabase_takesAMessage(Server server) throws SQLException {
        Shop shop = shop(Stack.JDBC, server);
        try (Connection other = DriverManager.getConnection(shop.pool.getJdbcUrl() + "&tcpKeepAlive=true")) {
            other.setAutoCommit(false);
            String id = shop.kit.outbox().send(other, "mail", null, new byte[0]);
            other.commit();

            assertThat(shop.kit.outbox().admin().show(id)).isPresent();
        }
    }

    @Test
    void duplicateStartAtRepeatableRead_namesTheSagaAndTheRemedy() throws SQLException {
        Shop shop = shop(Stack.JDBC, Server.POSTGRESQL);
        Cell cell = new Cell(shop, Place.LOCAL_STEP);
        try (Connection second = shop.pool.getConnection()) {
            second.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            second.setAutoCommit(false);
            second.createStatement().execute("SELECT 1");
            cell.assertCommits(1, connection -> {});

            assertThatThrownBy(() -> shop.kit.sagas().start(second, shop.saga, cell.id(), cell.id()))
                    .hasMessageContainingAll(cell.id(), "repeat")
                    .matches(SqlErrors::isContention);
        }
    }

    @Test
    void ownCalls_workWhileTheBeansAreDestroyed_butServedCallsDoNot() {
        Shop shop = new Shop(Stack.JPA, Server.POSTGRESQL);
        List<@Nullable Throwable> failures = new ArrayList<>();
        shop.context()
                .registerBean(
                        "farewell",
                        DisposableBean.class,
                        () -> () -> failures.add(catchThrowable(() -> {
                            Stream.of(Place.values())
                                    .filter(Place::isOwnCall)
                                    .forEach(place -> new Cell(shop, place).assertCommits(1, connection -> {}));
                            Cell local = new Cell(shop, Place.TCC_STEP);
                            local.assertFails("closed", connection -> {});
                            shop.kit
                                    .tcc()
                                    .begin(local.id())
                                    .timeout(Shop.MAX_WAIT)
                                    .run(tx -> tx.enlist(ParticipantType.of("stock", Codec.text()), local.id()))
                                    .orElseThrow();
                            local.assertEffects(1);
                        })));
        shop.context().getBean("farewell");

        shop.close();

        assertThat(failures).containsOnlyNulls();
    }

    @Test
    void bothTransports_markTheirCallsAsServed() throws IOException {
        Map<String, BranchEndpoint> served = Map.of(
                "stock",
                call -> CompletableFuture.completedStage(
                        ServedCalls.isServing()
                                ? new BranchReply.Done()
                                : new BranchReply.Refused(BranchReply.Code.BUSINESS, "not marked")));
        BranchCall call = new BranchCall(
                "order-1",
                "1",
                "stock",
                Operation.TRY,
                1,
                new TxnOrigin("home", "coordinator/1", 1, Instant.now().plus(Shop.MAX_WAIT)),
                Payload.of(new byte[0]),
                "");
        var grpc = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(GrpcParticipants.service(served, Access.open()))
                .build()
                .start();
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", grpc.getPort(), InsecureChannelCredentials.create())
                .build();
        try (TxnServer http = TxnServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                TxnHandler.participants(served, HttpAccess.open()))) {
            assertThat(List.of(
                            GrpcParticipants.endpoint(channel, Access.open(), Shop.MAX_WAIT),
                            HttpEndpoints.participant(
                                    URI.create("http://127.0.0.1:" + http.port() + "/coordkit"),
                                    HttpAccess.open(),
                                    HttpClient.newHttpClient(),
                                    Shop.MAX_WAIT)))
                    .allSatisfy(endpoint -> assertThat(endpoint.call(call))
                            .succeedsWithin(Shop.MAX_WAIT)
                            .isEqualTo(new BranchReply.Done()));
        } finally {
            channel.shutdownNow();
            grpc.shutdownNow();
        }
    }
}
