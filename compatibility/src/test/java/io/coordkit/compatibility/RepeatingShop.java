package io.coordkit.compatibility;

import static io.coordkit.compatibility.Backlog.MAX_WAIT;

import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServer;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;

/**
 * A process with shops that retry their gids, and with participants of such shops. It calls only methods that the last
 * release has. The two sides meet in a directory, whose name begins with their transport. Ports, effects and outcomes are files
 * there. Nothing is closed, because the process is killed.
 */
record RepeatingShop(Path directory) {
    private static final List<String> NAMES = List.of("card", "wallet", "voucher");
    private static final HttpAccess ACCESS = HttpAccess.secret("the-secret-of-both-sides");

    /** Each argument is {@code shop} or {@code participants}, a space, and the directory. */
    public static void main(String[] arguments) throws Exception {
        List<Callable<Boolean>> sides = new ArrayList<>();
        for (String argument : arguments) {
            String[] words = argument.split(" ", 2);
            RepeatingShop side = new RepeatingShop(Path.of(words[1]));
            sides.add(words[0].equals("shop") ? side::sell : side::participate);
        }
        Crowd.run(sides, MAX_WAIT);
        Thread.currentThread().join();
    }

    /** The wallet and the voucher share a table. No participant has the name that the shop uses. */
    private boolean participate() throws IOException {
        int port = port("logs");
        InquiryEndpoint logs = isHttp()
                ? HttpEndpoints.inquiries(url(port), ACCESS)
                : GrpcInquiries.endpoint(channel(port), Access.open());
        DataSource shared = Database.H2.create();
        Map<String, BranchEndpoint> served = new HashMap<>();
        for (String name : NAMES) {
            TccSteps<String, Void> steps = TccSteps.of(
                    (step, cents) -> null,
                    (step, cents, none) -> note(step.gid() + "." + name, "confirmed"),
                    (step, cents, none) -> note(step.gid() + "." + name, "cancelled"));
            served.put(
                    name,
                    GuardedParticipant.on(
                                    name.equals("card") ? Database.H2.create() : shared, type("own-" + name), steps)
                            .reservationTtl(Duration.ofSeconds(1))
                            .asks("web", logs)
                            .asks("app", logs)
                            .open());
        }
        serve("participants", TxnHandler.participants(served, ACCESS), GrpcParticipants.service(served, Access.open()));
        return true;
    }

    private boolean sell() throws IOException, InterruptedException {
        TxnLog webLog = SqlTxnLog.using(Database.H2.create());
        TxnLog appLog = SqlTxnLog.using(Database.H2.create());
        Map<String, InquiryEndpoint> logs = Map.of("web", LogInquiries.on(webLog), "app", LogInquiries.on(appLog));
        serve("logs", TxnHandler.inquiries(logs, ACCESS), GrpcInquiries.service(logs, Access.open()));
        Tcc web = coordinator(webLog, "web");

        pay(web, "lost-confirm", "card");
        hangAfterTry(web, "other-path", "card");
        pay(web, "other-path", "wallet");
        pay(web, "two-logs", "card");
        note("two-logs.outcome", pay(coordinator(appLog, "app"), "two-logs", "card"));
        hangAfterTry(web, "same-table", "voucher");
        note("same-table.outcome", pay(web, "same-table", "wallet"));
        while (!webLog.status("same-table").orElseThrow().state().isFinished()) {
            Thread.sleep(100);
        }
        note("same-table.log", "finished");
        return true;
    }

    private Tcc coordinator(TxnLog log, String home) throws IOException {
        int port = port("participants");
        BranchEndpoint remote = isHttp()
                ? HttpEndpoints.participant(url(port), ACCESS)
                : GrpcParticipants.endpoint(channel(port), Access.open());
        BranchEndpoint lossy = call -> call.gid().equals("lost-confirm") && call.operation() == Operation.CONFIRM
                ? new CompletableFuture<>()
                : remote.call(call);
        var builder = TccCoordinator.builder().log(log).home(home).lease(Duration.ofMinutes(1));
        NAMES.forEach(name -> builder.participant(name, lossy));
        return builder.open();
    }

    private static String pay(Tcc tcc, String gid, String participant) throws InterruptedException {
        return tcc.begin(gid)
                .timeout(MAX_WAIT)
                .run(tx -> tx.enlist(type(participant), "1500"))
                .getClass()
                .getSimpleName();
    }

    private static void hangAfterTry(Tcc tcc, String gid, String participant) throws InterruptedException {
        CountDownLatch tried = new CountDownLatch(1);
        FutureTask<Outcome<String>> run =
                new FutureTask<>(() -> tcc.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    tx.call(type(participant), "1500");
                    tried.countDown();
                    return new CompletableFuture<String>().join();
                }));
        new Thread(run).start();
        tried.await();
    }

    private static ParticipantType<String, Void> type(String name) {
        return ParticipantType.of(name, Codec.text());
    }

    private void serve(String side, TxnHandler http, BindableService grpc) throws IOException {
        int port = isHttp()
                ? TxnServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), http)
                        .port()
                : Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                        .addService(grpc)
                        .build()
                        .start()
                        .getPort();
        note(side, Integer.toString(port));
    }

    private boolean isHttp() {
        return directory.getFileName().toString().startsWith("http");
    }

    private static ManagedChannel channel(int port) {
        return Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .build();
    }

    private static URI url(int port) {
        return URI.create("http://127.0.0.1:" + port);
    }

    private int port(String side) throws IOException {
        return Integer.parseInt(await(side));
    }

    String await(String name) throws IOException {
        Path file = directory.resolve(name);
        Patiently.await(file.toString(), MAX_WAIT, () -> Files.exists(file));
        return Files.readString(file);
    }

    private void note(String name, String text) {
        LockCommands.write(directory.resolve(name), text);
    }
}
