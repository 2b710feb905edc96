package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import java.io.File;
import java.io.IOException;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A release without last-resource commit recovers and resolves the transactions of a coordinator that uses it. */
@Tag("compatibility")
class LastResourceBesideReleaseTest extends LastResourceKillTest {
    private static final String RELEASE = "3f231660";
    private static final List<String> MODULES = List.of("coord-api", "sql-client", "txn-core", "txn-2pc");

    private Child startRelease(String name) throws IOException {
        // The released jars come first, so that they hide the classes of today.
        String classPath = Stream.concat(
                        MODULES.stream().map(module -> ReleasedJars.of(RELEASE).resolve(module + ".jar")),
                        Stream.of(System.getProperty("java.class.path")))
                .map(Object::toString)
                .collect(Collectors.joining(File.pathSeparator));
        Child released = start(classPath, name, shop.url());
        released.awaitLine(RELEASE + "/txn-2pc.jar");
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
