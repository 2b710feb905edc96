package examples.quarkus;

import io.quarkus.runtime.Startup;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.Map;

/** Fills empty tables, and shows their rows. */
@Path("/")
@Transactional
public class Overview {
    private final EntityManager entities;

    Overview(EntityManager entities) {
        this.entities = entities;
    }

    @Startup
    void fill() {
        if (all(Concert.class).isEmpty()) {
            Concert concert = new Concert();
            concert.name = "jazz";
            concert.free = 100;
            entities.persist(concert);
            for (int i = 1; i <= 3; i++) {
                Wallet wallet = new Wallet();
                wallet.customer = "customer-" + i;
                wallet.credits = 3;
                entities.persist(wallet);
            }
        }
    }

    @GET
    public Map<String, List<?>> rows() {
        return Map.of("concerts", all(Concert.class), "wallets", all(Wallet.class), "bookings", all(Booking.class));
    }

    private <T> List<T> all(Class<T> type) {
        return entities.createQuery("from " + type.getSimpleName(), type).getResultList();
    }
}
