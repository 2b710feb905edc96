package io.coordkit.txn.tcc.external;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real process with a coordinator and its participants gets kill -9. At that moment, it has a payment at each
 * external call: one whose request is still under way, and one whose answer is. The requests arrive after the recovery.
 */
@Tag("extended")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutsideKillTest {
    private final PaymentService remembering = new PaymentService(true);
    private final PaymentService repeating = new PaymentService(false);
    private final List<Request> late = new ArrayList<>();

    private record Request(String gid, Operation operation, String key, String tryKey, String data) {}

    @Test
    void afterKill9_nobodyPaysTwice_andNothingStaysOpen(@TempDir Path directory) throws Exception {
        List<String> gids = new ArrayList<>();
        for (String kind : List.of("true", "false")) {
            for (Operation operation : List.of(Operation.TRY, Operation.CONFIRM, Operation.CANCEL)) {
                gids.add(kind + "-" + operation + "-request");
                gids.add(kind + "-" + operation + "-answer");
            }
        }
        runUntilAllWait(directory, gids);
        assertThat(List.of(remembering, repeating)).allSatisfy(service -> {
            assertThat(service.openAuthorisations()).isEqualTo(3);
            assertThat(service.payments()).isOne();
        });

        recover(directory);
        for (Request request : late) {
            try {
                deliver(request);
            } catch (RefusedException e) {
                assertThat(request.gid()).isEqualTo("true-TRY-request");
            }
        }

        assertThat(List.of(remembering, repeating)).allSatisfy(service -> {
            assertThat(service.openAuthorisations()).isZero();
            assertThat(service.payments()).as("one for each commit").isEqualTo(2);
        });
    }

    private void runUntilAllWait(Path directory, List<String> gids) throws Exception {
        List<String> arguments = new ArrayList<>(gids);
        arguments.add(0, directory.toString());
        Set<String> running = new HashSet<>(gids);
        try (ChildJvm child = ChildJvm.startPiped(OutsideProcess.class, arguments.toArray(String[]::new))) {
            BufferedReader output = new BufferedReader(new InputStreamReader(child.output(), StandardCharsets.UTF_8));
            while (!running.isEmpty()) {
                String line = output.readLine();
                assertThat(line).as("the output of the process").isNotNull();
                if (!line.startsWith(OutsideProcess.REQUEST)) {
                    continue;
                }
                String[] parts = line.split(" ", -1);
                Request request = new Request(parts[1], Operation.valueOf(parts[2]), parts[3], parts[4], parts[5]);
                if (!request.gid().contains(request.operation().name())) {
                    child.tell(request.key() + " " + deliver(request));
                    continue;
                }
                running.remove(request.gid());
                if (request.gid().endsWith("request")) {
                    late.add(request);
                } else {
                    deliver(request);
                }
            }
            child.kill9();
        }
    }

    private String deliver(Request request) throws Exception {
        PaymentService service = request.gid().startsWith("true") ? remembering : repeating;
        switch (request.operation()) {
            case CONFIRM -> service.capture(request.key(), request.data());
            case CANCEL -> service.cancel(request.key(), request.tryKey(), request.data());
            default -> {
                return service.authorise(request.key(), request.data());
            }
        }
        return "done";
    }

    private void recover(Path directory) {
        try (HikariDataSource database = OutsideDatabase.open(OutsideProcess.url(directory), 4);
                TxnLog log = FileTxnLog.open(directory.resolve("log"));
                InquiryEndpoint inquiries = LogInquiries.on(log);
                GuardedParticipant one = open(database, remembering, inquiries);
                GuardedParticipant other = open(database, repeating, inquiries);
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .participant(OutsideProcess.type(true).name(), one)
                        .participant(OutsideProcess.type(false).name(), other)
                        .open()) {
            Patiently.await(
                    "all transactions have ended",
                    Duration.ofMinutes(2),
                    () -> log.unfinished(1).isEmpty()
                            && one.reservations(1).isEmpty()
                            && other.reservations(1).isEmpty());
            assertThat(tcc.admin().needingAttention(1)).isEmpty();
        }
    }

    private static GuardedParticipant open(HikariDataSource database, PaymentService service, InquiryEndpoint log) {
        return OutsideProcess.participant(database, service.remembersCancels(), new PaymentSteps(service))
                .asks("default", log)
                .open();
    }
}
