package io.coordkit.txn.tcc.external;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator and two participants in a process that the test kills. The payment service is in the test's process.
 * Each request to it is a line of output, and each answer a line of input.
 */
final class OutsideProcess implements OutsideSteps<String, String> {
    static final String REQUEST = "request ";
    private static final Duration LONG = Duration.ofMinutes(10);

    private final Map<String, CompletableFuture<String>> answers = new ConcurrentHashMap<>();

    private OutsideProcess() {}

    static ParticipantType<String, String> type(boolean remembersCancels) {
        return ParticipantType.of("payments-" + remembersCancels, Codec.text(), Codec.text());
    }

    static String url(Path directory) {
        return "jdbc:h2:" + directory.resolve("payments") + ";WRITE_DELAY=0";
    }

    static GuardedParticipantBuilder<String> participant(
            DataSource database, boolean remembersCancels, OutsideSteps<String, String> steps) {
        return GuardedParticipant.outside(
                        database,
                        type(remembersCancels),
                        steps,
                        PaymentSteps.guarantee(remembersCancels, Duration.ofDays(1)))
                .reservationTtl(Duration.ofSeconds(1));
    }

    /** The arguments are the directory and the gids. A gid begins with {@code true} or {@code false}, for the guarantee */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        DataSource database = OutsideDatabase.open(url(directory), 4);
        OutsideProcess steps = new OutsideProcess();
        TccCoordinator.Builder builder = TccCoordinator.builder()
                .log(FileTxnLog.open(directory.resolve("log")))
                .callTimeout(LONG);
        for (boolean kind : new boolean[] {true, false}) {
            builder.participant(
                    type(kind).name(),
                    participant(database, kind, steps).asksNobody().open());
        }
        Tcc tcc = builder.open();
        for (int i = 1; i < args.length; i++) {
            String gid = args[i];
            new Thread(new FutureTask<>(() -> tcc.begin(gid).timeout(LONG).run(tx -> {
                        String id = tx.call(type(gid.startsWith("true")), "order");
                        if (gid.contains(Operation.CANCEL.name())) {
                            throw new IllegalStateException("out of stock");
                        }
                        return id;
                    })))
                    .start();
        }
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] parts = line.split(" ", 2);
            steps.answer(parts[0]).complete(parts[1]);
        }
        Runtime.getRuntime().halt(1); // the test has ended
    }

    private CompletableFuture<String> answer(String key) {
        return answers.computeIfAbsent(key, any -> new CompletableFuture<>());
    }

    private String send(Operation operation, OutsideCall call, @Nullable String data) {
        System.out.println(REQUEST + String.join(" ", call.gid(), operation.name(), call.key(), call.tryKey(), data));
        return answer(call.key()).join();
    }

    @Override
    public String onTry(OutsideCall call, String order) {
        return send(Operation.TRY, call, order);
    }

    @Override
    public void onConfirm(OutsideCall call, String order, @Nullable String id) {
        send(Operation.CONFIRM, call, id);
    }

    @Override
    public void onCancel(OutsideCall call, String order, @Nullable String id) {
        send(Operation.CANCEL, call, id);
    }
}
