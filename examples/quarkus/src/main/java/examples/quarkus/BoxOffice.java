package examples.quarkus;

import io.coordkit.Coordkit;
import io.coordkit.lock.Hold;
import io.coordkit.txn.TxnAbortedException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.Optional;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Sells seats. A customer gets one booking for each concert, so a double click buys nothing twice. */
@Path("/bookings")
public class BoxOffice {
    private final Coordkit kit;
    private final Bookings bookings;

    BoxOffice(Coordkit kit, Bookings bookings) {
        this.kit = kit;
        this.bookings = bookings;
    }

    /** Returns the number of the booking. */
    @POST
    public long book(Order order) throws InterruptedException {
        try (Hold hold = kit.locks().mutex("customer:" + order.customer()).acquire(Duration.ofSeconds(30))) {
            Optional<Long> earlier = bookings.find(order);
            if (earlier.isPresent()) {
                return earlier.get();
            }
            long id = kit.ids("booking").next();
            return kit.tcc()
                    .begin("booking-" + id)
                    .run(
                            tx -> {
                                tx.call(Seats.TYPE, order);
                                tx.call(Wallets.TYPE, order);
                                hold.check();
                                return id;
                            },
                            (connection, sold) -> bookings.store(sold, order))
                    .orElseThrow();
        }
    }

    @ServerExceptionMapper
    public Response refused(TxnAbortedException aborted) {
        return Response.status(Response.Status.CONFLICT)
                .type("text/plain")
                .entity(aborted.getMessage())
                .build();
    }
}
