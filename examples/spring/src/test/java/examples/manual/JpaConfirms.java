package examples.manual;

import examples.manual.Stock.Line;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnConfirmList;
import io.coordkit.txn.tcc.ConfirmList;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;

/** The confirms of a participant that uses JPA. Each sale raises the price by one cent. */
class JpaConfirms {
    @Entity(name = "products")
    static class Product {
        @Id
        String sku = "";

        long price;
        int sold;
    }

    private final EntityManager entities;

    JpaConfirms(EntityManager entities) {
        this.entities = entities;
    }

    @OnConfirm
    void sell(Line line) {
        entities.createQuery("UPDATE products SET sold = sold + ?1 WHERE sku = ?2")
                .setParameter(1, line.pieces())
                .setParameter(2, line.sku())
                .executeUpdate();
        entities.find(Product.class, line.sku()).price++;
    }

    @OnConfirmList
    void sellAll(ConfirmList<Line, Long> list) {
        for (Line line : list.requests()) {
            sell(line);
            entities.flush();
            entities.clear();
        }
    }
}
