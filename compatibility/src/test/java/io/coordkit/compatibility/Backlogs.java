package io.coordkit.compatibility;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Destination;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServer;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/**
 * An application with each kind of {@link Backlog}. As a process, it reads lines of the form {@code COMMAND ARGUMENT},
 * and writes each answer to a file with the name of the command. It exits at the first failure.
 */
final class Backlogs {
    enum Command {
        LEAVE,
        /** Serves the participants and the receiver over HTTP, and answers with the URL. */
        SERVE,
        /** The argument is the URL of the other process. */
        SHARE,
        FINISH
    }

    private final List<Backlog> all;
    private final TxnHandler handler;

    Backlogs(DataSource database, Stalls stalls) {
        SagaBacklog sagas = new SagaBacklog(database, stalls);
        MessageBacklog messages = new MessageBacklog(database, stalls);
        BranchBacklog branches = new BranchBacklog(database, stalls);
        this.all = List.of(sagas, messages, branches);
        this.handler = TxnHandler.participants(branches.participants(), HttpAccess.open())
                .withSagaParticipants(Map.of("payments", sagas.participant()))
                .withDestinations(Map.<String, Destination>of("mail", messages::receive));
    }

    /** The arguments are the directory for the answers, a JDBC URL, and a constant of {@link Stalls}. */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[1]);
        pool.setMaximumPoolSize(6);
        Backlogs process = new Backlogs(pool, Stalls.valueOf(arguments[2]));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", 2);
            LockCommands.write(Path.of(arguments[0], words[0]), process.run(Command.valueOf(words[0]), words[1]));
        }
        System.exit(0);
    }

    void leave() throws Exception {
        for (Backlog backlog : all) {
            backlog.leave();
        }
    }

    private String run(Command command, String argument) throws Exception {
        switch (command) {
            case LEAVE -> leave();
            case SERVE -> {
                InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
                return "http://localhost:" + TxnServer.start(address, handler).port();
            }
            case SHARE -> {
                for (Backlog backlog : all) {
                    backlog.share(URI.create(argument));
                }
            }
            case FINISH -> {
                for (Backlog backlog : all) {
                    backlog.finish();
                }
            }
        }
        return "done";
    }
}
