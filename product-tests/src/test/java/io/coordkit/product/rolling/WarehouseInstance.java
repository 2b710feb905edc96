package io.coordkit.product.rolling;

import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static io.coordkit.product.fixtures.Bookshop.note;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Database;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * One instance of a warehouse. Its Coordkit instance listens for TCC and sagas. Its participant of two-phase commit has
 * a server of the application, on a second port.
 */
final class WarehouseInstance implements AutoCloseable {
    static final ParticipantType<String, Void> LEDGER = ParticipantType.of("ledger", Codec.text());

    final Ports ports;

    /** The most attempts that a try has needed to get here. */
    final AtomicInteger mostAttempts = new AtomicInteger();

    private final Lifetime lifetime = new Lifetime();
    private final BiConsumer<WarehouseInstance, String> inStep;

    record Ports(int kit, int ledger) {}

    /** @param inStep runs in each try and action after its write, and gets the book */
    WarehouseInstance(Ports ports, BiConsumer<WarehouseInstance, String> inStep) {
        this.ports = ports;
        this.inStep = inStep;
    }

    WarehouseInstance start(Transport transport, String database, Coordkit shop) throws IOException {
        HikariDataSource pool = lifetime.owns(new HikariDataSource());
        pool.setJdbcUrl(database);
        pool.setMinimumIdle(0);
        XaParticipant<String> ledger = lifetime.owns(XaParticipant.on(
                        XaDatabase.of("ledger", Database.xa(database)),
                        LEDGER,
                        (step, book) -> work(step.handle().getConnection(), "booked", book))
                .asks("shop", inquiry -> inquiries(shop).ask(inquiry))
                .open());
        lifetime.owns(transport.serve(ports.ledger(), LEDGER.name(), ledger));
        TccSteps<String, String> stock = TccSteps.of(
                (step, book) -> {
                    mostAttempts.accumulateAndGet(step.call().attempt(), Math::max);
                    return work(step.connection(), "reserved", book);
                },
                (step, book, reserved) -> note(step.connection(), "sold " + book),
                (step, book, reserved) -> note(step.connection(), "returned " + book));
        lifetime.owns(Coordkit.on(pool)
                .name("warehouse")
                .serve(STOCK, stock)
                .serve(
                        PACKER,
                        GuardedSagaParticipant.<String, String>steps(
                                (step, book) -> work(step.connection(), "packed", book),
                                (step, book, packed) -> note(step.connection(), "unpacked " + book)))
                .asks("shop", transport.url(shop.port()), transport.access())
                .listen(Transport.address(ports.kit()), transport.access())
                .open());
        return this;
    }

    private static InquiryEndpoint inquiries(Coordkit shop) {
        return shop.twoPhase().inquiries();
    }

    private String work(Connection connection, String verb, String book) throws SQLException {
        note(connection, verb + " " + book);
        inStep.accept(this, book);
        return book;
    }

    @Override
    public void close() {
        lifetime.close();
    }
}
