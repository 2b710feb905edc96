package io.coordkit.compatibility;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jdbi.v3.core.Jdbi;

/** The database of a service for the tests of {@code Coordkit.on}, with steps that note their effects in a table. */
final class Bookshop implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(1);
    static final ParticipantType<String, String> STOCK = ParticipantType.of("stock", Codec.text(), Codec.text());
    static final ParticipantType<String, String> PACKER = ParticipantType.of("packer", Codec.text(), Codec.text());

    final HikariDataSource pool = new HikariDataSource();

    Bookshop(Database kind) {
        pool.setJdbcUrl(kind.createUrl());
        pool.setMaximumPoolSize(6);
        pool.setMinimumIdle(0);
        Jdbi.create(pool).useHandle(db -> db.execute("CREATE TABLE effect (what VARCHAR(100))"));
    }

    /** The try refuses the request {@code none}. The confirm first runs the given code. */
    static TccSteps<String, String> stock(TccSteps.End<String, String> beforeConfirm) {
        return TccSteps.of(
                (step, book) -> {
                    if (book.equals("none")) {
                        throw new RefusedException("sold out");
                    }
                    return note(step.connection(), "reserved " + book);
                },
                (step, book, reserved) -> {
                    beforeConfirm.run(step, book, reserved);
                    note(step.connection(), "sold " + book);
                },
                (step, book, reserved) -> note(step.connection(), "returned " + book));
    }

    static TccSteps<String, String> stock() {
        return stock((step, book, reserved) -> {});
    }

    static ParticipantSteps<String, String> packer() {
        return GuardedSagaParticipant.steps(
                (step, book) -> note(step.connection(), "packed " + book),
                (step, book, packed) -> note(step.connection(), "unpacked " + book));
    }

    static String note(Connection connection, String what) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO effect VALUES (?)")) {
            insert.setString(1, what);
            insert.executeUpdate();
        }
        return what;
    }

    /** Opens a kit on a thread of this group, so that the kit's threads belong to it too. */
    static Coordkit openIn(ThreadGroup group, CoordkitSetup setup) throws InterruptedException {
        CompletableFuture<Coordkit> opened = new CompletableFuture<>();
        Thread opener = new Thread(group, () -> {
            var unused = opened.completeAsync(setup::open, Runnable::run);
        });
        opener.setDaemon(false);
        opener.start();
        opener.join();
        return opened.join();
    }

    List<String> effects() {
        return strings("SELECT what FROM effect");
    }

    /** Only for H2. */
    List<String> tablesOfCoordkit() {
        return strings("SELECT table_name FROM information_schema.tables WHERE table_schema = 'PUBLIC'").stream()
                .map(table -> table.toLowerCase(Locale.ROOT))
                .filter(table -> !table.equals("effect"))
                .toList();
    }

    private List<String> strings(String query) {
        return Jdbi.create(pool)
                .withHandle(db -> db.select(query).mapTo(String.class).list());
    }

    @Override
    public void close() {
        pool.close();
    }
}
