package examples.quarkus;

import io.coordkit.codec.Jackson2Codecs;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.transaction.Transactional;
import org.jspecify.annotations.Nullable;

/** Reserves the credits of a customer. */
@ApplicationScoped
@Transactional
class Wallets implements TccSteps<Order, Void> {
    static final ParticipantType<Order, Void> TYPE = ParticipantType.of("wallets", Jackson2Codecs.of(Order.class));

    private final EntityManager entities;

    Wallets(EntityManager entities) {
        this.entities = entities;
    }

    @Override
    public @Nullable Void onTry(StepContext step, Order order) {
        Wallet wallet = locked(order);
        if (wallet == null || wallet.credits < order.seats()) {
            throw new RefusedException("not enough credits are left");
        }
        wallet.credits -= order.seats();
        wallet.reserved += order.seats();
        return null;
    }

    @Override
    public void onConfirm(StepContext step, Order order, @Nullable Void none) {
        locked(order).reserved -= order.seats();
    }

    @Override
    public void onCancel(StepContext step, Order order, @Nullable Void none) {
        Wallet wallet = locked(order);
        wallet.credits += order.seats();
        wallet.reserved -= order.seats();
    }

    private Wallet locked(Order order) {
        return entities.find(Wallet.class, order.customer(), LockModeType.PESSIMISTIC_WRITE);
    }
}
