package examples.quarkus;

import io.coordkit.Coordkit;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.sql.SQLException;

/** Counts the mails of each booking. A message can arrive twice, so the inbox hides duplicates. */
@ApplicationScoped
class Mails implements Destination {
    private final Coordkit kit;
    private final Bookings bookings;

    Mails(Coordkit kit, Bookings bookings) {
        this.kit = kit;
        this.bookings = bookings;
    }

    @Override
    public void deliver(Message message) throws IOException, SQLException {
        long id = message.read(Bookings.ID);
        kit.inbox("mail").once(message.id(), connection -> bookings.countMail(id));
    }
}
