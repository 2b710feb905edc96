package io.coordkit.spanning;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Kills an application while eight threads make transfers with JPA, at a moment when a branch is prepared. Another instance
 * must complete them: the databases agree on the transfers, and have each one that was acknowledged.
 */
abstract class CrashContract {
    private static final int THREADS = 8;
    private static final Duration MAX_WAIT = Duration.ofMinutes(3);
    private static final String[] QUICK_RECOVERY = {
        "coordkit.two-phase.lease=10s", "coordkit.two-phase.scan-every=500ms"
    };

    /** Starts a server for this test alone, because a server lists the prepared branches of all its databases. */
    abstract SqlServer server(Servers own);

    static ConfigurableApplicationContext start(Databases databases) {
        return Bank.builder(databases, Bank.Pools.class, Bank.class)
                .properties(Bank.DECLARED)
                .properties(QUICK_RECOVERY)
                .run();
    }

    /** The application that is killed. Each thread has an account in both databases. */
    static class Load {
        public static void main(String[] arguments) {
            var beans = start(new Databases(arguments[0], arguments[1]));
            Bank bank = beans.getBean(Bank.class);
            for (int i = 0; i < THREADS; i++) {
                int account = 2 + i;
                Thread.ofPlatform().start(() -> {
                    while (true) {
                        String id = UUID.randomUUID().toString();
                        beans.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
                            bank.payers.find(Account.class, account).balance--;
                            bank.payees.find(Account.class, account).balance++;
                            for (EntityManager each : List.of(bank.payers, bank.payees)) {
                                each.createNativeQuery("INSERT INTO note VALUES (?)")
                                        .setParameter(1, id)
                                        .executeUpdate();
                            }
                        });
                        System.out.println("paid " + id);
                    }
                });
            }
        }
    }

    private static boolean hasPreparedBranch(Databases databases) {
        return !Databases.outside(databases.south()).queryForList("XA RECOVER").isEmpty();
    }

    @Test
    void transfers_areWholeAfterAKill(@TempDir Path folder) throws IOException {
        try (Servers own = Servers.own()) {
            killAndRecover(Databases.on(server(own)::createDatabase), folder.resolve("output"));
        }
    }

    private static void killAndRecover(Databases databases, Path output) throws IOException {
        for (int i = 0; i < THREADS; i++) {
            databases.inBoth("INSERT INTO account VALUES (" + (2 + i) + ", -1000000, 0)");
        }
        String sum = "SELECT SUM(balance) FROM account";
        int total = 2 * databases.numbers(sum).getFirst();

        try (ChildJvm load = ChildJvm.startOn(
                System.getProperty("java.class.path"), Load.class, output, databases.north(), databases.south())) {
            Patiently.await("transfers run", MAX_WAIT, () -> databases.notes().getFirst() > 200);
            Patiently.await("the application stands still with a prepared branch", MAX_WAIT, () -> {
                load.resume();
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                load.pause();
                LockSupport.parkNanos(Duration.ofMillis(300).toNanos()); // the server completes what it has received
                return hasPreparedBranch(databases);
            });
            load.kill9();
        }
        try (var _ = start(databases)) {
            Patiently.await("recovery ends all branches", MAX_WAIT, () -> !hasPreparedBranch(databases));
        }

        String notes = "SELECT id FROM note";
        List<String> paid = Databases.outside(databases.north()).queryForList(notes, String.class);
        List<Integer> sums = databases.numbers(sum);
        assertThat(Databases.outside(databases.south()).queryForList(notes, String.class))
                .containsExactlyInAnyOrderElementsOf(paid);
        assertThat(sums).containsExactly(total / 2 - paid.size(), total / 2 + paid.size());
        assertThat(Files.readAllLines(output).stream()
                        .filter(line -> line.matches("paid .{36}"))
                        .map(line -> line.substring(5)))
                .isNotEmpty()
                .isSubsetOf(paid);
    }
}
