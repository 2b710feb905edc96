package io.coordkit.txn.twophase.processes;

import io.coordkit.testkit.txn.SharedHalt;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.FragileProcess;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A process with participants that have an H2 database of their own. It halts at a chosen point of each. */
final class H2HaltingParticipant {
    private static final int ARGUMENTS = 4;

    private H2HaltingParticipant() {}

    /**
     * Arguments for each participant: its directory; the point, and whether to halt after it; the calls, separated by
     * commas. Writes the answered calls to the file {@code answered}.
     */
    public static void main(String[] args) throws InterruptedException {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        SharedHalt.run(args, ARGUMENTS, H2HaltingParticipant::play);
    }

    private static void play(List<String> arguments, Runnable death) throws IOException {
        Path home = Path.of(arguments.get(0));
        Point fatal = new Point(arguments.get(1), Boolean.parseBoolean(arguments.get(2)), Victim.PROCESS);
        FragileProcess process = new FragileProcess(fatal, 1, death);
        XaParticipant<String> participant = open(home, process);
        for (String operation : arguments.get(3).split(",", -1)) {
            ask(participant, Operation.valueOf(operation), 1);
            if (process.isDead()) {
                return;
            }
            Files.writeString(
                    home.resolve("answered"), operation, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        participant.close();
    }

    static XaParticipant<String> open(Path directory, FragileProcess process) {
        return XaParticipant.<String>on(
                        XaDatabase.of("left", process.around(H2HaltingProcess.database(directory, "left"), () -> {})),
                        (handle, call, payload) -> handle.execute("INSERT INTO item VALUES (?)", payload),
                        bytes -> new String(bytes, StandardCharsets.UTF_8))
                .asks("home", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                .askEvery(Duration.ofMillis(100))
                .endsAlone(Duration.ofHours(1))
                .open();
    }

    static Object ask(BranchEndpoint participant, Operation operation, int attempt) {
        BranchCall call = new BranchCall(
                H2HaltingProcess.GID,
                "1",
                "left",
                operation,
                attempt,
                new TxnOrigin("home", "first/1", 1, Instant.now().plusSeconds(3600)),
                Payload.of("item".getBytes(StandardCharsets.UTF_8)),
                "");
        return participant.call(call).toCompletableFuture().join();
    }
}
