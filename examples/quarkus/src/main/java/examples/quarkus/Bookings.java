package examples.quarkus;

import io.coordkit.Coordkit;
import io.coordkit.codec.Jackson2Codecs;
import io.coordkit.saga.Saga;
import io.coordkit.txn.Codec;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;
import java.util.Optional;

/** The writes of a booking, from the sale to the mail. Each method joins the transaction that Coordkit has begun. */
@ApplicationScoped
@Transactional
class Bookings {
    static final Codec<Long> ID = Jackson2Codecs.of(Long.class);

    private final EntityManager entities;
    private final Coordkit kit;
    private final Saga<Long> ticketing;

    Bookings(EntityManager entities, Coordkit kit, Saga<Long> ticketing) {
        this.entities = entities;
        this.kit = kit;
        this.ticketing = ticketing;
    }

    Optional<Long> find(Order order) {
        return entities
                .createQuery("select id from Booking where customer = ?1 and concert = ?2", Long.class)
                .setParameter(1, order.customer())
                .setParameter(2, order.concert())
                .getResultList()
                .stream()
                .findAny();
    }

    void store(long id, Order order) {
        Booking booking = new Booking();
        booking.id = id;
        booking.customer = order.customer();
        booking.concert = order.concert();
        booking.seats = order.seats();
        entities.persist(booking);
        kit.sagas().startInTransaction(ticketing, "ticket-" + id, id);
    }

    void issue(long id, String ticket) {
        Booking booking = entities.find(Booking.class, id);
        booking.ticket = ticket;
        kit.outbox().send("mail", booking.customer, ID, id);
    }

    void countMail(long id) {
        entities.find(Booking.class, id).mails++;
    }
}
