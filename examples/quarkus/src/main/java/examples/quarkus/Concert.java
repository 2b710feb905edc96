package examples.quarkus;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Concert {
    @Id
    public String name = "";

    public int free;
    public int reserved;
}
