package io.coordkit.fresh;

import static io.coordkit.fresh.Caller.BOOK;

import jakarta.persistence.EntityManager;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.transaction.annotation.Isolation;

/** The transactions and the lock of tests with JPA. */
abstract class JpaCases {
    final Store store;
    final EntityManager entities;
    final boolean isPostgreSql;

    JpaCases(Store store, boolean isPostgreSql) {
        this.store = store;
        this.entities = store.entities;
        this.isPostgreSql = isPostgreSql;
    }

    @BeforeEach
    void reset() {
        store.reset();
        entities.getEntityManagerFactory().getCache().evictAll();
    }

    void tx(Runnable work) {
        Store.run(store.jpaManager(), settings -> {}, work);
    }

    /** Runs a transaction whose snapshot cannot be renewed. */
    void afterWrite(Runnable work) {
        Store.run(store.jpaManager(), settings -> settings.setIsolationLevel(Isolation.REPEATABLE_READ.value()), () -> {
            store.jdbc.update("INSERT INTO purchase (buyer) VALUES (1)");
            work.run();
        });
    }

    void locked(Runnable work) {
        store.locked(Store.Api.LOCK_CLIENT, BOOK, work);
    }
}
