package io.coordkit.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.spring.Warnings;
import io.coordkit.spring.internal.entities.CallerEntities;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A request with open-in-view loads an order, runs local work, and then notes a receipt. */
@Tag("extended")
class CallerEntitiesTest {
    private static AnnotationConfigApplicationContext application;

    private final EntityManagerFactory factory = bean(EntityManagerFactory.class);
    private final HikariDataSource pool = bean(HikariDataSource.class);
    private final EntityManager request = factory.createEntityManager();
    private final EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    private final Warnings warnings = new Warnings(CallerEntities.class.getName());
    private Order order;

    static class Application {
        @Bean
        HikariDataSource database() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");
            pool.setConnectionTimeout(1_000);
            return pool;
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities(HikariDataSource pool) {
            LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
            bean.setDataSource(pool);
            bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            bean.setPackagesToScan(Order.class.getPackageName());
            bean.setJpaPropertyMap(
                    Map.of("hibernate.hbm2ddl.auto", "create-only", "hibernate.default_batch_fetch_size", 8));
            return bean;
        }

        @Bean
        JpaTransactionManager manager() {
            return new JpaTransactionManager();
        }
    }

    @BeforeAll
    static void start() {
        application = SmallApplication.with(
                Application.class, "coordkit.tcc.log=app:database", "coordkit.tcc.log-timeout=1s");
        application.refresh();
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @BeforeEach
    void beginRequest() {
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(request));
        loadNewOrder();
    }

    @AfterEach
    void endRequest() {
        TransactionSynchronizationManager.unbindResource(factory);
        request.close();
        warnings.close();
    }

    private static <T> T bean(Class<T> type) {
        return application.getBean(type);
    }

    private void loadNewOrder() {
        order = new Order();
        order.add("cup");
        order.add("tea");
        order.tags.add("web");
        transactional(() -> entities.persist(order));
        request.clear();
        order = find();
        assertThat(order).hasToString("new none [web] [cup0, tea0]");
    }

    private Order find() {
        return (Order) Hibernate.unproxy(entities.find(Order.class, order.id));
    }

    private static void transactional(Runnable work) {
        new TransactionTemplate(application.getBean(JpaTransactionManager.class))
                .executeWithoutResult(status -> work.run());
    }

    private static void localWork(Runnable work) {
        run(Duration.ofMinutes(1), work).orElseThrow();
    }

