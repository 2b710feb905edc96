package io.coordkit.mappings;

import com.baomidou.mybatisplus.core.incrementer.IdentifierGenerator;
import io.coordkit.Coordkit;
import io.coordkit.hibernate.GeneratedId;
import io.coordkit.hibernate.HibernateIds;
import io.coordkit.id.IdGenerator;
import io.coordkit.spring.MyBatisPlusIds;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Persistence;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;

/** The code for Hibernate and MyBatis-Plus in docs/guides/ids.md. */
class EntityIdsExample {

    @Entity
    @SuppressWarnings("NullAway.Init") // Hibernate sets the ID
    static class Invoice {
        @Id
        @GeneratedId("invoice")
        Long id;
    }

    static EntityManagerFactory withoutSpring(Coordkit kit) {
        return Persistence.createEntityManagerFactory("shop", HibernateIds.settings(kit::ids));
    }

    /** Belongs in one of your configuration classes. */
    @Bean
    IdentifierGenerator entityIds(@Qualifier("event") IdGenerator others, @Qualifier("invoice") IdGenerator invoices) {
        return MyBatisPlusIds.using(others).with(Invoice.class, invoices);
    }
}
