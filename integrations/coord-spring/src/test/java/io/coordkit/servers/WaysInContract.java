package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.lock.Hold;
import io.coordkit.outbox.Destination;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** What holds whether a service opens by {@code Coordkit.on}, by {@code Coordkit.open}, or with the starter. */
abstract class WaysInContract {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);
    static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());

    final DataSource database = new DriverManagerDataSource(newDatabase());
    final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** Opens a service on {@link #database}, and adds it to {@link #opened}. */
    abstract Coordkit open(Map<String, String> settings, Map<String, Object> clients);

    private static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
    }

    private final List<String> homesOfCalls = new CopyOnWriteArrayList<>();

    /** The settings are separated by spaces, and lack {@code coordkit.}. */
    private Coordkit open(String settings) {
        BranchEndpoint stock = call -> {
            homesOfCalls.add(call.origin().home());
            return CompletableFuture.completedStage(new BranchReply.Done());
        };
        Destination mail = message -> {};
        return open(
                Stream.of(settings.split(" "))
                        .map(each -> each.split("=", 2))
                        .collect(Collectors.toMap(pair -> "coordkit." + pair[0], pair -> pair[1])),
                Map.of("stock", stock, "mail", mail));
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private void assertRefused(String settings, String... words) {
        assertThatThrownBy(() -> open(settings))
                .satisfies(
                        failure -> assertThat(Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause))
                                .filteredOn(ConfigurationException.class::isInstance)
                                .anySatisfy(refusal -> assertThat(refusal).hasMessageContainingAll(words)));
    }

    private List<Map<String, Object>> rows(String query) {
        return new JdbcTemplate(database).queryForList(query);
    }

    @Test
    void allParts_work_inTheCommonSchema() throws Exception {
        new JdbcTemplate(database).execute("CREATE SCHEMA KIT");
        Coordkit kit =
                open("name=shop schema=KIT locks.uri=app:database ids.order.type=segment ids.order.store=app:database"
                        + " tcc.log=app:database tcc.participants.stock=app:stock two-phase.log=app:database"
                        + " sagas.database=app:database outbox.database=app:database");
        CompletableFuture<String> mailed = new CompletableFuture<>();
        kit.outbox().deliverTo("post", message -> mailed.complete(message.read(Codec.text())));
        Saga<String> shipment = Saga.named("shipment", 1, Codec.text())
                .then(SagaStep.<String>local(
                        "tell", (step, gid) -> kit.outbox().send(step.connection(), "post", null, Codec.text(), gid)));
        kit.sagas().register(shipment);

        try (Hold hold = kit.locks().mutex("order").acquire(MAX_WAIT)) {
            String gid = hold.name() + "-" + kit.ids("order").next();
            kit.tcc()
                    .begin(gid)
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.enlist(STOCK, "atlas"))
                    .orElseThrow();
            kit.sagas().start(shipment, gid, gid);
        }
        kit.awaitIdle(MAX_WAIT);

        assertThat(mailed).isCompletedWithValue("order-1");
        assertThat(homesOfCalls).containsOnly("shop");
        assertThat(rows("SELECT table_name FROM information_schema.tables WHERE table_schema = 'PUBLIC'"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"tcc, tcc", "tcc, two-phase", "two-phase, tcc", "two-phase, two-phase"})
    void aLog_refusesAnotherName(String first, String second) {
        open("name=shop " + first + ".log=app:database");
        open("name=shop " + second + ".log=app:database");

        assertRefused("name=billing " + second + ".log=app:database", "'billing'", "belongs to 'shop'");
    }

    @Test
    void aHomeOfTwoPhaseCommit_claimsNothing() {
        open("name=api two-phase.home=books two-phase.log=app:database");
        open("name=worker two-phase.home=books two-phase.log=app:database");

        assertThat(open("name=shop tcc.log=app:database").tcc().unfinished(1)).isEmpty();
    }

    @Test
    void participantsInTheSettingsOfTwoPhaseCommit_keepTheNameThatTheyKnow() throws Exception {
        open("name=shop two-phase.log=app:database two-phase.participants.stock=app:stock")
                .twoPhase()
                .begin("order-1")
                .timeout(MAX_WAIT)
                .run(tx -> tx.enlist(STOCK, "atlas"))
                .orElseThrow();

        assertThat(homesOfCalls).containsOnly("default");
    }

    @Test
    void aDestination_refusesAnotherName_butASenderMayShareTheTables() {
        open("name=shop outbox.database=app:database outbox.destinations.post=app:mail");
        open("name=sender outbox.database=app:database");

        assertRefused(
                "name=billing outbox.database=app:database outbox.destinations.post=app:mail", "'post'", "'shop'");
    }

    @Test
    void oneNameForBothCoordinators_leavesEachItsLease() {
        open("tcc.log=app:database tcc.name=pod-0 two-phase.log=app:database two-phase.name=pod-0");

        assertThat(coordinators()).hasSize(2);
    }

    private List<Map<String, Object>> coordinators() {
        return rows("SELECT coordinator FROM coordkit_txn_coordinator");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        lock.uri=memory:x                                     | did you mean coordkit.locks.uri?
        tcc.leese=5s                                          | did you mean coordkit.tcc.lease?
        name=shop tcc.home=other                              | Both name the transaction log
        name=shöp                                             | coordkit.name
        sagas.database=app:database sagas.leese=5s            | did you mean coordkit.sagas.lease?
        outbox.database=app:database outbox.lease=1ms         | coordkit.outbox.lease
        outbox.database=redis://cache                         | must be a JDBC URL
        two-phase.log=app:database two-phase.participants.a=b | must begin with a scheme
        ids.order.type=sequence                               | must be one of segment, snowflake
        participants.threads=0 participants.treads=1          | coordkit.participants.t
        """)
    void aMistake_isRefused_beforeTheRunningCoordinatorIsReplaced(String mistake, String remedy) {
        String sound = "tcc.log=app:database tcc.name=pod-0";
        open(sound);
        List<Map<String, Object>> before = coordinators();

        assertRefused(sound + " " + mistake, remedy);

        assertThat(coordinators()).isEqualTo(before);
    }
}