    private static Outcome<String> run(Duration timeout, Runnable work) {
        try {
            return application
                    .getBean(Tcc.class)
                    .begin(UUID.randomUUID().toString())
                    .timeout(timeout)
                    .run(tx -> "order", (connection, value) -> work.run());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void pay() {
        find().state = "paid";
    }

    /** Changes the order and each line through the request's session. Returns what the database has then. */
    private String storedAfterReceipt() {
        transactional(() -> {
            Order found = find();
            if (found != null) {
                found.receipt = "sent";
                found.lines.forEach(line -> line.pieces++);
            }
        });
        try (EntityManager other = factory.createEntityManager()) {
            String stored = String.valueOf(other.find(Order.class, order.id));
            assertThat(String.valueOf(find())).as("the request's copy").isEqualTo(stored);
            return stored;
        }
    }

    private void updateOrder(String columns) {
        new JdbcTemplate(pool).update("UPDATE orders SET " + columns + " WHERE id = ?", order.id);
    }

    /** Flushes the request's session, and reads the order's row. */
    private String storedAfterFlush(String columns) {
        transactional(() -> {});
        String query = "SELECT CONCAT_WS(' ', " + columns + ", NULL) FROM orders WHERE id = ?";
        return String.valueOf(new JdbcTemplate(pool).queryForObject(query, String.class, order.id));
    }

    enum Write {
        PROPERTY,
        VERSIONED_CHILD,
        ELEMENT,
        NEW_COLLECTION,
        NEW_COLLECTION_OF_COPY,
        NEW_CHILD,
        ORPHAN,
        DELETE,
        MERGED_COPY,
        CHANGED_COPY,
        CHANGED_COPY_AND_BULK,
        NEW_CHILD_OF_COPY,
        DELETED_CHILD_OF_COPY,
        ONE_TO_ONE,
        ONE_TO_ONE_OF_COPY,
        UNSAVED_ONE_TO_ONE,
        BULK_AND_CLEAR,
        BULK_AND_REFRESH
    }

    private void write(Write write) {
        switch (write) {
            case PROPERTY -> pay();
            case VERSIONED_CHILD -> find().line("tea").pieces = 5;
            case ELEMENT -> find().tags.add("gift");
            case NEW_COLLECTION -> find().tags = new HashSet<>(Set.of("gift"));
            case NEW_COLLECTION_OF_COPY -> order.tags = new HashSet<>(Set.of("gift"));
            case NEW_CHILD -> entities.persist(find().add("pot"));
            case ORPHAN -> find().lines.remove(find().line("tea"));
            case DELETE -> entities.remove(entities.getReference(Order.class, order.id));
            case MERGED_COPY -> {
                order.state = "paid";
                order.tags = new HashSet<>(Set.of("gift"));
                order.line("tea").pieces = 5;
                order.add("pot");
                entities.merge(order);
            }
            case CHANGED_COPY -> {
                order.state = "paid";
                order.tags.add("gift");
                order.line("tea").pieces = 5;
            }
            case CHANGED_COPY_AND_BULK -> {
                write(Write.CHANGED_COPY);
                entities.flush();
                entities.createQuery("DELETE FROM invoice WHERE id < 0").executeUpdate();
                entities.clear();
            }
            case NEW_CHILD_OF_COPY -> {
                order.state = "paid";
                entities.persist(order.add("pot"));
            }
            case DELETED_CHILD_OF_COPY -> {
                Order.Line tea = order.line("tea");
                order.lines.remove(tea);
                entities.remove(entities.getReference(Order.Line.class, tea.id));
            }
            case ONE_TO_ONE -> find().bill();
            case UNSAVED_ONE_TO_ONE -> order.bill();
            case ONE_TO_ONE_OF_COPY -> {
                order.bill();
                entities.merge(order);
            }
            case BULK_AND_CLEAR -> {
                entities.createQuery("UPDATE orders SET state = 'paid'").executeUpdate();
                entities.clear();
            }
            case BULK_AND_REFRESH -> {
                entities.createQuery("UPDATE orders SET state = 'paid'").executeUpdate();
                entities.refresh(find());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void commit_storesTheSameAsTransactional(Write write) {
        transactional(() -> write(write));
        String expected = storedAfterReceipt();
        loadNewOrder();

        localWork(() -> write(write));

        assertThat(storedAfterReceipt()).isEqualTo(expected).isNotEqualTo("new sent [web] [cup1, tea1]");
        assertThat(request.contains(order)).isEqualTo(write != Write.DELETE);
        assertThat(warnings.texts()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void abort_storesNothing_asTransactionalDoes(Write write) {
        for (Consumer<Runnable> way :
                List.<Consumer<Runnable>>of(CallerEntitiesTest::transactional, CallerEntitiesTest::localWork)) {
            loadNewOrder();
            assertThat(catchThrowable(() -> way.accept(() -> {
                        write(write);
                        entities.flush();
                        throw new IllegalStateException("no paper");
                    })))
                    .hasStackTraceContaining("no paper");
            assertThat(storedAfterReceipt()).isEqualTo("new sent [web] [cup1, tea1]");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ownWritesThatRunAgain_changeTheCopyOnce(boolean wasChanged) {
        order.state = wasChanged ? "seen" : order.state;
        AtomicInteger runs = new AtomicInteger();

        localWork(() -> {
            order.line("tea").pieces += 5;
            order.add("pot");
            entities.merge(order);
            if (runs.incrementAndGet() < 3) {
                throw new CannotAcquireLockException("deadlock");
            }
        });

        assertThat(storedAfterReceipt()).isEqualTo((wasChanged ? "seen" : "new") + " sent [web] [cup1, pot1, tea6]");
    }

    @Test
    void changedCopy_doesNotOverwriteWhatSqlHasStored() {
        localWork(() -> {
            updateOrder("state = 'paid'");
            order.receipt = "printed";
        });

        assertThat(storedAfterFlush("state, receipt")).isEqualTo("paid printed");
        assertThat(warnings.texts()).isEmpty();
    }

    @Test
    void propertyThatChangedInTheRowToo_takesTheRowsValue_withAWarning() {
        localWork(() -> {
            updateOrder("receipt = 'due'");
            order.receipt = "printed";
        });

        assertThat(storedAfterFlush("receipt")).isEqualTo(order.receipt).isEqualTo("due");
        assertThat(warnings.texts()).singleElement().asString().contains("Order.receipt", "the row's value");
    }

    @Test
    void mirroredCounts_doNotOverwriteOtherWriters() {
        updateOrder("views = views + 10, grams = grams + 10");

        localWork(() -> {
            updateOrder("views = views + 1, grams = grams + 1");
            order.views++;
            order.parcel.grams++;
        });
        updateOrder("views = views + 100, grams = grams + 100");

        assertThat(List.of(order.views, order.parcel.grams)).containsOnly(11);
        assertThat(storedAfterFlush("views, grams")).isEqualTo("111 111");
    }

    @Test
    void mirroredCount_doesNotOverwriteAHiddenRowEither() {
        transactional(() -> {
            order.converted = new Order.Note();
            order.json = new Order.JsonNote();
        });

        localWork(() -> {
            updateOrder("views = views + 11, state = 'cancelled'");
            order.views++;
            order.receipt = "printed";
        });

        assertThat(storedAfterFlush("views, state, receipt, converted")).isEqualTo("11 cancelled printed fragile");
        assertThat(order.json).isNotNull();
    }

    @Test
    void changesOfOtherColumns_stayBesideAMirroredCount() {
        localWork(() -> {
            updateOrder("grams = grams + 11");
            order.parcel.grams++;
            order.parcel.label = "express";
            order.views++;
            order.courier = new Order.Courier();
            order.bill();
        });

        assertThat(storedAfterFlush("grams, label, views, courier_id > 0")).isEqualTo("11 express 1 TRUE");
        assertThat(storedAfterReceipt()).startsWith("new billed");
    }

    @Test
    void referenceThatChangedInTheRowToo_takesTheRowsValue() {
        Order.Courier first = new Order.Courier();
        Order.Courier second = new Order.Courier();
        transactional(() -> List.of(first, second).forEach(entities::persist));

        localWork(() -> {
            updateOrder("courier_id = " + first.id);
            order.courier = second;
        });

        assertThat(storedAfterFlush("courier_id")).isEqualTo(first.id.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void valuesThatTheColumnsHaveAdjusted_areNoChangeOfTheRow(boolean isUpdated) {
        Order.Payment payment = new Order.Payment();
        transactional(() -> entities.persist(payment));
        if (isUpdated) {
            request.refresh(payment);
            transactional(() -> payment.total = new BigDecimal("1.005"));
        }
        Order.Payment expected = new Order.Payment();
        expected.take();

        localWork(payment::take);

        assertThat(stored(payment)).isEqualTo(expected.values());
        assertThat(warnings.texts()).isEmpty();
    }

    @Test
    void smallChangesOfTheRow_stillWin_alsoOverANullThatWasRead() {
        JdbcTemplate database = new JdbcTemplate(pool);
        Order.Payment first = new Order.Payment();
        transactional(() -> entities.persist(first));
        database.update("UPDATE payment SET state = NULL");
        request.clear();
        Order.Payment payment = request.find(Order.Payment.class, first.id);
        database.update("UPDATE payment SET state = 'new', code = 'ab', total = total + 0.01,"
                + " due = DATEADD(SECOND, 1, due), sent = DATEADD(SECOND, -1, sent),"
                + " changed = DATEADD(MICROSECOND, 1, changed)");
        List<Object> row = stored(payment);

        localWork(payment::take);

        assertThat(stored(payment)).isEqualTo(row);
    }

    private List<Object> stored(Order.Payment payment) {
        transactional(() -> {});
        try (EntityManager other = factory.createEntityManager()) {
            return other.find(Order.Payment.class, payment.id).values();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void versionedCopy_thatMirrorsAnSqlUpdate_isReloaded(boolean raisesVersion) {
        Order.Line tea = order.line("tea");
        String add = "UPDATE line SET pieces = pieces + 5, version = version + ? WHERE id = ?";

        localWork(() -> {
            new JdbcTemplate(pool).update(add, raisesVersion ? 1 : 0, tea.id);
            tea.pieces += 5;
            tea.sku = "mate";
        });

        assertThat(storedAfterReceipt()).isEqualTo("new sent [web] [cup1, mate6]");
    }

    enum Lock {
        VERSION,
        ALL_COLUMNS,
        CHANGED_COLUMNS
    }

    @ParameterizedTest
    @EnumSource
    void optimisticLock_rejectsTheRestOfAChange_ifTheRowHasWonAPart(Lock lock) {
        changeAfterAnotherWriter(lock, 1);

        assertThat(catchThrowable(() -> storedAfterFlush("state"))).hasStackTraceContaining("OptimisticLock");
    }

    @ParameterizedTest
    @EnumSource
    void optimisticLock_failsNoFlush_ifTheRowHasWonTheWholeChange(Lock lock) {
        changeAfterAnotherWriter(lock, 0);

        assertThat(storedAfterFlush("state")).isEqualTo("new");
    }

    /** Lowers a count that another writer has raised, and changes a second field unless {@code rest} is 0. */
    private void changeAfterAnotherWriter(Lock lock, int rest) {
        Order.Line tea = order.line("tea");
        Order.Courier courier = new Order.Courier();
        Order.Shelf shelf = new Order.Shelf();
        transactional(() -> List.of(courier, shelf).forEach(entities::persist));
        new JdbcTemplate(pool)
                .batchUpdate(
                        "UPDATE line SET pieces = 5, version = version + 1",
                        "UPDATE courier SET tours = 5",
                        "UPDATE shelf SET available = 5");

        localWork(() -> {
            switch (lock) {
                case VERSION -> {
                    tea.pieces--;
                    tea.sku += "s".repeat(rest);
                }
                case ALL_COLUMNS -> {
                    courier.tours--;
                    courier.parcels += rest;
                }
                case CHANGED_COLUMNS -> {
                    shelf.available--;
                    shelf.reserved += rest;
                }
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copyWithAnOptimisticLock_stillConflictsWithWritersOfOtherColumns(boolean hasVersion) {
        Order.Courier courier = new Order.Courier();
        transactional(() -> entities.persist(courier));
        new JdbcTemplate(pool).update("UPDATE line SET sku = 'mug', version = version + 1 WHERE sku = 'cup'");
        new JdbcTemplate(pool).update("UPDATE courier SET tours = tours + 1");

        localWork(hasVersion ? () -> order.line("cup").pieces++ : () -> courier.parcels++);

        assertThat(catchThrowable(() -> storedAfterFlush("state"))).hasStackTraceContaining("OptimisticLock");
    }

    @Test
    void lazyOneToOne_thatOwnWritesSetWithoutReading_isRefreshed() {
        request.clear();
        order = find();
        assertThat(order.invoice).isNull();

        localWork(() -> find().bill());

        assertThat(order.invoice).isNotNull();
    }

    @Test
    void abort_discardsChangesOfLazyProperties_inACopyThatWasChangedBefore() {
        request.clear();
        order = find();
        order.state = "seen";

        assertThat(catchThrowable(() -> localWork(() -> {
                    order.views = 5;
                    order.bill();
                    throw new IllegalStateException("no paper");
                })))
                .hasStackTraceContaining("no paper");

        assertThat(storedAfterFlush("views")).isEqualTo("0");
        assertThat(storedAfterReceipt()).startsWith("seen sent");
    }

    @Test
    void referenceThatIsNotLoaded_staysAttached() {
        request.clear();
        Order reference = request.getReference(Order.class, order.id);

        localWork(this::pay);

        assertThat(reference).hasToString("paid none [web] [cup0, tea0]");
        assertThat(warnings.texts()).isEmpty();
    }

    @Test
    void changedCopy_staysAttached_ifSqlHidesItsRow() {
        localWork(() -> {
            updateOrder("state = 'cancelled'");
            order.state = "cancelled";
        });

        assertThat(request.contains(order)).isTrue();
        assertThat(order).hasToString("cancelled none [web] [cup0, tea0]");
    }

    @Test
    void ownWritesOnTheCoordinatorsThread_areNotUndoneEither() throws InterruptedException {
        Thread caller = Thread.currentThread();
        try (Coordkit kit = Coordkit.on(pool)
                .set("coordkit.tcc.own-writes-as-caller", "false")
                .open()) {
            kit.tcc()
                    .begin(UUID.randomUUID().toString())
                    .timeout(Duration.ofMinutes(1))
                    .run(tx -> "order", (connection, value) -> {
                        assertThat(Thread.currentThread()).isNotEqualTo(caller);
                        pay();
                        order.line("tea").pieces = 5;
                    })
                    .orElseThrow();
        }

        assertThat(storedAfterReceipt()).isEqualTo("paid sent [web] [cup1, tea6]");
    }

    @Test
    void changeAfterTheMerge_staysForTheRequestToSave() {
        localWork(() -> {
            order.add("pot");
            entities.merge(order);
            order.state = "paid";
        });

        assertThat(storedAfterReceipt()).isEqualTo("paid sent [web] [cup1, pot1, tea1]");
    }

    @Test
    void propertyThatOwnWritesStore_winsOverTheirChangeOfTheCopy() {
        localWork(() -> {
            order.state = "paying";
            pay();
        });

        assertThat(storedAfterReceipt()).startsWith("paid sent");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copyThatWasChangedBefore_andIsMerged_isStoredOnce(boolean isLoaded) {
        if (isLoaded) {
            order.line("tea").pieces = 5;
        } else {
            request.clear();
            order = find();
        }
        order.add("pot");

        localWork(() -> entities.merge(order));

        assertThat(storedAfterReceipt()).isEqualTo("new sent [web] [cup1, pot1, tea" + (isLoaded ? "6]" : "1]"));
        assertThat(warnings.texts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void abort_discardsOnlyWhatOwnWritesChanged(boolean isLoaded) {
        if (!isLoaded) {
            request.clear();
            order = find();
        }
        order.state = "seen";

        assertThat(catchThrowable(() -> localWork(() -> {
                    write(Write.MERGED_COPY);
                    throw new IllegalStateException("no paper");
                })))
                .hasStackTraceContaining("no paper");

        assertThat(storedAfterReceipt()).isEqualTo("seen sent [web] [cup1, tea1]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rowThatARestrictionNowHides_staysAttached_withTheWrittenState(boolean changesTags) {
        request.clear();
        order = find();
        Hibernate.initialize(order.tags);
        assertThat(order.invoice).isNull();

        localWork(() -> {
            find().state = "cancelled";
            if (changesTags) {
                find().tags.clear();
            }
        });

        assertThat(order).hasToString("cancelled none " + (changesTags ? "[]" : "[web]") + " [cup0, tea0]");
        transactional(() -> order.receipt = "sent");
        assertThat(new JdbcTemplate(pool)
                        .queryForObject(
                                "SELECT state || ' ' || receipt FROM orders WHERE id = ?", String.class, order.id))
                .isEqualTo("cancelled sent");
        assertThat(warnings.texts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void valueWithoutEquals_isChangedOnlyIfItsColumnWouldChange(boolean isJson) {
        transactional(() -> {
            order.converted = isJson ? null : new Order.Note();
            order.json = isJson ? new Order.JsonNote() : null;
        });

        localWork(this::pay);
        assertThat(storedAfterReceipt()).startsWith("paid sent");
        assertThat(warnings.texts()).isEmpty();

        Objects.requireNonNull(isJson ? order.json : order.converted).text = "unsaved";
        localWork(this::pay);
        assertThat(Objects.requireNonNull(isJson ? order.json : order.converted).text)
                .isEqualTo("unsaved");
    }

    @Test
    void oneToOneThatWasSavedBefore_isNoChange_andSurvivesAnAbortedRemoval() {
        transactional(order::bill);
        localWork(this::pay);

        assertThat(catchThrowable(() -> localWork(() -> {
                    order.invoice = null;
                    throw new IllegalStateException("no paper");
                })))
                .hasStackTraceContaining("no paper");

        assertThat(storedAfterReceipt()).startsWith("paid billed sent");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void collectionThatOwnWritesLeaveAlone_staysUsable(boolean isLoaded) {
        request.clear();
        Set<String> tags = find().tags;
        if (isLoaded) {
            Hibernate.initialize(tags);
        }

        localWork(this::pay);
        tags.add("gift");

        assertThat(storedAfterReceipt()).isEqualTo("paid sent [gift, web] [cup1, tea1]");
    }

    @Test
    void referenceThatOwnWritesLoad_isRefreshedToo() {
        request.clear();
        Order reference = request.getReference(Order.class, order.id);

        localWork(() -> {
            Hibernate.initialize(reference);
            pay();
        });

        assertThat(storedAfterReceipt()).startsWith("paid sent");
    }

    @Test
    void childThatWasChangedBefore_keepsItsChange_withOneWarning() {
        order.line("tea").pieces = 5;

        localWork(this::pay);
        localWork(this::pay);

        assertThat(storedAfterReceipt()).isEqualTo("paid sent [web] [cup1, tea6]");
        assertThat(warnings.texts()).singleElement().asString().contains("Order$Line", "unsaved changes");
    }

    @Test
    void childThatIsDeletedAlone_leavesTheCollectionOfItsParent() {
        Long tea = order.line("tea").id;

        localWork(() -> entities.remove(entities.getReference(Order.Line.class, tea)));

        assertThat(storedAfterReceipt()).isEqualTo("new sent [web] [cup1]");
    }

    @Test
    void copyThatOwnWritesOnlyRead_stillConflictsWithOtherWriters() {
        new JdbcTemplate(pool).update("UPDATE line SET version = version + 1");

        localWork(() -> find().line("tea").order.state = "paid");

        assertThat(catchThrowable(this::storedAfterReceipt)).hasStackTraceContaining("OptimisticLock");
    }

    @Test
    void proxy_showsTheWrites_andStaysTheSameObject() {
        request.clear();
        Order proxy = request.getReference(Order.class, order.id);
        Hibernate.initialize(proxy);

        localWork(this::pay);

        assertThat(request.find(Order.class, order.id)).isSameAs(proxy).hasToString("paid none [web] [cup0, tea0]");
        assertThat(storedAfterReceipt()).startsWith("paid sent");
    }

    @Test
    void transactionOfTheCaller_seesTheWrites_andCommitsChangesToItsCopies() {
        transactional(() -> {
            localWork(() -> {
                pay();
                order.line("tea").pieces = 5;
            });
            assertThat(Hibernate.isInitialized(order.lines)).isTrue();
            order.receipt = "printed";
        });

        assertThat(storedAfterReceipt()).isEqualTo("paid sent [web] [cup1, tea6]");
    }

    @Test
    void requestWithoutAConnection_hasNoneAfterTheRefresh() {
        var connection =
                request.unwrap(SessionImplementor.class).getJdbcCoordinator().getLogicalConnection();
        connection.manualDisconnect();

        localWork(this::pay);

        assertThat(order.state).isEqualTo("paid");
        assertThat(connection.isPhysicallyConnected()).isFalse();
    }

    @Test
    void exhaustedPool_detachesTheCopies_andKeepsTheOutcome() {
        request.unwrap(SessionImplementor.class)
                .getJdbcCoordinator()
                .getLogicalConnection()
                .manualDisconnect();
        List<Connection> held = new ArrayList<>();
        try {
            assertThat(catchThrowable(() -> {
                        while (true) {
                            held.add(pool.getConnection());
                        }
                    }))
                    .isInstanceOf(SQLException.class);
            localWork(() -> {
                pay();
                find().line("tea").pieces = 5;
            });
        } finally {
            held.forEach(JdbcUtils::closeConnection);
        }

        assertThat(request.contains(order)).isFalse();
        assertThat(warnings.texts()).singleElement().asString().contains("detached");
        assertThat(storedAfterReceipt()).isEqualTo("paid sent [web] [cup1, tea6]");
    }

    @Test
    void ownWritesPastTheirTimeLimit_detachTheCopy() {
        Outcome<String> outcome = run(Duration.ofSeconds(1), () -> {
            pay();
            entities.flush();
            new CompletableFuture<>()
                    .completeOnTimeout("late", 3, TimeUnit.SECONDS)
                    .join();
        });

        assertThat(outcome).isNotInstanceOf(Outcome.Committed.class);
        assertThat(request.contains(order)).isFalse();
    }
}
