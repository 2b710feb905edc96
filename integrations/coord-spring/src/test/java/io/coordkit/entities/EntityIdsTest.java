package io.coordkit.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.mybatisplus.core.incrementer.DefaultIdentifierGenerator;
import com.baomidou.mybatisplus.core.toolkit.IdWorker;
import io.coordkit.entities.Accounting.Invoice;
import io.coordkit.entities.Accounting.InvoiceRow;
import io.coordkit.entities.Accounting.Receipt;
import io.coordkit.entities.Accounting.ReceiptRow;
import io.coordkit.id.IdGenerator;
import io.coordkit.spring.Libraries;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Entities of Hibernate and MyBatis-Plus get their IDs from the starter. */
@Isolated("MyBatis-Plus keeps the generator in a static field")
@Tag("slow")
@Tag("extended")
class EntityIdsTest {
    /** The pool has 10 connections, and Coordkit keeps one of them. */
    private static final int FREE_CONNECTIONS = 9;

    private static ConfigurableApplicationContext application;

    @BeforeAll
    static void start() {
        application = Accounting.start("coordkit.ids.invoice.step=1", "coordkit.ids.invoice.max-step=1");
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    private static <T> T committed(Function<EntityManager, T> work) {
        try (EntityManager entities = entityManager(application)) {
            entities.getTransaction().begin();
            try {
                T result = work.apply(entities);
                entities.getTransaction().commit();
                return result;
            } finally {
                if (entities.getTransaction().isActive()) {
                    entities.getTransaction().rollback();
                }
            }
        }
    }

    private static EntityManager entityManager(ConfigurableApplicationContext context) {
        return context.getBean(EntityManagerFactory.class).createEntityManager();
    }

    private static long persistInvoice(EntityManager entities) {
        Invoice invoice = new Invoice();
        entities.persist(invoice);
        return Objects.requireNonNull(invoice.id);
    }

    private static long next(String tag) {
        return application.getBean(tag + "Ids", IdGenerator.class).next();
    }

    private static List<Long> idsIn(String table) {
        return application.getBean(JdbcTemplate.class).queryForList("SELECT id FROM " + table, Long.class);
    }

    @Test
    void jpa_eachEntityGetsTheNextIdOfItsTag() {
        long before = next("invoice");
        assertThat(committed(EntityIdsTest::persistInvoice)).isEqualTo(before + 1);
        assertThat(committed(entities -> entities.merge(new Invoice())).id).isEqualTo(before + 2);
        assertThat(idsIn("invoice")).contains(before + 1, before + 2);

        long event = next("event");
        Receipt receipt = committed(entities -> entities.merge(new Receipt()));
        assertThat(receipt.getId()).isStrictlyBetween(event, next("event")).isIn(idsIn("receipt"));
    }

    @Test
    void jpa_anAssignedId_isRefused_unlessTheAnnotationKeepsIt() {
        Invoice invoice = new Invoice();
        invoice.id = -1L;
        assertThatThrownBy(() -> committed(entities -> entities.merge(invoice)))
                .isInstanceOf(OptimisticLockException.class);

        Receipt merged = new Receipt();
        merged.setId(-2);
        Receipt persisted = new Receipt();
        persisted.setId(-3);
        committed(entities -> {
            entities.persist(persisted);
            return entities.merge(merged);
        });
        assertThat(idsIn("receipt")).contains(-2L, -3L);
    }

    @Test
    void jpa_aRollback_keepsTheRangesThatWereFetched() {
        long last = 0;
        try (EntityManager entities = entityManager(application)) {
            entities.getTransaction().begin();
            for (int i = 0; i < 50; i++) {
                last = persistInvoice(entities);
            }
            entities.flush();
            entities.getTransaction().rollback();
        }
        assertThat(idsIn("invoice")).doesNotContain(last);
        assertThat(application
                        .getBean(JdbcTemplate.class)
                        .queryForObject("SELECT max_id FROM id_generator WHERE biz_type = 'invoice'", Long.class))
                .isGreaterThanOrEqualTo(last);
    }

    /** Hibernate then counts as a part of the initialization of the database, for which the generators wait. */
    @Test
    void jpa_withLazyBeansAndDeferredInitialization_getsIdsWhileCallersHoldTheWholePool() throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(FREE_CONNECTIONS);
        try (ConfigurableApplicationContext lazy = Accounting.start(
                Libraries.only(Libraries.JPA),
                "spring.main.lazy-initialization=true",
                "spring.jpa.defer-datasource-initialization=true",
                "coordkit.ids.invoice.step=1",
                "coordkit.ids.invoice.max-step=1")) {
            assertThat(lazy.getBeanFactory().containsSingleton("invoiceIds")).isTrue();
            CyclicBarrier together = new CyclicBarrier(FREE_CONNECTIONS);
            List<Future<?>> done = new ArrayList<>();
            for (int caller = 0; caller < FREE_CONNECTIONS; caller++) {
                done.add(callers.submit(() -> {
                    try (EntityManager entities = entityManager(lazy)) {
                        entities.getTransaction().begin();
                        together.await(2, TimeUnit.MINUTES);
                        for (int i = 0; i < 10; i++) {
                            persistInvoice(entities);
                        }
                        together.await(2, TimeUnit.MINUTES);
                        entities.getTransaction().commit();
                    }
                    return null;
                }));
            }
            for (Future<?> caller : done) {
                caller.get();
            }
            assertThat(lazy.getBean(JdbcTemplate.class).queryForList("SELECT id FROM invoice"))
                    .hasSize(FREE_CONNECTIONS * 10);
        } finally {
            callers.shutdownNow();
        }
    }

    @Test
    void myBatisPlus_choosesTheTagByTheClass_andKeepsAssignedIds() {
        long before = next("invoice");
        Accounting.InvoiceRows invoices = application.getBean(Accounting.InvoiceRows.class);
        invoices.insert(new InvoiceRow());
        assertThat(IdWorker.getId(new InvoiceRow() {})).as("a subclass").isEqualTo(before + 2);
        InvoiceRow assigned = new InvoiceRow();
        assigned.id = -4L;
        invoices.insert(assigned);
        assertThat(idsIn("invoice")).contains(before + 1, -4L);

        long event = next("event");
        ReceiptRow receipt = new ReceiptRow();
        application.getBean(Accounting.ReceiptRows.class).insert(receipt);
        assertThat(receipt.id).isStrictlyBetween(event, next("event")).isIn(idsIn("receipt"));
    }

    @Test
    void myBatisPlus_withTheEpochOfTheManual_continuesAboveItsOwnIds() {
        long timeOfOld = new DefaultIdentifierGenerator(31, 31).nextId(this) >> 22;
        long before = next("event");
        long id = IdWorker.getId();
        assertThat(id).isStrictlyBetween(before, next("event"));
        assertThat((id >> 22) - timeOfOld).as("milliseconds later").isBetween(-1_000L, 300_000L);
    }

    @Test
    void myBatisPlus_anIdThatIsTooLargeForTheField_isRefused() {
        assertThatThrownBy(() -> application.getBean(Accounting.SmallRows.class).insert(new Accounting.SmallRow()))
                .hasStackTraceContaining("Change the type of its id from Integer to Long");
    }
}
