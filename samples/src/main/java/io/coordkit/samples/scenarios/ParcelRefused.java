package io.coordkit.samples.scenarios;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.saga.SqlSagas;
import java.time.Duration;

/** An order is a saga. The carrier refuses a parcel after its units were sold and paid. */
final class ParcelRefused implements Scenario {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final long UNITS_IN_A_PARCEL = 2;

    private static final SagaStep<Long, Void> SHIP =
            SagaStep.outside("ship", KeyGuarantee.repeatsAnswers(Duration.ofDays(1)), (step, units) -> {
                if (units > UNITS_IN_A_PARCEL) {
                    throw new RefusedException("the parcel is too heavy");
                }
            });

    private static final Saga<Long> ORDER = Saga.named("order", 1, Account.STOCK.request())
            .step(SagaStep.remote("take", Account.STOCK, (step, units) -> units))
            .step(SagaStep.remote("pay", Account.MONEY, (step, units) -> units * Goods.PRICE))
            .pivot(SHIP);

    @Override
    public String name() {
        return "parcel-refused";
    }

    @Override
    public String proves() {
        return "If the carrier refuses a parcel, a saga refunds the money and puts the units back.";
    }

    @Override
    public void run(Story story, Lifetime lifetime) throws InterruptedException {
        Goods goods = Goods.create();
        SagaEndpoint stock = lifetime.owns(participant(Account.STOCK, goods.stock(), story));
        SagaEndpoint money = lifetime.owns(participant(Account.MONEY, goods.money(), story));
        Sagas sagas = lifetime.owns(SqlSagas.builder(Account.newDatabase())
                .participant(Account.STOCK.name(), stock)
                .participant(Account.MONEY.name(), money)
                .open()
                .register(ORDER));

        SagaStatus first = sagas.start(ORDER, "order-1", 2L).await(MAX_WAIT);
        story.say("order-1 for 2 units: %s", first.state());
        SagaStatus second = sagas.start(ORDER, "order-2", 3L).await(MAX_WAIT);
        story.say("order-2 for 3 units: %s, because: %s", second.state(), second.reason());
        story.check(
                "only order-2 is compensated",
                first.state().equals(SagaState.COMPLETED) && second.state().equals(SagaState.COMPENSATED));
        goods.checkLedger(story, 2);
    }

    private static SagaEndpoint participant(ParticipantType<Long, Void> type, Account account, Story story) {
        return GuardedSagaParticipant.on(
                        account.database(),
                        type,
                        (step, amount) -> {
                            account.spend(step.connection(), amount);
                            story.say("%s takes %d from the %s", step.sagaId(), amount, type.name());
                            return null;
                        },
                        (step, amount, none) -> {
                            account.spend(step.connection(), -amount);
                            story.say("%s gives %d back to the %s", step.sagaId(), amount, type.name());
                        })
                .open();
    }
}
