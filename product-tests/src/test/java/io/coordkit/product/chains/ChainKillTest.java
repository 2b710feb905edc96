package io.coordkit.product.chains;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills each process of a chain while one order stands at each of its steps. The ledgers then balance by themselves. */
@Tag("slow")
@Tag("extended")
class ChainKillTest {
    private final Chain chain = Chain.over("grpc");
    private final List<Bookshop> ledgers =
            Stream.generate(() -> new Bookshop(Database.MARIADB)).limit(3).toList();
    private final Map<Integer, ChildJvm> processes = new HashMap<>();

    @TempDir
    private Path directory = Path.of("unset");

    @AfterEach
    void close() {
        processes.values().forEach(ChildJvm::close);
        ledgers.forEach(Bookshop::close);
    }

    private Path output(int service, boolean stops) {
        return directory.resolve(service + "-" + stops);
    }

    private void start(int service, boolean stops) {
        String[] arguments = Stream.concat(
                        Stream.of(service, stops, ledgers.get(service).pool.getJdbcUrl()), chain.ports().stream())
                .map(String::valueOf)
                .toArray(String[]::new);
        processes.put(
                service,
                ChildJvm.startOn(
                        System.getProperty("java.class.path"), ChainProcess.class, output(service, stops), arguments));
    }

    private void awaitLines(int service, boolean stops, List<String> lines) {
        Patiently.await("service " + service + " prints " + lines, () -> {
            try {
                return Files.readAllLines(output(service, stops)).containsAll(lines);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void theLedgersBalance_afterAKillAtEachStep() {
        IntStream.range(0, 3).forEach(service -> start(service, true));
        IntStream.range(0, 3).forEach(service -> awaitLines(service, true, List.of("open")));

        for (int victim = 0; victim < 3; victim++) {
            String prefix = victim + ".";
            List<String> gids = ChainProcess.STEPS.get(victim).stream()
                    .flatMap(step -> Stream.of(prefix + step + ".CONFIRM", prefix + step + ".CANCEL"))
                    .toList();
            gids.forEach(requireNonNull(processes.get(0))::tell);
            awaitLines(victim, true, gids);

            requireNonNull(processes.get(victim)).kill9();
            start(victim, false);
            awaitLines(victim, false, List.of("open"));

            for (String gid : gids) {
                // Only an order that the shop has not decided is lost with it.
                String end = gid.endsWith("CONFIRM") && !gid.startsWith("0.called") ? "CONFIRM" : "CANCEL";
                for (Bookshop ledger : ledgers) {
                    Patiently.await(
                            gid + " has ended", () -> entries(ledger, gid).size() > 1);
                    assertThat(entries(ledger, gid)).containsExactlyInAnyOrder(gid + " TRY", gid + " " + end);
                }
            }
        }
        BranchAdmin parents =
                GuardedParticipant.openAdmins(ledgers.get(1).pool, null).getFirst();
        Patiently.await("no parent waits for a child", () -> parents.list("", 1).isEmpty());
    }

    private static List<String> entries(Bookshop ledger, String gid) {
        return ledger.effects().stream()
                .filter(entry -> entry.startsWith(gid + " "))
                .toList();
    }
}
