package io.coordkit.tenants;

import static io.coordkit.tenants.TenantsExample.TENANT;

import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.spring.Libraries;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.tenants.TenantDatabase.Guest;
import io.coordkit.tenants.TenantDatabase.Separation;
import io.coordkit.tenants.TenantsExample.TenantDataSource;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Transactional;

/** An application with Hibernate, in which each kind of step writes a booking. Only the hook sets the tenant. */
@EnableAutoConfiguration
@Import({TenantsExample.class, Hotel.Rooms.class, Hotel.Bookings.class})
class Hotel {
    static final ParticipantType<Guest, Void> ROOMS = ParticipantType.of("rooms", Guest.CODEC);
    static final ParticipantType<Guest, Void> CARD = ParticipantType.of("card", Guest.CODEC);
    private static final ParticipantType<Guest, Void> WALLET = ParticipantType.of("wallet", Guest.CODEC);
    private static final KeyGuarantee KEYS = KeyGuarantee.repeatsAnswers(Duration.ofDays(1));

    static ConfigurableApplicationContext start(TenantDatabase database) {
        return new SpringApplicationBuilder(Hotel.class)
                .web(WebApplicationType.NONE)
                .initializers(context -> context.getBeanFactory().registerSingleton("tenantDatabase", database))
                .properties(
                        Libraries.only(Libraries.JPA),
                        "coordkit.tcc.log=app:database",
                        "coordkit.tcc.lease=2s",
                        "coordkit.outbox.database=app:database",
                        "coordkit.sagas.database=app:database",
                        "coordkit.sagas.participants.wallet=app:wallet")
                .run();
    }

    @Entity(name = "booking")
    static class PlainBooking {
        @Id
        String id = "";
    }

    @Entity(name = "booking")
    static class OwnedBooking {
        @Id
        String id = "";

        @TenantId
        @Nullable
        String tenant;
    }

    static class Bookings {
        private final Set<String> failing = ConcurrentHashMap.newKeySet();
        private final EntityManager entities;
        private final TenantDatabase database;

        Bookings(EntityManager entities, TenantDatabase database) {
            this.entities = entities;
            this.database = database;
        }

        void letFail(String... steps) {
            failing.addAll(List.of(steps));
        }

        @Transactional
        void add(Guest guest, String step) {
            if (failing.contains(step)) {
                throw new IllegalStateException("This process cannot " + step);
            }
            List<String> visible =
                    entities.createQuery("SELECT id FROM booking", String.class).getResultList();
            boolean seesOthers = visible.stream().anyMatch(id -> !id.startsWith(guest.tenant()));
            String id = guest.tenant() + " " + step + (seesOthers ? ", which has seen other tenants" : "");
            OwnedBooking owned = new OwnedBooking();
            owned.id = id;
            PlainBooking plain = new PlainBooking();
            plain.id = id;
            entities.persist(database.separation == Separation.COLUMN ? owned : plain);
        }
    }

    @Participant(name = "rooms")
    static class Rooms {
        private final Bookings bookings;

        Rooms(Bookings bookings) {
            this.bookings = bookings;
        }

        @OnTry
        void reserve(Guest guest, BranchCall call) {
            bookings.add(guest, call.gid().split("-", -1)[0]);
        }

        @OnConfirm
        void confirm(Guest guest) {
            bookings.add(guest, "confirm");
        }

        @OnCancel
        void cancel(Guest guest) {
            bookings.add(guest, "cancel");
        }
    }

    @Bean
    ParticipantType<Guest, Void> roomsType() {
        return ROOMS;
    }

    @Bean
    ParticipantType<Guest, Void> cardType() {
        return CARD;
    }

    @Bean
    ParticipantSteps<Guest, Void> card(Bookings bookings) {
        return new OutsideSteps<Guest, Void>() {
            @Override
            public @Nullable Void onTry(OutsideCall call, Guest guest) {
                bookings.add(guest, "authorize");
                return null;
            }

            @Override
            public void onConfirm(OutsideCall call, Guest guest, @Nullable Void none) {
                bookings.add(guest, "capture");
            }

            @Override
            public void onCancel(OutsideCall call, Guest guest, @Nullable Void none) {
                bookings.add(guest, "void");
            }
        }.withGuarantee(KEYS);
    }

    @Bean
    GuardedSagaParticipant wallet(DataSource source, Bookings bookings) {
        return GuardedSagaParticipant.on(
                        source,
                        WALLET,
                        (step, guest) -> {
                            bookings.add(guest, "pay");
                            return null;
                        },
                        (step, guest, none) -> bookings.add(guest, "refund"))
                .open();
    }

    @Bean
    Saga<Guest> trip(Bookings bookings, Outbox outbox) {
        return Saga.named("trip", 1, Guest.CODEC)
                .step(SagaStep.<Guest>local(
                        "pack",
                        (step, guest) -> {
                            bookings.add(guest, "pack");
                            TenantsExample.sendMail(outbox, guest.tenant());
                        },
                        (step, guest) -> bookings.add(guest, "unpack")))
                .step(SagaStep.remote("pay", WALLET, (step, guest) -> new Guest(TENANT.get())))
                .step(SagaStep.<Guest>outside(
                        "call",
                        KEYS,
                        (step, guest) -> bookings.add(guest, "call"),
                        (step, guest) -> bookings.add(guest, "recall")))
                .pivot(SagaStep.<Guest>local("fly", (step, guest) -> {
                    throw new RefusedException("no seat");
                }));
    }

    @Bean
    Destination mail(Inbox inbox, Bookings bookings) {
        return message -> {
            Guest guest = message.read(Guest.CODEC);
            inbox.once(message.id(), connection -> bookings.add(guest, "mail"));
        };
    }

    /** The pool outlives the application. */
    @Bean(destroyMethod = "")
    DataSource dataSource(TenantDatabase database) {
        return database.separation == Separation.ROW_SECURITY
                ? new TenantDataSource(database.pool, "app.tenant")
                : database.pool;
    }

    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source, TenantDatabase database) {
        var factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(source);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        Class<?> entity = database.separation == Separation.COLUMN ? OwnedBooking.class : PlainBooking.class;
        factory.setManagedTypes(PersistenceManagedTypes.of(entity.getName()));
        if (database.separation != Separation.ROW_SECURITY) {
            factory.getJpaPropertyMap().put("hibernate.tenant_identifier_resolver", new Resolver());
        }
        if (database.separation == Separation.SCHEMAS) {
            factory.getJpaPropertyMap()
                    .put("hibernate.multi_tenant_connection_provider", new SchemaConnections(source));
        }
        return factory;
    }

    private static final class Resolver implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return TENANT.get();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return true;
        }
    }

    private static final class SchemaConnections
            extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String> {
        private static final long serialVersionUID = 1L;

        private final transient DataSource pool;

        SchemaConnections(DataSource pool) {
            this.pool = pool;
        }

        @Override
        protected DataSource selectAnyDataSource() {
            return pool;
        }

        @Override
        protected DataSource selectDataSource(String tenant) {
            return new TenantDataSource(pool, "search_path");
        }

        @Override
        public void releaseConnection(String tenant, Connection connection) throws SQLException {
            try (connection) {
                connection.setSchema("public");
            }
        }
    }
}
