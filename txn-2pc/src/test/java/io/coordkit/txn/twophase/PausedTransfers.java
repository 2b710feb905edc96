package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.twophase.PausingSource.Fate;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * Transfers of 70 to accounts in a shop's database. Each has an account of its own, and pauses at another call between
 * its first write and its commit. So one switchover meets every point of every protocol.
 */
final class PausedTransfers implements AutoCloseable {
    private static final int ACCOUNTS = 90;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private enum Protocol {
        ONE_PHASE,
        TWO_PHASE,
        PARTICIPANT,
        THREE_PHASE;

        /** One-phase commit allows no second database, and three-phase commit none of the coordinator. */
        boolean debitsSouth() {
            return this == TWO_PHASE || this == PARTICIPANT;
        }
    }

    /** @param answer whether the caller was told of a commit; empty if it was told neither */
    private record Transfer(String gid, int account, Protocol protocol, Future<Optional<Boolean>> answer) {}

    private final TestShop north;
    private final List<Protocol> protocols;
    private final TestShop south = new TestShop(TestShop.Kind.H2);
    private final PausingSource pausing = new PausingSource();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Transfer> transfers = new ArrayList<>();
    private final TwoPhase coordinator;

    PausedTransfers(TestShop north) {
        this(north, false);
    }

    /** @param hasLog whether the log is in the shop's database too. Only transfers with a last resource run then */
    PausedTransfers(TestShop north, boolean hasLog) {
        this.north = north;
        this.protocols = hasLog ? List.of(Protocol.TWO_PHASE) : List.of(Protocol.values());
        String rows =
                IntStream.range(0, ACCOUNTS).mapToObj(id -> "(" + id + ", 100)").collect(joining(", "));
        for (TestShop shop : List.of(north, south)) {
            shop.execute(
                    "CREATE TABLE account (id INT PRIMARY KEY, balance INT)", "INSERT INTO account VALUES " + rows);
        }
        XaDatabase database =
                XaDatabase.of("north", pausing.around(north.source())).withMaxConnections(ACCOUNTS);
        CompletableFuture<TwoPhase> opened = new CompletableFuture<>();
        XaParticipant<byte[]> participant = south.open(XaParticipant.on(
                        database,
                        (db, call, account) -> credit(db.getConnection(), Integer.parseInt(new String(account, UTF_8))),
                        bytes -> bytes)
                .asks(
                        "home",
                        inquiry -> opened.thenCompose(log -> log.inquiries().ask(inquiry)))
                .askEvery(SwitchoverCases.OFTEN)
                .endsAlone(Duration.ofHours(1)));
        TwoPhaseCoordinator.Builder builder = south.builder(database, !hasLog);
        if (hasLog) {
            builder.log(SqlTxnLog.using((DataSource) north.source())).lease(TIMEOUT);
        }
        coordinator = south.open(builder.home("home")
                .database(XaDatabase.of("south", south.source()).withMaxConnections(ACCOUNTS))
                .participant("remote", participant)
                .scanEvery(SwitchoverCases.OFTEN));
        opened.complete(coordinator);
    }

    private static String add(int account, int amount) {
        return "UPDATE account SET balance = balance + " + amount + " WHERE id = " + account;
    }

    private static void credit(Connection connection, int account) throws SQLException {
        execute(connection, add(account, 30));
        execute(connection, add(account, 40));
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Pauses the transfers, runs the switchover, and checks that each transfer is whole or absent on the new primary. */
    void assertWholeAfter(Runnable switchover) throws Exception {
        for (Protocol protocol : protocols) {
            int call = 1;
            while (pauses(protocol, call, Fate.LATE_CALL)) {
                assertThat(pauses(protocol, call, Fate.LATE_CALL_AND_LOST_ANSWER))
                        .isTrue();
                assertThat(pauses(protocol, call, Fate.EARLY_CALL_AND_LOST_ANSWER))
                        .isTrue();
                call++;
            }
            assertThat(call).as("the calls of %s", protocol).isGreaterThan(3);
        }
        switchover.run();
        pausing.resume();

        for (Transfer transfer : transfers) {
            transfer.answer().get(1, MINUTES);
        }
        Patiently.await("all branches have ended", MAX_WAIT, this::isQuiet);
        List<String> credited = north.query("SELECT balance FROM account ORDER BY id");
        List<String> debited = south.query("SELECT balance FROM account ORDER BY id");
        List<String> expected = new ArrayList<>();
        List<String> found = new ArrayList<>();
        for (Transfer transfer : transfers) {
            boolean isCommit = transfer.answer()
                    .get()
                    .orElseGet(() -> coordinator.resolve(transfer.gid()).state().isCommit());
            boolean isDebited = isCommit && transfer.protocol().debitsSouth();
            expected.add(transfer.gid() + (isCommit ? " 170" : " 100") + (isDebited ? " 30" : " 100"));
            found.add(transfer.gid() + " " + credited.get(transfer.account()) + " " + debited.get(transfer.account()));
        }
        assertThat(found).containsExactlyElementsOf(expected);
    }

    /** Asks the server itself, because the scans may not have seen it yet. */
    private boolean isQuiet() {
        return coordinator.unfinished(1).isEmpty()
                && north.query(north.listPrepared()).isEmpty();
    }

    /** Begins a transfer. Returns false if it has ended before that call. */
    private boolean pauses(Protocol protocol, int call, Fate fate) throws Exception {
        int account = transfers.size();
        String gid = protocol + "-" + call + "-" + fate;
        CompletableFuture<Boolean> paused = pausing.pauseAfter(add(account, 30), call, fate);
        transfers.add(new Transfer(gid, account, protocol, threads.submit(() -> {
            try {
                Outcome<String> outcome = transfer(gid, account, protocol);
                return outcome instanceof Outcome.Unknown
                        ? Optional.empty()
                        : Optional.of(outcome instanceof Outcome.Committed);
            } catch (TxnException e) {
                return Optional.empty();
            } finally {
                paused.complete(false);
            }
        })));
        return paused.get(1, MINUTES);
    }

    private Outcome<String> transfer(String gid, int account, Protocol protocol) throws InterruptedException {
        TwoPhaseCall call = coordinator.begin(gid).timeout(TIMEOUT).awaitPhase2(TIMEOUT);
        return (protocol == Protocol.THREE_PHASE ? call.threePhase() : call).run(tx -> {
            if (protocol == Protocol.ONE_PHASE || protocol == Protocol.TWO_PHASE) {
                credit(tx.connection("north"), account);
            } else {
                tx.enlist(raw("remote"), String.valueOf(account).getBytes(UTF_8));
            }
            if (protocol.debitsSouth()) {
                execute(tx.connection("south"), add(account, -70));
            }
            return "moved";
        });
    }

    @Override
    public void close() {
        pausing.resume();
        threads.shutdownNow();
        south.close();
    }
}
