package examples.bank;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** Both databases have this table. */
@Entity
public class Account {
    @Id
    String name = "";

    long balance;
}
