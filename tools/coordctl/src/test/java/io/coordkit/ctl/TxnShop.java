package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** An application with the participants "stock" and "bank", which fail in the second phase while they are down. */
final class TxnShop implements BranchEndpoint {
    static final Duration LONG = Duration.ofMinutes(2);
    static final String PAYLOAD = "card 4111";

    final Set<String> down = ConcurrentHashMap.newKeySet();

    /** The acknowledged calls of the second phase, such as {@code CONFIRM order-1 stock}. */
    final Set<String> done = ConcurrentHashMap.newKeySet();

    /** The calls of the second phase that have failed, in the same form. */
    final Set<String> failed = ConcurrentHashMap.newKeySet();
    /** The origin of the first call. */
    final CompletableFuture<TxnOrigin> origin = new CompletableFuture<>();
    /** The votes of the participant "slow". */
    final CompletableFuture<BranchReply> vote = new CompletableFuture<>();

    final Map<String, String> settings = new HashMap<>();
    final List<String> registered = new ArrayList<>(List.of("stock", "bank", "slow"));

    /** The kinds of databases. */
    enum Store {
        POSTGRESQL,
        MARIADB,
        H2;

        /** Returns the URL of a new database. */
        String create() {
            String name = "ops_" + UUID.randomUUID().toString().replace("-", "");
            return switch (this) {
                case POSTGRESQL -> Servers.shared().postgreSql().createDatabase(name);
                case MARIADB -> Servers.shared().mariaDb().createDatabase(name);
                case H2 -> Servers.shared().h2().createDatabase(name);
            };
        }
    }

    /** @param part {@code tcc} or {@code two-phase} */
    TxnShop with(String part, String log) {
        settings.put("coordkit." + part + ".log", log);
        return this;
    }

    TxnShop set(String key, String value) {
        settings.put("coordkit." + key, value);
        return this;
    }

    Coordkit start() {
        Map<String, String> all = new HashMap<>(settings);
        for (String part : List.of("coordkit.tcc.", "coordkit.two-phase.")) {
            if (settings.containsKey(part + "log")) {
                registered.forEach(name -> all.put(part + "participants." + name, "app:shop"));
                Map.of("max-attempts", "2", "retry-first", "PT0.01S", "lease", "PT9S", "call-timeout", "PT2M")
                        .forEach((key, value) -> all.putIfAbsent(part + key, value));
            }
        }
        return Patiently.open(() -> Coordkit.open(CoordkitConfig.fromMap(all).withClients(Map.of("shop", this))));
    }

    Ctl ctl(String... arguments) {
        return Ctl.with(settings, arguments);
    }

    /** Runs the command at the end of this advice. */
    void follow(String advice) {
        ctl(advice.replaceFirst(".*: coordctl ", "").split(" ", -1)).expect(ExitCode.DONE);
    }

    /** Returns one field of {@code txn show}. */
    String shown(String gid, String field) {
        return values(ctl("txn", "show", gid, "-o", "json").expect(ExitCode.DONE), field)
                .get(0);
    }

    /** Returns the gids that {@code txn ls} lists for this state. */
    List<String> listed(String state) {
        return values(ctl("txn", "ls", "--state", state, "-o", "json").expect(ExitCode.DONE), "gid");
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        origin.complete(call.origin());
        if (call.operation() == Operation.TRY) {
            return call.participant().equals("slow") ? vote : CompletableFuture.completedStage(new BranchReply.Done());
        }
        String text = call.operation() + " " + call.gid() + " " + call.participant();
        if (down.contains(call.participant())) {
            failed.add(text);
            return CompletableFuture.failedStage(new IllegalStateException("no answer from db://app:hush@host"));
        }
        done.add(text);
        return CompletableFuture.completedStage(new BranchReply.Done());
    }

    /** The calls come in order then. So the participant that is up has answered before the other one is given up. */
    @Override
    public boolean mayBlock() {
        return false;
    }

    /** Commits a TCC transaction with both participants. On a busy machine, the lease may be over for a moment. */
    void order(Coordkit kit, String gid) {
        await("the decision of " + gid, () -> {
            try {
                var _ = kit.tcc().begin(gid).timeout(LONG).run(tx -> {
                    boolean isStockLast = down.contains("stock");
                    tx.enlist(type(isStockLast ? "bank" : "stock"), PAYLOAD.getBytes(UTF_8));
                    return tx.enlist(type(isStockLast ? "stock" : "bank"), PAYLOAD.getBytes(UTF_8));
                });
                return true;
            } catch (LogUnavailableException e) {
                return false;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /** Commits a transaction, and waits until its coordinator has given up on this participant alone. */
    void stuck(Coordkit kit, String gid, String participant) {
        down.clear();
        down.add(participant);
        order(kit, gid);
        await(
                "the mark on " + gid,
                () -> kit.tcc().outcome(gid).filter(TxnStatus::needsAttention).isPresent());
    }

    static void awaitState(TxnService service, String gid, TxnState state) {
        await(
                gid + " is " + state,
                () -> service.outcome(gid).filter(each -> each.state() == state).isPresent());
    }

    static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, LONG, condition);
    }

    static void execute(String url, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the texts of one field in JSON output. */
    static List<String> values(Ctl json, String field) {
        return Pattern.compile('"' + field + "\":\"([^\"]*)\"")
                .matcher(json.out())
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Returns the type of a participant that takes any bytes. */
    static ParticipantType<byte[], Void> type(String name) {
        return ParticipantType.of(name, Codec.bytes());
    }
}
