package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator's process is killed before, during and after a last-resource commit, and is started again. */
@Tag("extended")
class LastResourceKillTest extends LastResourceFixture {
    static final String NAME = "mortal";

    private final TcpProxy network = proxy();

    @TempDir
    private Path folder = Path.of("unset");

    /** A running {@link CoordinatorProcess}. */
    record Child(ChildJvm jvm, Path output) {
        void awaitLine(String text) {
            Patiently.await("the process prints " + text, Duration.ofMinutes(1), () -> {
                try {
                    return Files.readString(output).contains(text);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    /** @param shopUrl the way of the branches to the log's database */
    Child start(String classPath, String name, String shopUrl) throws IOException {
        Path output = Files.createTempFile(folder, name, ".log");
        return new Child(
                closeLater(ChildJvm.startOn(
                        classPath, CoordinatorProcess.class, output, name, shop.url(), shopUrl, other.url())),
                output);
    }

    /** Starts the coordinator that replaces the killed one. */
    void startAgain() throws IOException {
        open(builder("").name(NAME).scanEvery(Duration.ofMillis(100)));
    }

    /** Returns a process whose transaction "a" has left its body after the fault, and has prepared the other branch. */
    private ChildJvm voteAfter(Runnable fault) throws IOException {
        Child mortal = start(System.getProperty("java.class.path"), NAME, at(network.address(), shop));
        mortal.jvm().tell("run a");
        mortal.awaitLine("a is written");
        fault.run();
        mortal.jvm().tell("vote");
        await("the other branch is prepared", () -> hasPrepared(other));
        return mortal.jvm();
    }

    private void assertRecovered(boolean isCommitted) {
        assertWritten("a", isCommitted);
        await(
                "it is finished",
                () -> !shop.query("SELECT gid FROM coordkit_txn_log WHERE gid = 'a' AND state > 2")
                        .isEmpty());
        assertThat(decisions.byBranch().contains("a")).isEqualTo(isCommitted);
    }

    @Test
    void killedBeforeItsRequestArrives_isAborted() throws Exception {
        ChildJvm mortal = voteAfter(network::cutRequests);
        mortal.kill9();

        startAgain();
        await("the other branch is rolled back", () -> !hasPrepared(other));
        network.mend();

        assertRecovered(false);
    }

    @Test
    void killedWhileItsRowIsUncommitted_theSuccessorWaitsForTheCommit() throws Exception {
        Connection holder = holdUncommittedRows();
        ChildJvm mortal = voteAfter(() -> {});
        awaitWaitFor("advisory");
        network.cut(); // as if the machine had failed, so the server does not notice the end of the connection
        mortal.kill9();

        startAgain();
        awaitWaitFor("transactionid");
        holder.close();

        assertRecovered(true);
    }

    @Test
    void killedBeforeTheAnswerArrives_isCommitted() throws Exception {
        ChildJvm mortal = voteAfter(network::dropReplies);
        await("the branch has committed", () -> shop.items().contains("a"));
        mortal.kill9();
        assertThat(hasPrepared(other)).isTrue();

        startAgain();

        assertRecovered(true);
    }
}
