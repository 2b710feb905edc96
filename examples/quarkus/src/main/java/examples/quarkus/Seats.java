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

/** Reserves the seats of a concert. */
@ApplicationScoped
@Transactional
class Seats implements TccSteps<Order, Void> {
    static final ParticipantType<Order, Void> TYPE = ParticipantType.of("seats", Jackson2Codecs.of(Order.class));

    private final EntityManager entities;

    Seats(EntityManager entities) {
        this.entities = entities;
    }

    @Override
    public @Nullable Void onTry(StepContext step, Order order) {
        Concert concert = locked(order);
        if (concert == null || concert.free < order.seats()) {
            throw new RefusedException("not enough seats are free");
        }
        concert.free -= order.seats();
        concert.reserved += order.seats();
        return null;
    }

    @Override
    public void onConfirm(StepContext step, Order order, @Nullable Void none) {
        locked(order).reserved -= order.seats();
    }

    @Override
    public void onCancel(StepContext step, Order order, @Nullable Void none) {
        Concert concert = locked(order);
        concert.free += order.seats();
        concert.reserved -= order.seats();
    }

    private Concert locked(Order order) {
        return entities.find(Concert.class, order.concert(), LockModeType.PESSIMISTIC_WRITE);
    }
}
