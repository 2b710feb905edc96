package examples.quarkus;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.UniqueConstraint;
import org.jspecify.annotations.Nullable;

/** The unique key also stops a second booking by a process that has lost its lock. */
@Entity
@Table(uniqueConstraints = @UniqueConstraint(columnNames = {"customer", "concert"}))
public class Booking {
    @Id
    public long id;

    public String customer = "";
    public String concert = "";
    public int seats;
    public @Nullable String ticket;
    public int mails;
}
