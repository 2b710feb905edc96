package examples.shop;

import io.coordkit.hibernate.GeneratedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Purchase {
    @Id
    @GeneratedId("order")
    long id;

    String sku = "";
    int quantity;
    long total;
    boolean confirmed;
    boolean packed;
    int mails;
}
