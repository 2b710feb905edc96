package io.coordkit.compatibility;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.config.Settings;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcEndpointProvider;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A process that is a participant or a coordinator, as its standard input says. It calls only methods that release 2
 * has. Each line is {@code FILE COMMAND ARGUMENT}, and the answer goes to that file.
 */
final class ShopCommands {
    static final Duration MAX_WAIT = Duration.ofMinutes(2);
    static final String PIECE = "a piece";

    enum Command {
        /** Serves the participant "stock" on the database with this URL, and answers with the port. */
        SERVE,
        /** Buys a piece from the participant on this port, and answers with the outcome. */
        BUY
    }

    private ShopCommands() {}

    /** The argument is the directory for the answers. Nothing is closed, because the process is killed. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", 3);
            String answer;
            try {
                answer = switch (Command.valueOf(words[1])) {
                    case SERVE -> serveOn(words[2]);
                    case BUY -> buy(Integer.parseInt(words[2]));
                };
            } catch (RuntimeException e) {
                answer = e.toString();
            }
            LockCommands.write(Path.of(arguments[0], words[0]), answer);
        }
        System.exit(0);
    }

    private static String serveOn(String url) throws IOException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1); // so the same connection works before and after a change of the table
        GuardedParticipant stock = GuardedParticipant.on(pool, Shop.pieces(), bytes -> bytes)
                .name("stock")
                .threads(1)
                .asksNobody()
                .open();
        return Integer.toString(serve(stock).getPort());
    }

    private static String buy(int port) throws InterruptedException {
        return coordinator(connect(port))
                .begin("bought")
                .timeout(MAX_WAIT)
                .run(tx -> tx.enlist("stock", PIECE.getBytes(StandardCharsets.UTF_8)))
                .toString();
    }

    static Server serve(BranchEndpoint stock) throws IOException {
        return Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(GrpcParticipants.service(Map.of("stock", stock), Access.open()))
                .build()
                .start();
    }

    static BranchEndpoint connect(int port) {
        return new GrpcEndpointProvider().open(URI.create("grpc://127.0.0.1:" + port), Settings.NONE, MAX_WAIT);
    }

    static Tcc coordinator(BranchEndpoint stock) {
        return TccCoordinator.builder()
                .log(SqlTxnLog.using(Database.H2.create()))
                .participant("stock", stock)
                .callTimeout(MAX_WAIT)
                .open();
    }
}
