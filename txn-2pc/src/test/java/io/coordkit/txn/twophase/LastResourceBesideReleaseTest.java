package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import java.io.IOException;
import java.sql.Connection;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The last release recovers and resolves the last-resource commits of a current coordinator. */
@Tag("compatibility")
class LastResourceBesideReleaseTest extends LastResourceKillTest {
    private Child startRelease(String name) throws IOException {
        String classPath = ReleasedJars.classPath();
        Child released = start(classPath, name, shop.url());
        released.awaitLine("/txn-2pc.jar");
        return released;
    }

    @Override
    void startAgain() throws IOException {
        startRelease(NAME);
    }

    @Test
    void resolveDuringTheBody_abortsIt() throws Exception {
        Child released = startRelease("released");

        Outcome<String> outcome = run(open(builder("")), "a", tx -> {
            released.jvm().tell("resolve a");
            released.awaitLine("a is committed: false");
            return both("a").run(tx);
        });

        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        assertWritten("a", false);
    }

    @Test
    void resolve_waitsForTheUncommittedRow_andFindsTheCommit() throws Exception {
        Child released = startRelease("released");
        TwoPhase coordinator = open(builder(""));
        Connection holder = holdUncommittedRows();
        Future<Outcome<String>> outcome = inBackground(() -> run(coordinator, "a", both("a")));
        awaitWaitFor("advisory");
        released.jvm().tell("resolve a");
        awaitWaitFor("transactionid");

        holder.close();

        released.awaitLine("a is committed: true");
        assertCommitted(outcome.get(), true);
    }
}
