package io.coordkit.fresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OrderColumn;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A lock reloads entities with less usual mappings too. */
class MappingsAtLockTest {
    @Embeddable
    record Key(int shop, int aisle) implements Serializable {}

    static final class ShelfKey implements Serializable {
        private static final long serialVersionUID = 1;

        int shop;
        int aisle;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof ShelfKey key && shop == key.shop && aisle == key.aisle;
        }

        @Override
        public int hashCode() {
            return aisle;
        }
    }

    @Embeddable
    record Price(int cents, String currency) {}

    @Embeddable
    static class Labels {
        @ElementCollection
        @CollectionTable(name = "label")
        Set<String> words = new HashSet<>();
    }

    @Entity(name = "Shelf")
    @IdClass(ShelfKey.class)
    static class Shelf {
        @Id
        int shop;

        @Id
        int aisle;

        @ManyToOne(fetch = FetchType.LAZY)
        @Nullable
        Article best;

        @ManyToMany
        @OrderColumn
        List<Article> articles = new ArrayList<>();
    }

    @Entity(name = "Bin")
    static class Bin {
        @EmbeddedId
        Key id = new Key(1, 1);

        @ElementCollection(fetch = FetchType.EAGER)
        Map<String, Price> prices = new HashMap<>();
    }

    @Entity(name = "Article")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Article {
        @Id
        int id;

        @Embedded
        Price price = new Price(1, "EUR");

        @Embedded
        Labels labels = new Labels();
    }

    @Entity(name = "Book")
    static class Book extends Article {
        @Column(length = 10)
        byte[] cover = {1};
    }

    private static void commit(EntityManagerFactory factory, Consumer<EntityManager> work) {
        try (EntityManager session = factory.createEntityManager()) {
            session.getTransaction().begin();
            work.accept(session);
            session.getTransaction().commit();
        }
    }

    private static void fill(EntityManager session) {
        for (int id = 1; id <= 2; id++) {
            Book book = new Book();
            book.id = id;
            session.persist(book);
            Shelf shelf = new Shelf();
            shelf.aisle = id;
            shelf.best = book;
            shelf.articles.add(book);
            session.persist(shelf);
        }
        session.persist(new Bin());
    }

    private static void change(EntityManager session) {
        Book second = session.find(Book.class, 2);
        second.price = new Price(5, "EUR");
        second.cover = new byte[] {2};
        second.labels.words.add("new");
        Shelf shelf =
                session.createQuery("from Shelf where aisle = 1", Shelf.class).getSingleResult();
        shelf.best = second;
        shelf.articles.addFirst(second);
        session.find(Bin.class, new Key(1, 1)).prices.put("book", second.price);
    }

    @Test
    void compositeKeys_inheritance_recordsAndIndexedCollections_areReloaded() throws InterruptedException {
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:mappingsAtLock;DB_CLOSE_DELAY=-1"));
        unit.setManagedTypes(PersistenceManagedTypes.of(
                Shelf.class.getName(), Bin.class.getName(), Article.class.getName(), Book.class.getName()));
        unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        unit.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create"));
        unit.afterPropertiesSet();
        EntityManagerFactory factory = unit.getNativeEntityManagerFactory();
        commit(factory, MappingsAtLockTest::fill);
        try (factory;
                EntityManager view = factory.createEntityManager();
                LockClient locks = Locks.open("memory:" + UUID.randomUUID())) {
            List<Shelf> shelves =
                    view.createQuery("from Shelf order by aisle", Shelf.class).getResultList();
            shelves.forEach(shelf -> assertThat(shelf.articles).hasSize(1));
            Book second = (Book) Hibernate.unproxy(view.find(Article.class, 2));
            Set<String> words = second.labels.words;
            Map<String, Price> prices = view.find(Bin.class, new Key(1, 1)).prices;
            assertThat(words).isEmpty();
            commit(factory, MappingsAtLockTest::change);

            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            try {
                locks.mutex("any").acquire(Duration.ofMinutes(1)).close();
            } finally {
                TransactionSynchronizationManager.unbindResource(factory);
            }

            assertThat(List.of(second.price, second.cover[0])).containsExactly(new Price(5, "EUR"), (byte) 2);
            assertThat(second.labels.words).isSameAs(words).containsExactly("new");
            assertThat(prices).containsOnlyKeys("book");
            assertThat(shelves.getFirst().articles).hasSize(2).first().isSameAs(shelves.getFirst().best);
            view.getTransaction().begin();
            assertThat(view.unwrap(Session.class).isDirty()).isFalse();
            view.getTransaction().commit();
        }
    }
}
