package io.coordkit.spring;

import static io.coordkit.testkit.internal.RawType.raw;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.autoconfigure.endpoint.jmx.JmxEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.jmx.JmxOperation;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.jmx.JmxAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** The actuator endpoint, with the operations that JMX gets. */
@Tag("slow")
@Tag("extended")
class EndpointTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    CoordkitAutoConfiguration.class,
                    EndpointAutoConfiguration.class,
                    org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration.class,
                    JmxAutoConfiguration.class,
                    JmxEndpointAutoConfiguration.class))
            .withPropertyValues(
                    "spring.jmx.enabled=true",
                    "management.endpoints.jmx.exposure.include=coordkit",
                    "coordkit.locks.uri=memory:endpoint");

    private static Stream<JmxOperation> operations(ApplicationContext context) {
        return context.getBean(JmxEndpointsSupplier.class).getEndpoints().stream()
                .flatMap(endpoint -> endpoint.getOperations().stream());
    }

    private static @Nullable Object act(ApplicationContext context, String action, String name) {
        Map<String, Object> arguments = Map.of("action", action, "name", name, "reason", "test");
        return operations(context)
                .filter(operation -> operation.getName().equals("act"))
                .findFirst()
                .orElseThrow()
                .invoke(new InvocationContext(SecurityContext.NONE, arguments));
    }

    /** The answer as plain maps and lists, which is what JMX and JSON make of it. */
    @SuppressWarnings("unchecked")
    private static Map<String, Map<String, Object>> show(ApplicationContext context) {
        return (Map<String, Map<String, Object>>) requireNonNull(operations(context)
                .findFirst()
                .orElseThrow()
                .invoke(new InvocationContext(SecurityContext.NONE, Map.of())));
    }

    private static void fail() {
        throw new IllegalStateException("refused by db://app:hush@host");
    }

    @Test
    @SuppressWarnings("try") // closing one pool early stands for its outage
    void sagasAndMessages_areShownWithoutTheirData_andOneStoreThatIsDownHidesNoOther() {
        Saga<String> order = Saga.named("order", 1, Codec.text()).then(SagaStep.local("pack", (step, in) -> fail()));
        try (HikariDataSource ofSagas = pool("endpoint_sagas");
                HikariDataSource ofMessages = pool("endpoint_messages")) {
            runner.withBean(
                            Sagas.class,
                            () -> SqlSagas.builder(ofSagas)
                                    .maxAttempts(1)
                                    .open()
                                    .register(order))
                    .withBean(Outbox.class, () -> SqlOutbox.builder(ofMessages).open())
                    .run(context -> {
                        context.getBean(Sagas.class)
                                .start(order, "order-1", "Ayse")
                                .await(MAX_WAIT);
                        Outbox outbox = context.getBean(Outbox.class);
                        outbox.inTransaction(connection -> {
                            for (int i = 0; i < 101; i++) {
                                outbox.send("mail", "k", Codec.text(), "Ayse");
                            }
                            return "";
                        });
                        outbox.deliverTo("mail", message -> fail());
                        Patiently.await(
                                "a delivery fails",
                                MAX_WAIT,
                                () -> outbox.admin().backlogs().get(0).blocked() > 0);

                        Map<String, Map<String, Object>> shown = show(context);
                        assertThat(shown)
                                .containsOnlyKeys("locks", "ids", "unfinishedTransactions", "sagas", "messages");
                        assertThat(shown.toString()).doesNotContain("Ayse", "hush");
                        for (String section : List.of("sagas", "messages")) {
                            assertThat(String.valueOf(shown.get(section)))
                                    .contains("needingAttention=1,", "lastError=refused by db://***@host");
                        }
                        assertThat(String.valueOf(shown.get("sagas")))
                                .contains("id=order-1", "state=running", "step=pack", "needsAttention=true");
                        assertThat(shown.get("messages"))
                                .extractingByKey("unfinished", LIST)
                                .hasSize(100);

                        ofSagas.close();
                        assertThat(show(context).get("sagas")).containsOnlyKeys("error");
                        assertThat(show(context).get("messages")).containsKey("unfinished");
                    });
        }
    }

    private static HikariDataSource pool(String database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(Servers.shared().h2().createDatabase(database));
        return pool;
    }

    @Test
    void actions_areRefused_unlessTheApplicationAllowsThem() {
        runner.run(context ->
                assertThat(operations(context).map(JmxOperation::getName)).containsExactly("show"));
    }

    @Test
    void operator_releasesLocks_ifTheApplicationAllowsIt() {
        runner.withPropertyValues("management.endpoint.coordkit.access=UNRESTRICTED")
                .run(context -> {
                    Hold hold = context.getBean(LockClient.class).mutex("stuck").acquire(MAX_WAIT);
                    assertThat(act(context, "release-lock", "stuck")).hasToString("{done=true}");
                    Patiently.await("the holder notices it", MAX_WAIT, () -> !hold.isHeld());
                });
    }

    /** Spring answers this exception with the status 400. */
    @Test
    void unknownActionAndMalformedName_areInvalidRequests() {
        runner.withPropertyValues("management.endpoint.coordkit.access=UNRESTRICTED")
                .run(context -> {
                    assertThatThrownBy(() -> act(context, "release", "stuck"))
                            .isInstanceOf(InvalidEndpointRequestException.class)
                            .hasMessageContaining("release-lock");
                    assertThatThrownBy(() -> act(context, "release-lock", ""))
                            .isInstanceOf(InvalidEndpointRequestException.class);
                });
    }

    @Test
    void operator_retriesATransactionThatNeedsAttention() {
        AtomicBoolean repaired = new AtomicBoolean();
        BranchEndpoint stock = call -> call.operation() == Operation.TRY || repaired.get()
                ? CompletableFuture.completedFuture(new BranchReply.Done())
                : CompletableFuture.failedFuture(new IllegalStateException("disk full"));
        runner.withBean("stock", BranchEndpoint.class, () -> stock)
                .withPropertyValues(
                        "management.endpoint.coordkit.access=UNRESTRICTED",
                        "coordkit.tcc.log=" + Servers.shared().h2().createDatabase("attention"),
                        "coordkit.tcc.participants.stock=app:stock",
                        "coordkit.tcc.max-attempts=1")
                .run(context -> {
                    Tcc tcc = context.getBean(Tcc.class);
                    tcc.begin("stuck").run(tx -> tx.enlist(raw("stock"), new byte[0]));
                    Patiently.await(
                            "the coordinator gives up",
                            MAX_WAIT,
                            () -> !tcc.admin().needingAttention(1).isEmpty());
                    repaired.set(true);
                    assertThat(act(context, "retry-transaction", "stuck")).hasToString("{done=true}");
                    Patiently.await(
                            "the participant confirms",
                            MAX_WAIT,
                            () -> tcc.unfinished(1).isEmpty());
                    assertThat(act(context, "retry-transaction", "stuck")).hasToString("{done=false}");
                });
    }
}
