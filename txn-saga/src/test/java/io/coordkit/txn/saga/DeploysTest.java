package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.saga.CheckoutChange.Amount;
import io.coordkit.txn.saga.CheckoutChange.Build;
import io.coordkit.txn.saga.CheckoutChange.Cents;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An order waits for its payment while the shop is deployed. The payment then comes, and the test follows the advice of
 * each message. In the end, the order must be shipped or refunded with the right amount.
 */
@Tag("extended")
class DeploysTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    /**
     * A deploy goes forwards (FWD) or BACK, and the change has KEPT or RAISED the version. The last three columns say
     * what happens if the payment comes from the deployed shop, or from a webhook service with the old or the new code:
     *
     * <ul>
     *   <li>refused: the sender gets an exception, and then sends the signal of the saga's version
     *   <li>stranded: no process can run the saga, until its definition is registered again
     *   <li>attention: the saga stops at the signal, and an operator sends the right value
     *   <li>timeout: a signal that nobody sends any more times out, and the saga refunds
     *   <li>LIMIT: the step reads null. The Javadoc of SagaSignal states this limit of lenient reading
     * </ul>
     */
    private static final String TABLE = """
            ADD_STEP RENAME_STEP REMOVE_STEP | KEPT_FWD KEPT_BACK RAISED_BACK | stranded | stranded | stranded
            ADD_STEP RENAME_STEP REMOVE_STEP | RAISED_FWD                     | -        | -        | -

            ADD_SIGNAL    | KEPT_FWD              | refused stranded | stranded         | refused stranded
            ADD_SIGNAL    | RAISED_FWD            | refused          | -                | refused
            ADD_SIGNAL    | KEPT_BACK RAISED_BACK | stranded timeout | stranded timeout | stranded
            RENAME_SIGNAL | KEPT_FWD              | refused stranded | stranded         | refused stranded
            RENAME_SIGNAL | RAISED_FWD            | refused          | -                | refused
            RENAME_SIGNAL | KEPT_BACK RAISED_BACK | refused stranded | refused stranded | stranded
            REMOVE_SIGNAL | KEPT_FWD              | stranded timeout | stranded         | stranded timeout
            REMOVE_SIGNAL | RAISED_FWD            | timeout          | -                | timeout
            REMOVE_SIGNAL | KEPT_BACK RAISED_BACK | refused stranded | refused stranded | stranded

            ADD_PROPERTY REMOVE_PROPERTY | KEPT_FWD KEPT_BACK | -        | -        | -
            ADD_PROPERTY                 | RAISED_FWD         | -        | -        | -
            REMOVE_PROPERTY              | RAISED_FWD         | refused  | -        | -
            ADD_PROPERTY REMOVE_PROPERTY | RAISED_BACK        | stranded | stranded | stranded

            RENAME_PRIMITIVE CHANGE_TYPE RENAME_REQUIRED | KEPT_FWD    | -                  | attention          | -
            RENAME_PRIMITIVE CHANGE_TYPE RENAME_REQUIRED | KEPT_BACK   | -                  | -                  | attention
            RENAME_PRIMITIVE CHANGE_TYPE RENAME_REQUIRED | RAISED_FWD  | refused            | -                  | attention
            RENAME_PRIMITIVE CHANGE_TYPE RENAME_REQUIRED | RAISED_BACK | stranded attention | stranded attention | stranded

            RENAME_WITH_ALIAS | KEPT_FWD    | -              | -              | -
            RENAME_WITH_ALIAS | KEPT_BACK   | -              | -              | attention
            RENAME_WITH_ALIAS | RAISED_FWD  | refused        | -              | attention
            RENAME_WITH_ALIAS | RAISED_BACK | stranded       | stranded       | stranded
            RENAME_OBJECT     | KEPT_FWD    | -              | LIMIT          | -
            RENAME_OBJECT     | KEPT_BACK   | -              | -              | LIMIT
            RENAME_OBJECT     | RAISED_FWD  | refused        | -              | LIMIT
            RENAME_OBJECT     | RAISED_BACK | stranded LIMIT | stranded LIMIT | stranded
            """;

    @RegisterExtension
    static final SagaDatabase DATABASE =
            new SagaDatabase(() -> Servers.shared().postgreSql().createDatabase("saga_deploys"));

    private final String name = UUID.randomUUID().toString();

    enum Deploy {
        KEPT_FWD,
        KEPT_BACK,
        RAISED_FWD,
        RAISED_BACK
    }

    /** An order, and what has happened to it. */
    private record Order(String id, List<String> events) {}

    static List<Arguments> table() {
        List<Arguments> cases = new ArrayList<>();
        for (String line : TABLE.lines().filter(any -> !any.isBlank()).toList()) {
            List<String> cells =
                    Stream.of(line.split("\\|", -1)).map(String::strip).toList();
            for (String change : cells.get(0).split(" ", -1)) {
                for (String deploy : cells.get(1).split(" ", -1)) {
                    cases.add(
                            Arguments.of(CheckoutChange.valueOf(change), Deploy.valueOf(deploy), cells.subList(2, 5)));
                }
            }
        }
        return cases;
    }

    @Test
    void theTable_hasEachCaseOnce() {
        assertThat(table().stream().map(row -> Arrays.asList(row.get()).subList(0, 2)))
                .doesNotHaveDuplicates()
                .hasSize(CheckoutChange.values().length * Deploy.values().length);
    }

    @ParameterizedTest
    @MethodSource("table")
    void aWaitingOrder_endsRightly(CheckoutChange change, Deploy deploy, List<String> expected) throws Exception {
        boolean isBack = deploy == Deploy.KEPT_BACK || deploy == Deploy.RAISED_BACK;
        Saga<String> before = change.before.saga(name, 1);
        Saga<String> after = change.after.saga(name, deploy.name().startsWith("RAISED") ? 2 : 1);
        Saga<String> started = isBack ? after : before;
        Saga<String> deployed = isBack ? before : after;
        Build<?> startedBuild = isBack ? change.after : change.before;
        Build<?> deployedBuild = isBack ? change.before : change.after;
        List<Order> orders = Stream.of("shop", "old", "new")
                .map(sender -> new Order(name + sender, new ArrayList<>()))
                .toList();
        try (Sagas first = open(started)) {
            orders.forEach(order -> first.start(started, order.id(), ""));
        }

        try (Sagas shop = deploy == Deploy.RAISED_FWD ? open(started, deployed) : open(deployed);
                Sagas webhooks = open()) {
            pay(orders.get(0), shop, deployedBuild, startedBuild);
            pay(orders.get(1), webhooks, change.before, startedBuild);
            pay(orders.get(2), webhooks, change.after, startedBuild);
            if (missing(shop.admin(), orders.get(0).id()).isPresent()) {
                orders.forEach(order -> order.events().add("stranded"));
                shop.register(started);
            }
            boolean readsNewCode =
                    deploy.name().startsWith("KEPT") && !orders.get(0).events().contains("stranded");
            for (Order order : orders) {
                finish(order, shop, readsNewCode ? deployedBuild : startedBuild);
            }
        }

        assertThat(orders)
                .extracting(order -> order.events().isEmpty() ? "-" : String.join(" ", order.events()))
                .isEqualTo(expected);
    }

    private static void pay(Order order, Sagas process, Build<?> sender, Build<?> ofSaga) {
        for (String signal : sender.signals()) {
            try {
                assertThat(sender.send(process, order.id(), signal).isTaken()).isTrue();
            } catch (IllegalArgumentException refused) {
                assertThat(refused.getMessage()).containsAnyOf("send the old one", "the same SagaSignal");
                order.events().add("refused");
                assertThat(ofSaga.send(process, order.id(), ofSaga.signals().get(0))
                                .isTaken())
                        .isTrue();
            }
        }
    }

    private static void finish(Order order, Sagas shop, Build<?> reader) throws SQLException, InterruptedException {
        SagaDetails saga = awaitRest(shop, order);
        if (saga.needsAttention()) {
            order.events().add("attention");
            assertThat(saga.lastError()).contains("Expected: JSON").doesNotContain("1900");
            assertThat(shop.admin().signal(order.id(), saga.revision(), reader.typedPayment(), "ann", "corrected"))
                    .isTrue();
        } else if (!saga.state().isFinished()) {
            order.events().add("timeout");
            shop.find(order.id()).orElseThrow().endWait(saga.step().orElseThrow());
        }
        assertThat(shop.find(order.id()).orElseThrow().await(LONG).state().isFinished())
                .isTrue();
        List<String> effects = new ArrayList<>(DATABASE.effects(order.id()));
        effects.remove("mail");
        if (effects.equals(List.of("shipped null"))) {
            order.events().add("LIMIT");
        } else {
            assertThat(effects).containsExactly(order.events().contains("timeout") ? "refunded 1900" : "shipped 1900");
        }
    }

    private static SagaDetails awaitRest(Sagas shop, Order order) {
        Patiently.await("an end or a wait", LONG, () -> {
            SagaDetails saga = shop.admin().show(order.id()).orElseThrow();
            return saga.state().isFinished() || saga.waitsFor().isPresent();
        });
        return shop.admin().show(order.id()).orElseThrow();
    }

    @Test
    void aForgottenVersion_isExplainedByItsSteps() {
        Saga<String> old = CheckoutChange.RENAME_STEP.before.saga(name, 1);
        Saga<String> changed = CheckoutChange.RENAME_STEP.after.saga(name, 1);
        String steps = "with the steps step(signal 'paid'), pivot(local 'ship'). ";
        String difference = "The registered version 1 has pivot(local 'send') in place of pivot(local 'ship'). "
                + "Register both definitions as version 1";
        try (Sagas shop = open(changed);
                SagaAdmin tool = SqlSagas.builder(DATABASE.pool()).openAdmin()) {
            SqlSagaAdmin admin = (SqlSagaAdmin) shop.admin();
            try (Sagas leaving = open(old)) {
                leaving.start(old, name, "");
                assertThat(missing(tool, name)).isEmpty();
                assertThat(admin.definitions().replacedHere())
                        .singleElement()
                        .asString()
                        .contains(steps, "this process has pivot(local 'send') in place of", "Register both");
            }

            assertThat(missing(admin, name).orElseThrow()).contains(steps + difference);
            assertThat(missing(tool, name).orElseThrow()).contains(steps + "Start a process that registers");
            shop.start(changed, name + "-2", "");
            assertThat(((SqlSagaAdmin) tool).causes())
                    .filteredOn(cause -> cause.subject().equals(name))
                    .singleElement()
                    .satisfies(cause -> assertThat(cause.oldest().error()).contains(steps + difference));

            shop.register(old);
            assertThat(missing(tool, name)).isEmpty();
            assertThat(admin.definitions().replacedHere()).isEmpty();
        }
    }

    @Test
    void aRenamedPropertyOfTheInput_needsAttention_unlessTheVersionIsRaised() throws Exception {
        Saga<Cents> old = Saga.named(name, 1, JacksonCodecs.of(Cents.class))
                .step(SagaStep.sleep("day", Duration.ofDays(1)))
                .then(SagaStep.local("pay", (step, input) -> SagaDatabase.record(step, "paid " + input.cents())));
        for (int version : List.of(1, 2)) {
            Saga<Amount> changed = Saga.named(name, version, JacksonCodecs.of(Amount.class))
                    .step(SagaStep.sleep("day", Duration.ofDays(1)))
                    .then(SagaStep.local("pay", (step, input) -> SagaDatabase.record(step, "paid " + input.amount())));
            try (Sagas first = open(old)) {
                first.start(old, name + version, new Cents("p", 1900));
            }
            try (Sagas shop = version == 1 ? openWithoutRetries(changed) : open(old, changed)) {
                shop.find(name + version).orElseThrow().endWait("day");
                awaitEnd(shop, name + version, version == 1);
            }
            assertThat(DATABASE.effects(name + version)).isEqualTo(version == 1 ? List.of() : List.of("paid 1900"));
        }
    }

    @Test
    void aRenamedPropertyOfASignalThatIsTaken_needsAttention_unlessTheVersionIsRaised() throws Exception {
        Build<?> before = CheckoutChange.RENAME_PRIMITIVE.before;
        Saga<String> old = before.withSignals("paid", "packed").saga(name, 1);
        for (int version : List.of(1, 2)) {
            Saga<String> changed = CheckoutChange.RENAME_PRIMITIVE
                    .after
                    .withSignals("paid", "packed")
                    .saga(name, version);
            Order order = new Order(name + version, List.of());
            try (Sagas first = open(old)) {
                first.start(old, order.id(), "");
                before.send(first, order.id(), "paid");
                assertThat(awaitRest(first, order).step()).hasValue("packed");
            }
            try (Sagas shop = version == 1 ? openWithoutRetries(changed) : open(old, changed)) {
                shop.find(order.id()).orElseThrow().cancel("returned");
                awaitEnd(shop, order.id(), version == 1);
            }
            assertThat(DATABASE.effects(order.id())).isEqualTo(version == 1 ? List.of() : List.of("refunded 1900"));
        }
    }

    private static void awaitEnd(Sagas shop, String id, boolean missesTheAmount) {
        Patiently.await("an end or attention", LONG, () -> {
            SagaDetails saga = shop.admin().show(id).orElseThrow();
            return saga.state().isFinished() || saga.needsAttention();
        });
        if (missesTheAmount) {
            assertThat(shop.admin().show(id).orElseThrow().lastError()).contains("'amount'", "@JsonAlias");
        }
    }

    private static Sagas openWithoutRetries(Saga<?> definition) {
        return EngineCases.builder(DATABASE.pool()).maxAttempts(1).open().register(definition);
    }

    private static Optional<String> missing(SagaAdmin admin, String id) {
        return ((MissingDefinition.Item) admin.show(id).orElseThrow())
                .missingDefinition()
                .map(MissingDefinition::text);
    }

    private static Sagas open(Saga<?>... definitions) {
        return EngineCases.builder(DATABASE.pool()).open().register(definitions);
    }
}
