package io.coordkit.compatibility;

import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;

/**
 * A shop whose process dies with unfinished transactions. The released version starts them, and the current version
 * completes them. Uses only methods that both versions have.
 *
 * <p>One of ten pieces is sold. Three more belong to transactions that are committed, aborted and undecided. The
 * participant does not know these decisions yet.
 */
final class Shop {
    static final int PIECES = 10;
    static final int SOLD = 2;
    static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    static final String PIECE = "a piece";
    static final String TAG = "order";
    static final Duration WINDOW = Duration.ofSeconds(1);
    /** The last ID that the released version has issued. */
    static final long LAST_ID = 3_000;

    private static final String LOG_NAME = "orders";

    private Shop() {}

    /**
     * Leaves transactions, IDs and a worker ID behind. Closes nothing, because the process is killed afterwards.
     */
    static void leaveUnfinished(TxnLog log, DataSource stock) throws Exception {
        fill(stock);
        for (long last = 0; last < LAST_ID; ) {
            last = SqlRangeAllocator.using(stock).allocate(TAG, 0).to() - 1;
        }
        SqlWorkerLeases.using(stock).acquire(TAG, 1, WINDOW);

        GuardedParticipant guarded = GuardedParticipant.on(stock, STOCK, pieces())
                .reservationTtl(Duration.ofMinutes(1))
                .asks(LOG_NAME, inquiry -> new CompletableFuture<>())
                .open();
        BranchEndpoint unreachableAfterTry =
                call -> call.operation() == Operation.TRY || call.gid().equals("finished")
                        ? guarded.call(call)
                        : CompletableFuture.failedFuture(new IllegalStateException("the network is down"));
        CountDownLatch tried = new CountDownLatch(1);
        BranchEndpoint customer = call -> {
            if (call.gid().equals("undecided")) {
                tried.countDown();
                return new CompletableFuture<>();
            }
            return CompletableFuture.completedFuture(new RefusedException("The customer has left").toReply());
        };
        Tcc tcc = TccCoordinator.builder()
                .log(log)
                .home(LOG_NAME)
                .name("released")
                .callTimeout(Duration.ofMinutes(5))
                .participant("stock", unreachableAfterTry)
                .participant("customer", customer)
                .open();
        run(tcc, "finished", "stock");
        run(tcc, "committed", "stock");
        run(tcc, "aborted", "stock", "customer");
        Thread undecided = new Thread(() -> run(tcc, "undecided", "stock", "customer"), "undecided");
        undecided.setDaemon(true);
        undecided.start();
        tried.await();
        while (number(stock, "reserved") < 3) {
            Thread.sleep(10);
        }
        while (log.unfinished(10).size() != 2) {
            Thread.sleep(10);
        }
    }

    static void fill(DataSource stock) throws SQLException {
        Database.execute(
                stock, "CREATE TABLE stock (available INT NOT NULL, reserved INT NOT NULL, sold INT NOT NULL)");
        Database.execute(stock, "INSERT INTO stock VALUES (" + PIECES + ", 0, 0)");
    }

    private static void run(Tcc tcc, String gid, String... participants) {
        try {
            tcc.begin(gid).timeout(Duration.ofMinutes(5)).run(tx -> {
                for (String participant : participants) {
                    tx.enlist(ParticipantType.of(participant, Codec.text()), PIECE);
                }
                return gid;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Completes the transactions. Returns the state of the pieces when no piece is reserved any more. */
    static String finish(TxnLog log, DataSource stock) throws Exception {
        CompletableFuture<Tcc> coordinator = new CompletableFuture<>();
        try (GuardedParticipant guarded = GuardedParticipant.on(stock, STOCK, pieces())
                        .reservationTtl(Duration.ofSeconds(1))
                        .asks(
                                LOG_NAME,
                                inquiry -> coordinator.thenCompose(
                                        tcc -> tcc.inquiries().ask(inquiry)))
                        .open();
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .home(LOG_NAME)
                        .name("today")
                        .participant("stock", guarded)
                        .participant("customer", call -> CompletableFuture.completedFuture(new BranchReply.Done()))
                        .open()) {
            coordinator.complete(tcc);
            long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
            while (System.nanoTime() < end
                    && !(number(stock, "reserved") == 0 && log.unfinished(10).isEmpty())) {
                Thread.sleep(10);
            }
            return "available " + number(stock, "available") + ", reserved " + number(stock, "reserved") + ", sold "
                    + number(stock, "sold") + ", unfinished " + log.unfinished(10);
        }
    }

    static TccSteps<String, Void> pieces() {
        return TccSteps.of(
                (step, piece) -> {
                    step.handle().execute("UPDATE stock SET available = available - 1, reserved = reserved + 1");
                    return null;
                },
                (step, piece, none) ->
                        step.handle().execute("UPDATE stock SET reserved = reserved - 1, sold = sold + 1"),
                (step, piece, none) ->
                        step.handle().execute("UPDATE stock SET reserved = reserved - 1, available = available + 1"));
    }

    static int number(DataSource database, String column) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT " + column + " FROM stock")) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
