package io.coordkit.txn.core;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.core.CrashPoint.Moment;
import io.coordkit.txn.core.CrashPoint.Victim;
import io.coordkit.txn.core.SimulatedParticipant.Effect;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.Nullable;

/**
 * The participants of a shop, on H2. Stock and voucher share a guard table. The wallet has another name for itself than
 * coordinators use. The ledger has one database for each request. The card calls an external service.
 */
final class SimulatedServices implements AutoCloseable {
    static final List<String> NAMES = List.of("stock", "voucher", "wallet", "ledger", "card");
    static final List<String> REQUESTS = List.of("a", "b");

    private final List<JdbcConnectionPool> databases = new ArrayList<>();
    private final Map<String, List<SimulatedParticipant>> guarded;
    private final GuardedParticipant card;
    private final AtomicInteger cardCalls = new AtomicInteger();

    /** The external service, which carries out each key once. */
    private final Map<String, Map.Entry<Operation, Effect>> provider = new ConcurrentHashMap<>();

    SimulatedServices(InquiryEndpoint logs, BiPredicate<Operation, Moment> dies) {
        BiFunction<String, DataSource, SimulatedParticipant> open =
                (name, database) -> new SimulatedParticipant(name, database, logs, dies);
        DataSource shared = database();
        guarded = Map.of(
                "stock", List.of(open.apply("stock", shared)),
                "voucher", List.of(open.apply("voucher", shared)),
                "wallet", List.of(open.apply("participant", database())),
                "ledger", List.of(open.apply("ledger", database()), open.apply("ledger", database())));
        card = GuardedParticipant.outside(
                        shared, type("card"), new Card(dies), KeyGuarantee.repeatsAnswers(Duration.ofHours(1)))
                .reservationTtl(Duration.ofMillis(300))
                .asks("default", logs)
                .open();
    }

    static ParticipantType<String, String> type(String name) {
        return ParticipantType.of(name, Codec.text(), Codec.text());
    }

    /** Creates a database that ends with these services. */
    DataSource database() {
        JdbcConnectionPool pool = JdbcConnectionPool.create(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=5", "sa", "");
        pool.setMaxConnections(30);
        databases.add(pool);
        return pool;
    }

    private final class Card implements OutsideSteps<String, String> {
        private final BiPredicate<Operation, Moment> dies;

        Card(BiPredicate<Operation, Moment> dies) {
            this.dies = dies;
        }

        @Override
        public String onTry(OutsideCall call, String request) {
            send(Operation.TRY, call, request);
            return call.key();
        }

        @Override
        public void onConfirm(OutsideCall call, String request, @Nullable String result) {
            send(Operation.CONFIRM, call, request);
        }

        @Override
        public void onCancel(OutsideCall call, String request, @Nullable String result) {
            send(Operation.CANCEL, call, request);
        }

        private void send(Operation operation, OutsideCall call, String request) {
            provider.putIfAbsent(
                    call.key(), Map.entry(operation, new Effect(call.branch() + " " + request, call.tryKey())));
            if (dies.test(operation, Moment.INSIDE)) {
                throw new IllegalStateException("the answer is lost");
            }
        }
    }

    /** Passes each call to the participant that it names. */
    BranchEndpoint endpoint() {
        return new BranchEndpoint() {
            @Override
            public CompletionStage<BranchReply> call(BranchCall call) {
                return send(call, BranchEndpoint::call);
            }

            @Override
            public CompletionStage<TryReply> tryForResult(BranchCall call) {
                return send(call, BranchEndpoint::tryForResult);
            }
        };
    }

    private <T> CompletionStage<T> send(
            BranchCall call, BiFunction<BranchEndpoint, BranchCall, CompletionStage<T>> method) {
        List<SimulatedParticipant> shards = guarded.get(call.participant());
        if (shards != null) {
            return method.apply(shards.get(call.payload().toByteArray()[0] % shards.size()), call);
        }
        cardCalls.incrementAndGet();
        return method.apply(card, call).whenComplete((reply, failure) -> cardCalls.decrementAndGet());
    }

    private Stream<SimulatedParticipant> all() {
        return guarded.values().stream().flatMap(List::stream);
    }

    void strike(Victim victim) {
        if (victim == Victim.PARTICIPANT) {
            all().forEach(SimulatedParticipant::die);
        } else if (victim == Victim.DATABASE) {
            all().forEach(SimulatedParticipant::databaseDies);
        }
    }

    boolean holdReservations() {
        return all().anyMatch(SimulatedParticipant::holdsReservations)
                || cardCalls.get() > 0
                || !card.reservations(1).isEmpty();
    }

    /** All effects of an operation. Their work begins with the coordinators' name for the participant. */
    List<Effect> effects(Operation operation) {
        return NAMES.stream()
                .flatMap(name ->
                        effects(name, operation).map(effect -> new Effect(name + " " + effect.work(), effect.result())))
                .toList();
    }

    private Stream<Effect> effects(String name, Operation operation) {
        List<SimulatedParticipant> shards = guarded.get(name);
        return shards == null
                ? provider.values().stream()
                        .filter(done -> done.getKey() == operation)
                        .map(Map.Entry::getValue)
                : shards.stream().flatMap(shard -> shard.effects(operation).stream());
    }

    @Override
    public void close() {
        all().forEach(SimulatedParticipant::close);
        card.close();
        databases.forEach(JdbcConnectionPool::dispose);
    }
}
