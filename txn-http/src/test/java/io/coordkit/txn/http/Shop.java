package io.coordkit.txn.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Two participants with results, and the transaction in which the second one gets the result of the first. */
final class Shop implements AutoCloseable {
    private static final ParticipantType<String, String> STOCK =
            ParticipantType.of("stock", Codec.text(), Codec.text());
    private static final ParticipantType<String, String> PAYMENT =
            ParticipantType.of("payment", Codec.text(), Codec.text());

    /** The payment refuses transactions whose gid begins with this text. */
    static final String UNPAID = "unpaid";

    final Effects effects;
    private final Map<String, GuardedParticipant> participants = new HashMap<>();

    /** @param inStep runs at the end of each step, before its commit */
    Shop(Effects effects, InquiryEndpoint orders, Consumer<BranchCall> inStep) {
        this.effects = effects;
        TccSteps.End<String, String> end = (step, request, result) -> {
            Effects.add(step, request, result);
            inStep.accept(step.call());
        };
        TccSteps.Try<String, String> reserve = (step, request) -> {
            if (step.gid().startsWith(UNPAID) && step.call().participant().equals(PAYMENT.name())) {
                throw new RefusedException("no-money", "Kart ge\u00e7ersiz");
            }
            String result = UUID.randomUUID().toString();
            end.run(step, request, result);
            return result;
        };
        for (ParticipantType<String, String> type : List.of(STOCK, PAYMENT)) {
            participants.put(
                    type.name(),
                    GuardedParticipant.on(effects.pool, type, TccSteps.of(reserve, end, end))
                            .threads(16)
                            .reservationTtl(Duration.ofMillis(500))
                            .asks("orders", orders)
                            .open());
        }
    }

    TxnHandler handler() {
        return TxnHandler.participants(participants, Calls.ACCESS);
    }

    /** Opens a coordinator from properties alone. */
    static Coordkit coordinator(Path log, URI participants, Map<String, String> more) {
        Properties properties = new Properties();
        Stream.of(
                        Map.of(
                                "log",
                                log.toUri().toString(),
                                "home",
                                "orders",
                                "name",
                                "shop",
                                "lease",
                                "PT5M",
                                "log-timeout",
                                "PT1M",
                                "call-timeout",
                                "PT2M",
                                "retry-first",
                                "PT0.01S",
                                "retry-max",
                                "PT0.2S",
                                "max-attempts",
                                "10000",
                                "endpoints.secret",
                                Calls.SECRET),
                        Map.of("participants.stock", participants, "participants.payment", participants),
                        more)
                .forEach(some ->
                        some.forEach((key, value) -> properties.setProperty("coordkit.tcc." + key, "" + value)));
        properties.setProperty("coordkit.require-server", "false"); // the tests start their own
        return Coordkit.open(CoordkitConfig.fromProperties(properties));
    }

    static Outcome<String> order(Tcc tcc, String gid, Duration timeout) throws InterruptedException {
        return tcc.begin(gid).timeout(timeout).run(tx -> tx.call(PAYMENT, tx.call(STOCK, "2 apples")));
    }

    void awaitNoReservation() {
        Patiently.await(
                "no reservation is open",
                Calls.MAX_WAIT.multipliedBy(2),
                () -> participants.values().stream()
                        .allMatch(participant -> participant.reservations(1).isEmpty()));
    }

    /** Each try has taken effect at most once, and has exactly one end, which got the try's request and result. */
    void assertAllOrNothing(String gid, boolean committed) {
        List<Effects.Effect> all = new ArrayList<>();
        Patiently.await(
                "each try of " + gid + " has an end",
                Calls.MAX_WAIT,
                () -> { // a late try may have just arrived
                    all.clear();
                    all.addAll(effects.of(gid));
                    return all.stream()
                                            .filter(effect -> effect.operation() == Operation.TRY)
                                            .count()
                                    * 2
                            <= all.size();
                });
        List<Effects.Effect> tries = all.stream()
                .filter(effect -> effect.operation() == Operation.TRY)
                .sorted(Comparator.comparing(Effects.Effect::branch))
                .toList();
        Operation end = committed ? Operation.CONFIRM : Operation.CANCEL;
        assertThat(tries.stream().map(Effects.Effect::branch)).as(gid).doesNotHaveDuplicates();
        assertThat(all.stream().filter(effect -> effect.operation() != Operation.TRY))
                .as(gid)
                .containsExactlyInAnyOrderElementsOf(tries.stream()
                        .map(tried -> new Effects.Effect(tried.branch(), end, tried.request(), tried.result()))
                        .toList());
        if (committed) {
            assertThat(tries).as(gid).hasSize(2);
            assertThat(tries.get(1).request()).as(gid).isEqualTo(tries.get(0).result());
        }
    }

    @Override
    public void close() throws SQLException {
        participants.values().forEach(GuardedParticipant::close);
        effects.close();
    }
}
