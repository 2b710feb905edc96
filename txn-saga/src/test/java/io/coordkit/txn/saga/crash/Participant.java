package io.coordkit.txn.saga.crash;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServer;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.saga.GuardedSagaParticipantBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;

/** The service that has the remote steps. */
final class Participant implements AutoCloseable {
    static final HttpAccess ACCESS = HttpAccess.secret("the-same-secret-on-both-sides");
    private static final int THREADS = 40;

    final Points points;
    private final HikariDataSource pool;
    private final WatchedCalls calls;
    private final TxnServer server;

    /** @param arguments the folder of the points, the URL of the database, and the port */
    Participant(String... arguments) throws IOException {
        points = new Points("participant", Path.of(arguments[0]));
        pool = WatchedCommits.pool(arguments[1], THREADS + 2, points);
        GuardedSagaParticipantBuilder bank = GuardedSagaParticipant.on(
                        pool,
                        Transfer.BANK,
                        (step, amount) -> Books.book(
                                step.connection(), step.sagaId(), step.call().step(), amount),
                        (step, amount, booked) -> Books.undo(
                                step.connection(), step.sagaId(), step.call().step(), booked))
                .threads(THREADS);
        calls = new WatchedCalls(Patiently.open(bank::open), points);
        server = TxnServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[2])),
                TxnHandler.of(ACCESS).withSagaParticipants(Map.of("bank", calls)));
    }

    /** Runs until the process is killed, or its parent has ended. */
    public static void main(String[] arguments) throws IOException {
        try (Participant participant = new Participant(arguments)) {
            System.in.readAllBytes();
            participant.points.release();
        }
    }

    @Override
    public void close() {
        points.release();
        server.close();
        calls.close();
        pool.close();
    }
}
