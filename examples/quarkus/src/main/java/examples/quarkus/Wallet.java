package examples.quarkus;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Wallet {
    @Id
    public String customer = "";

    public int credits;
    public int reserved;
}
